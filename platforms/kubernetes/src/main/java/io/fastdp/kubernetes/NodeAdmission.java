package io.fastdp.kubernetes;

import com.google.common.collect.Comparators;
import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.NodeList;
import io.fastdp.kubernetes.api.StoredPeerList;
import io.fastdp.kubernetes.peers.ListedPeer;
import java.io.Closeable;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the agent the addresses from which the cluster's Nodes connect (ADR 77). Most are in the Node objects. An agent whose
 * routes choose another source address records that in the peer list's ConfigMap. Agents may not watch the ConfigMap, so they
 * read it at their start and after a refusal, on a thread that exists only meanwhile. Thread-safe; no method blocks.
 */
public final class NodeAdmission implements Closeable {
    /** The pause between two reads doubles, so that a stranger causes at most one request a minute. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(NodeAdmission.class);

    private final ApiServerClient api;
    private final String nodeName;
    private final Agent agent;
    private final Timing timing;
    private final Supplier<Set<String>> ownAddresses;
    private @Nullable NodeList nodes;
    private Map<String, List<String>> recorded = Map.of();
    private @Nullable Thread thread;
    private boolean isDue = true;
    private boolean wasRefusal;
    private boolean isClosed;
    private Duration pause = FIRST_PAUSE;
    private Duration idleSince = Duration.ZERO;

    /** What this class needs of the local agent. No method blocks. */
    public interface Agent {
        /** False if a password decides who may join. */
        boolean admitsByAddress();

        void setNodeAddresses(Set<InetAddress> addresses);

        /** The address from which the agent would dial a host; empty without a route. */
        Optional<InetAddress> sourceFor(InetAddress destination);

        Set<String> reachablePeers();

        /** Dials these addresses in addition to the present targets. */
        void addTargets(List<String> addresses);
    }

    public NodeAdmission(
            ApiServerClient api, String nodeName, Agent agent, Timing timing, Supplier<Set<String>> ownAddresses) {
        this.api = api;
        this.nodeName = nodeName;
        this.agent = agent;
        this.timing = timing;
        this.ownAddresses = ownAddresses;
    }

    /** Reports all Nodes. Until the first call, the agent keeps the addresses that it has saved. */
    public synchronized void onNodes(NodeList all) {
        nodes = all;
        publish(all);
        startIfDue();
    }

    /** Reports that this agent has refused a host, or was refused by one. */
    public synchronized void onRefusal() {
        isDue = true;
        wasRefusal = true;
        startIfDue();
    }

    private void publish(NodeList all) {
        agent.setNodeAddresses(literals(all.nodes().stream()
                .flatMap(node -> Stream.of(node.addresses(), recorded.getOrDefault(node.name(), List.of())))
                .flatMap(List::stream)
                .toList()));
    }

    private static Set<InetAddress> literals(Collection<String> hosts) {
        return hosts.stream()
                .filter(InetAddresses::isInetAddress)
                .map(InetAddresses::forString)
                .collect(Collectors.toSet());
    }

    private void startIfDue() {
        if (isDue && thread == null && nodes != null && !isClosed && agent.admitsByAddress()) {
            if (timing.now().minus(idleSince).compareTo(LONGEST_PAUSE) > 0) {
                pause = FIRST_PAUSE;
            }
            thread = Threads.start("fastdp-admission", this::run);
        }
    }

    private void run() {
        try {
            for (Optional<NodeList> due = takeDue(); due.isPresent(); due = takeDue()) {
                try {
                    reconcile(due.get());
                } catch (ApiException e) {
                    // PeerListReconciler logs the outages of the API server.
                    LOG.debug("Cannot exchange the Nodes' source addresses: {}", e.getMessage());
                    retry();
                }
                timing.sleep(nextPause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended();
        }
    }

    private synchronized Optional<NodeList> takeDue() {
        Optional<NodeList> due = isDue && !isClosed ? Optional.ofNullable(nodes) : Optional.empty();
        isDue = false;
        return due;
    }

    private synchronized void retry() {
        isDue = true;
    }

    private synchronized Duration nextPause() {
        Duration next = pause;
        pause = Comparators.min(pause.multipliedBy(2), LONGEST_PAUSE);
        return next;
    }

    private synchronized void ended() {
        thread = null;
        idleSince = timing.now();
        startIfDue();
    }

    private void reconcile(NodeList all) throws ApiException {
        StoredPeerList stored = api.getOrCreatePeerList();
        NodeList.LocalNode local = new NodeList.LocalNode(nodeName, ownAddresses.get());
        if (accept(stored.sourceAddresses())) {
            dialUnreachable(all, local, stored);
        }
        Set<InetAddress> listed = literals(all.nodes().stream()
                .filter(node -> node.name().equals(nodeName))
                .flatMap(node -> node.addresses().stream())
                .toList());
        List<String> unlisted = literals(
                        all.others(local, any -> true, timing.instant()).targets())
                .stream()
                .flatMap(target -> agent.sourceFor(target).stream())
                .filter(source -> !listed.contains(source))
                .map(InetAddresses::toAddrString)
                .distinct()
                .sorted()
                .toList();
        if (!unlisted.equals(stored.sourceAddresses().getOrDefault(nodeName, List.of()))) {
            Map<String, List<String>> next = new TreeMap<>(stored.sourceAddresses());
            next.keySet().retainAll(all.names());
            next.put(nodeName, unlisted);
            next.values().removeIf(List::isEmpty);
            api.write(stored.withSourceAddresses(next));
            LOG.info("Recorded the source addresses {}, which the object of Node {} does not list", unlisted, nodeName);
        }
    }

    /** Admits the recorded addresses, and returns whether there has been a refusal since the last call. */
    private synchronized boolean accept(Map<String, List<String>> sources) {
        recorded = sources;
        if (nodes != null) {
            publish(nodes);
        }
        boolean hadRefusal = wasRefusal;
        wasRefusal = false;
        return hadRefusal;
    }

    /** A new Node normally dials the others. One whose source address is translated on the way must be dialled instead. */
    private void dialUnreachable(NodeList all, NodeList.LocalNode local, StoredPeerList stored) {
        Set<String> reachable = agent.reachablePeers();
        Set<String> missing = stored.peerList().peers().stream()
                .filter(peer -> !reachable.contains(peer.peerName()))
                .map(ListedPeer::nodeName)
                .collect(Collectors.toSet());
        NodeList wanted = new NodeList(all.nodes().stream()
                .filter(node -> missing.contains(node.name()) || node.name().equals(nodeName))
                .toList());
        agent.addTargets(wanted.others(local, any -> true, timing.instant()).targets());
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
