package io.fastdp.kubernetes;

import io.fastdp.kubernetes.api.ApiBackoff;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ClusterNode;
import io.fastdp.kubernetes.api.NodeList;
import io.fastdp.kubernetes.api.StoredPeerList;
import io.fastdp.kubernetes.objects.NodeObject;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.peers.PeerList;
import io.fastdp.kubernetes.peers.ReclaimRun;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.kubernetes.watch.WatchedResource;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this agent's cluster membership in step with the Kubernetes nodes. It registers the agent in the peer list,
 * which records the cluster's agents (peers) and their nodes in the ConfigMap {@code weave-net}. It reclaims the pod IP
 * addresses of peers whose nodes were deleted. It also updates the node addresses to which the agent connects.
 *
 * <p>Failures are retried with backoff. Packet forwarding does not depend on this class. It runs on its own thread
 * until it is interrupted.
 */
public final class PeerListReconciler implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerListReconciler.class);
    /** The longest random delay after the deletion of a node, so that not all peers send requests at once. */
    private static final Duration DELETION_DELAY = Duration.ofSeconds(5);
    /** The interval of full resyncs, in case a change was missed; up to 100 % jitter is added. */
    private static final Duration RESYNC_INTERVAL = Duration.ofMinutes(10);
    /** How often to check which peers without a node are still reachable. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final ApiServerClient api;
    private final ClusterWatch watch;
    private final ListedPeer self;
    private final LocalAgent agent;
    private final Consumer<NodeList> onNodes;
    private final Timing timing;
    private final ApiBackoff backoff;
    private final OrphanedPeers orphans;
    private final ApiOutageLogger outage;
    private final boolean startedUnchecked;
    /** Pending requests to reconcile, each with its maximum random delay. */
    private final BlockingQueue<Duration> triggers = new LinkedBlockingQueue<>();

    private final NodeListener nodes;
    /** The peer list as last read; empty before the first read. The watch thread reads it, too. */
    private volatile Optional<PeerList> members = Optional.empty();

    private boolean hasJoined;
    private String lastError = "";

    /**
     * Creates the reconciler without starting it.
     *
     * @param self this peer and its node
     * @param ownAddresses supplies the current addresses of this host
     * @param initialTargets the node addresses with which the agent was started, as listed by the API server; empty if the
     *     server was not queried, in which case this peer may have been removed from the list and its targets may be
     *     outdated
     * @param onNodes gets all nodes after each change of their addresses, on the watch thread
     */
    public PeerListReconciler(
            ApiServerClient api,
            ClusterWatch watch,
            ListedPeer self,
            LocalAgent agent,
            Timing timing,
            Supplier<Set<String>> ownAddresses,
            Optional<List<String>> initialTargets,
            Consumer<NodeList> onNodes) {
        this.onNodes = onNodes;
        this.api = api;
        this.watch = watch;
        this.self = self;
        this.agent = agent;
        this.timing = timing;
        this.backoff = new ApiBackoff(timing::random);
        this.outage = new ApiOutageLogger(timing);
        this.orphans = new OrphanedPeers(agent, timing);
        this.startedUnchecked = initialTargets.isEmpty();
        this.nodes = new NodeListener(ownAddresses, initialTargets);
    }

    @Override
    public void run() {
        watch.watch(WatchedResource.nodes(ClusterNode.FIELDS.toArray(String[]::new)), nodes);
        boolean isDue = false;
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    if (!isDue) {
                        awaitTrigger();
                    }
                    isDue = true;
                    reconcile();
                    isDue = false;
                    outage.succeeded();
                    backoff.reset();
                } catch (ApiException e) {
                    outage.failed(e);
                    timing.sleep(backoff.after(e));
                } catch (RuntimeException e) {
                    // the thread must survive to keep reclaiming addresses
                    logFailure(e);
                    timing.sleep(backoff.next());
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("The peer list reconciler has stopped");
        }
    }

    /** Logs an internal error, unless it equals the previous one. */
    private void logFailure(RuntimeException error) {
        if (!lastError.equals(error.toString())) {
            lastError = error.toString();
            LOG.error("Reconciling the peer list failed with an internal error; retrying", error);
        }
    }

    /** Joins the list, reports the network, and takes over addresses. */
    private void reconcile() throws ApiException, InterruptedException {
        PeerList before = join();
        members = Optional.of(before);
        NodeList present = api.nodes(RESYNC_INTERVAL, timing::sleep);
        reportNetwork(present);
        reclaim(before, present);
    }

    /** Reports that the node has a network, if its Node object lacks that because it was created again. */
    private void reportNetwork(NodeList present) {
        boolean isMissing =
                present.nodes().stream().anyMatch(node -> node.name().equals(self.nodeName()) && !node.hasNetwork());
        if (isMissing && agent.hasNetwork()) {
            try {
                api.reportNetworkUp(self.nodeName(), timing.instant());
                LOG.info("Reported to Kubernetes again that the network of node {} is up", self.nodeName());
            } catch (ApiException e) {
                LOG.warn("Cannot report that this node's network is up: {}; retrying", e.getMessage());
            }
        }
    }

    private PeerList join() throws ApiException, InterruptedException {
        while (true) {
            StoredPeerList stored = api.getOrCreatePeerList();
            if (wasRemoved(stored.peerList())) {
                LOG.error(
                        "This peer was removed from the peer list while it was disconnected; other peers own its addresses"
                                + " now, so it must restart without its saved state");
                agent.removedFromCluster();
                throw new InterruptedException("this node was removed from the cluster");
            }
            PeerList joined = stored.peerList().with(self);
            if (joined.equals(stored.peerList()) || tryWrite(stored.with(joined))) {
                recordJoin(!joined.equals(stored.peerList()), joined);
                return joined;
            }
            timing.sleep(jittered());
        }
    }

    /**
     * Whether other peers have taken over our addresses unnoticed. An empty list was lost, and is no evidence. A
     * running agent that reaches another member has learned the current ring from it, and only needs to rejoin.
     */
    private boolean wasRemoved(PeerList peerList) {
        if (peerList.peers().isEmpty() || peerList.contains(self.peerName())) {
            return false;
        }
        return hasJoined ? agent.reachablePeers().stream().noneMatch(peerList::contains) : startedUnchecked;
    }

    private void recordJoin(boolean fresh, PeerList joined) {
        hasJoined = true;
        if (fresh) {
            LOG.info("[kube-peers] Added myself to peer list {}", joined.peers());
        }
        try {
            agent.joined();
        } catch (IOException e) {
            LOG.warn("Cannot record that this peer has joined: {}", e.toString());
        }
    }

    /** Takes over the addresses of peers that are due. */
    private void reclaim(PeerList before, NodeList present) throws ApiException, InterruptedException {
        if (!present.names().contains(self.nodeName())) {
            LOG.warn(
                    "Node \"{}\", which HOSTNAME names as this node, does not exist; not reclaiming addresses",
                    self.nodeName());
            orphans.update(Set.of(), Set.of());
            return;
        }
        Set<String> due = new HashSet<>();
        ReclaimRun run = new ReclaimRun(
                before,
                self,
                present.names(),
                peer -> !due.contains(peer) || agent.reachablePeers().contains(peer));
        orphans.update(run.orphaned(), others(before, run.orphaned()));
        due.addAll(orphans.due());
        if (!due.isEmpty()) {
            reclaim(run);
            orphans.recordAttempt(due);
        }
    }

    private Set<String> others(PeerList peerList, Set<String> without) {
        return peerList.peers().stream()
                .map(ListedPeer::peerName)
                .filter(peer -> !peer.equals(self.peerName()) && !without.contains(peer))
                .collect(Collectors.toUnmodifiableSet());
    }

    private void reclaim(ReclaimRun run) throws ApiException, InterruptedException {
        while (true) {
            StoredPeerList stored = api.getOrCreatePeerList();
            ReclaimRun.Step step = run.next(stored.peerList());
            switch (step) {
                case ReclaimRun.Step.Lock lock -> {
                    if (!tryWrite(stored.with(lock.peerList()))) {
                        run.refused(lock);
                    }
                }
                case ReclaimRun.Step.TakeOver takeOver -> takeOver(run, takeOver);
                case ReclaimRun.Step.Remove remove -> writeOrPause(stored.with(remove.peerList()));
                case ReclaimRun.Step.Unlock unlock -> writeOrPause(stored.with(unlock.peerList()));
                case ReclaimRun.Step.NextRound _ -> timing.sleep(jittered());
                default -> {
                    return;
                }
            }
        }
    }

    private void takeOver(ReclaimRun run, ReclaimRun.Step.TakeOver step) {
        try {
            LOG.info("[kube-peers] rmpeer of {}: {}", step.peer(), agent.takeOver(step.peer()));
        } catch (IOException e) {
            LOG.warn("[kube-peers] rmpeer of {} failed: {}", step.peer(), e.getMessage());
            run.failed();
        }
    }

    private void writeOrPause(StoredPeerList changed) throws ApiException, InterruptedException {
        if (!tryWrite(changed)) {
            timing.sleep(jittered());
        }
    }

    /** Returns false if another peer has written meanwhile. */
    private boolean tryWrite(StoredPeerList changed) throws ApiException {
        try {
            api.write(changed);
            return true;
        } catch (ApiException e) {
            if (e.isConflict()) {
                LOG.info("Optimistic locking conflict: trying again: {}", e.getMessage());
                return false;
            }
            throw e;
        }
    }

    private Duration jittered() {
        return RETRY_DELAY.plusMillis((long) (RETRY_DELAY.toMillis() * timing.random()));
    }

    /** Waits until nodes have changed, a peer may be taken over, or {@link #RESYNC_INTERVAL} is over. */
    private void awaitTrigger() throws ApiException, InterruptedException {
        Duration until =
                timing.now().plus(RESYNC_INTERVAL).plusSeconds((long) (RESYNC_INTERVAL.toSeconds() * timing.random()));
        while (timing.now().compareTo(until) < 0) {
            long timeoutMillis = orphans.isEmpty() ? until.minus(timing.now()).toMillis() : 0;
            Duration delay = triggers.poll(timeoutMillis, TimeUnit.MILLISECONDS);
            if (delay != null) {
                timing.sleep(Duration.ofMillis((long) (delay.toMillis() * timing.random())));
                triggers.clear();
                return;
            }
            if (!orphans.isEmpty()) {
                if (isPeerDue()) {
                    return;
                }
                timing.sleep(POLL_INTERVAL);
            }
        }
    }

    private boolean isPeerDue() throws ApiException {
        Set<String> due = orphans.due();
        if (due.isEmpty()) {
            return false;
        }
        PeerList peerList = api.peerList().map(StoredPeerList::peerList).orElse(PeerList.EMPTY);
        orphans.retain(peerList::contains); // another peer may have reclaimed them
        return due.stream().anyMatch(peerList::contains);
    }

    /**
     * Updates the agent's targets as nodes are added, changed and deleted, and triggers reconciliation. Runs on the
     * watch thread.
     */
    private final class NodeListener implements WatchListener {
        /** More names than a cluster has in a year; further deleted nodes are forgotten. */
        private static final int MAX_DELETED = 10_000;

        private final Supplier<Set<String>> ownAddresses;
        private final Map<String, ClusterNode> present = new TreeMap<>();
        private final Set<String> deleted = new HashSet<>();
        /** The addresses of the nodes that the agent connects to; empty if they may be outdated. */
        private Optional<List<String>> targets;

        private boolean isListed;

        NodeListener(Supplier<Set<String>> ownAddresses, Optional<List<String>> initialTargets) {
            this.ownAddresses = ownAddresses;
            this.targets = initialTargets;
        }

        @Override
        public void added(ClusterObject node) {
            String name = node.name().name();
            present.put(name, ClusterNode.of(node.as(NodeObject.class)));
            if (deleted.remove(name)) {
                targets = Optional.empty();
            }
            if (isListed) {
                updateTargets();
                if (name.equals(self.nodeName())) {
                    triggers.add(Duration.ZERO);
                }
            }
        }

        @Override
        public void changed(ClusterObject node) {
            ClusterNode now = ClusterNode.of(node.as(NodeObject.class));
            ClusterNode before = present.put(node.name().name(), now);
            if (before != null && !before.addresses().equals(now.addresses())) {
                LOG.info(
                        "Node {} reports the addresses {} instead of {}",
                        node.name(),
                        now.addresses(),
                        before.addresses());
                targets = Optional.empty();
                updateTargets();
            }
        }

        @Override
        public void deleted(ObjectName node) {
            LOG.info("Node {} was deleted", node);
            present.remove(node.name());
            if (deleted.size() < MAX_DELETED) {
                deleted.add(node.name());
            }
            updateTargets();
            triggers.add(DELETION_DELAY);
        }

        @Override
        public void listed() {
            boolean isFirst = !isListed;
            isListed = true;
            updateTargets();
            if (isFirst) {
                triggers.add(Duration.ZERO);
            }
        }

        /**
         * Replaces the targets if one is gone. New nodes connect to this one by themselves, but nodes that return may
         * not.
         */
        private void updateTargets() {
            NodeList all = new NodeList(List.copyOf(present.values()));
            if (isListed) {
                onNodes.accept(all);
            }
            NodeList.Others others = all.others(
                    new NodeList.LocalNode(self.nodeName(), ownAddresses.get()),
                    node -> members.map(list -> list.hasNode(node)).orElse(true),
                    timing.instant());
            if (!targets.map(others.targets()::containsAll).orElse(false)) {
                agent.replaceTargets(others.targets());
            }
            targets = Optional.of(others.targets());
            agent.setUnusableNodes(others.unusable());
        }
    }
}
