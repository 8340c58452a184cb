/** Merges the histories of all nodes, checks policies against them, and suggests policies. */
@NullMarked
package io.fastdp.flows.report;

import org.jspecify.annotations.NullMarked;
