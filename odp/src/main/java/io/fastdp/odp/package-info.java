/**
 * The openvswitch kernel datapath as values and one client: datapaths, vports, flows, packets, and the text form of
 * flows. Starts no threads and has no forwarding policy.
 */
@NullMarked
package io.fastdp.odp;

import org.jspecify.annotations.NullMarked;
