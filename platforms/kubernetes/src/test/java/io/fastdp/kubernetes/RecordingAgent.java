package io.fastdp.kubernetes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** A fake local agent that records the reconciler's calls. Thread-safe. */
final class RecordingAgent implements LocalAgent {
    private final Set<String> mesh;
    private final List<String> takenOver = new ArrayList<>();
    private final List<List<String>> targets = new ArrayList<>();
    private Map<String, String> setUnusableNodes = Map.of();
    private boolean cutOff;
    private boolean ring = true;
    private boolean network;
    private boolean askedForNetwork;
    private boolean unable;
    private boolean throwOnNextCall;
    private boolean joined;
    private boolean removedFromCluster;

    /** @param mesh running peers, which all reach each other; a live set */
    RecordingAgent(Set<String> mesh) {
        this.mesh = mesh;
    }

    @Override
    public synchronized Set<String> reachablePeers() {
        return cutOff ? Set.of() : Set.copyOf(mesh);
    }

    synchronized void cutOff(boolean isSo) {
        cutOff = isSo;
    }

    @Override
    public synchronized boolean hasRing() {
        return ring;
    }

    synchronized void ring(boolean isThere) {
        ring = isThere;
    }

    @Override
    public synchronized boolean hasNetwork() {
        askedForNetwork = true;
        return network;
    }

    /** Whether it was asked if pods have a network, which happens after the nodes were read. */
    synchronized boolean knowsNodes() {
        return askedForNetwork;
    }

    synchronized void network(boolean isThere) {
        network = isThere;
    }

    @Override
    public synchronized String takeOver(String peer) throws IOException {
        if (unable) {
            throw new IOException("as the test wishes");
        }
        takenOver.add(peer);
        return "64 IPs taken over from " + peer;
    }

    synchronized List<String> takenOver() {
        return List.copyOf(takenOver);
    }

    synchronized void unable() {
        unable = true;
    }

    @Override
    public synchronized void replaceTargets(List<String> addresses) {
        targets.add(addresses);
    }

    synchronized List<List<String>> targets() {
        return List.copyOf(targets);
    }

    @Override
    public synchronized void setUnusableNodes(SortedMap<String, String> nodes) {
        setUnusableNodes = nodes;
    }

    synchronized Map<String, String> setUnusableNodes() {
        return setUnusableNodes;
    }

    @Override
    public synchronized void joined() {
        if (throwOnNextCall) {
            throwOnNextCall = false;
            throw new IllegalStateException("as the test wishes");
        }
        joined = true;
    }

    synchronized boolean hasJoined() {
        return joined;
    }

    /** Its next answer is a {@link RuntimeException}. */
    synchronized void throwOnNextCall() {
        throwOnNextCall = true;
    }

    @Override
    public synchronized void removedFromCluster() {
        removedFromCluster = true;
    }

    synchronized boolean isExpelled() {
        return removedFromCluster;
    }
}
