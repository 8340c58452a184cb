package io.fastdp.kubernetes.peers;

import io.fastdp.base.json.JsonRecord;

/**
 * A fastdp agent (peer) and the Kubernetes node on which it runs, as an entry of the cluster's {@link PeerList}.
 * Immutable.
 *
 * @param peerName the name by which other agents know the peer, such as {@code 4a:0f:f6:ec:1c:93}
 * @param nodeName the name of its Node object
 */
public record ListedPeer(String peerName, String nodeName) implements JsonRecord.Capitalized {}
