/**
 * Gossip channels: the interfaces between the mesh and the owner of a channel, and the queues of data that wait to be
 * sent.
 */
@NullMarked
package io.fastdp.mesh.gossip;

import org.jspecify.annotations.NullMarked;
