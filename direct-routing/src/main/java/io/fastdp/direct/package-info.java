/**
 * Direct routing: between two nodes on one Ethernet segment, the kernel routes the containers' unicast IP packets
 * without a tunnel, for as long as probes prove that the path works (ADR 52). Start at {@link
 * io.fastdp.direct.DirectRouting}.
 */
@NullMarked
package io.fastdp.direct;

import org.jspecify.annotations.NullMarked;
