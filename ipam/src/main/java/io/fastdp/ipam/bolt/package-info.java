/**
 * Reads BoltDB files and makes new ones, version 2 of their format: sorted keys and values in a tree of pages, of which
 * two take turns as the root. Changes no file. Pure, over octets in memory.
 */
@NullMarked
package io.fastdp.ipam.bolt;

import org.jspecify.annotations.NullMarked;
