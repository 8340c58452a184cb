/** Groups recorded pods into workloads that outlast releases and runs, and finds label selectors for them. */
@NullMarked
package io.fastdp.flows.workload;

import org.jspecify.annotations.NullMarked;
