/** Merges the histories of all nodes, and prints them. */
@NullMarked
package io.fastdp.flows.report;

import org.jspecify.annotations.NullMarked;
