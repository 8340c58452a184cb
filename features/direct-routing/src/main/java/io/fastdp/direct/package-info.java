/**
 * Direct routing: between two nodes on one Ethernet segment, the kernel carries the containers' unicast IP packets
 * without a tunnel, for as long as probes prove that the path works (ADR 52 and 60). Start at {@link
 * io.fastdp.direct.DirectRouting}.
 */
@NullMarked
package io.fastdp.direct;

import org.jspecify.annotations.NullMarked;
