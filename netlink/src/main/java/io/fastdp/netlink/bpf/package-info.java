/** The parts of bpf(2) that programs for network links need: maps, loading, test runs and the hook tcx. */
@NullMarked
package io.fastdp.netlink.bpf;

import org.jspecify.annotations.NullMarked;
