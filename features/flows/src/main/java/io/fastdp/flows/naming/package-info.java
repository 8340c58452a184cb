/** Finds the workload that had an address at a given time. */
@NullMarked
package io.fastdp.flows.naming;

import org.jspecify.annotations.NullMarked;
