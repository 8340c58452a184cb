package io.fastdp.agent.kubernetes;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.membership.Members;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.kubernetes.LocalAgent;
import io.fastdp.kubernetes.NodeAdmission;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link LocalAgent} on top of the running agent. Through it, the Kubernetes integration updates the peers
 * that the agent connects to, and reclaims the addresses of deleted nodes. Thread-safe; calls block until the agent
 * responds.
 */
final class LocalAgentAdapter implements LocalAgent, NodeAdmission.Agent {
    private static final Logger LOG = LoggerFactory.getLogger(LocalAgentAdapter.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** The most node names in one line. */
    private static final int MAX_SHOWN = 10;

    private final AgentControl agent;
    private final MembershipMarker membership;
    private final Consumer<String> fail;
    /** The addresses of the nodes that the agent connects to; empty until they are first replaced. Guarded by this. */
    private Optional<List<String>> targets = Optional.empty();

    private volatile SortedMap<String, String> unusable = Collections.emptySortedMap();
    private volatile boolean exposed;

    LocalAgentAdapter(AgentControl agent, MembershipMarker membership, Consumer<String> fail) {
        this.agent = agent;
        this.membership = membership;
        this.fail = fail;
    }

    @Override
    public Set<String> reachablePeers() {
        return agent.status().router().peers().stream().map(PeerReport::name).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public boolean hasRing() {
        return agent.addresses()
                .filter(allocator -> !allocator.status().entries().isEmpty())
                .isPresent();
    }

    /** Records that the bridge has an address. */
    void exposed() {
        exposed = true;
    }

    @Override
    public boolean hasNetwork() {
        return exposed;
    }

    /**
     * Takes the addresses over at once, without asking their other owners: in a cluster that ran Weave Net, owners may
     * have been dead for long, and would never answer.
     */
    @Override
    public String takeOver(String peer) throws IOException {
        AllocatorReply reply = request(n -> new AllocatorEvent.TakeOver(n, peer));
        if (reply instanceof AllocatorReply.TakenOver taken) {
            return taken.addresses() + " IPs taken over from " + peer;
        }
        throw new IOException(String.valueOf(reply));
    }

    AddressControl addresses() throws IOException {
        return agent.addresses().orElseThrow(() -> new IOException("address allocation is disabled on this agent"));
    }

    /** Sends a request to the allocator and returns its reply; times out after 30 s. */
    AllocatorReply request(LongFunction<AllocatorEvent.Request> request) throws IOException {
        var result = addresses().ask(request);
        try {
            return await(result);
        } finally {
            result.cancel(false); // cancels the request if it still waits
        }
    }

    /** Waits for a result; times out after 30 s. */
    static <T> T await(CompletionStage<T> result) throws IOException {
        return Futures.await(
                result.toCompletableFuture(),
                TIMEOUT,
                failure -> new IOException(
                        switch (failure.reason()) {
                            case FAILED -> Futures.message(failure.cause());
                            case TIMED_OUT -> "no response within " + TIMEOUT.toSeconds() + " s";
                            case INTERRUPTED -> "interrupted";
                        },
                        failure.cause()));
    }

    /**
     * Applies only the difference, because adding a target again would reset its backoff, and node addresses may change
     * often.
     */
    @Override
    public synchronized void replaceTargets(List<String> addresses) {
        Optional<List<String>> before = targets;
        targets = Optional.of(addresses);
        connect(without(addresses, before.orElse(List.of())), before.isEmpty());
        before.ifPresent(all -> agent.forget(without(all, addresses)));
    }

    @Override
    public synchronized void addTargets(List<String> addresses) {
        List<String> added = without(addresses, agent.status().router().targets());
        targets = targets.map(all -> Stream.concat(all.stream(), added.stream()).toList());
        connect(added, false);
    }

    private void connect(List<String> added, boolean replace) {
        agent.connect(added, replace).whenComplete((errors, failure) -> {
            if (failure == null) {
                errors.forEach(line -> LOG.warn("{}", line));
            } else {
                LOG.warn("Cannot connect to the nodes {}: {}", added, failure.getMessage());
            }
        });
    }

    @Override
    public boolean admitsByAddress() {
        return agent.members().filter(Members::isByAddress).isPresent();
    }

    @Override
    public void setNodeAddresses(Set<InetAddress> addresses) {
        agent.members().ifPresent(members -> members.setNodeAddresses(addresses));
    }

    @Override
    public Optional<InetAddress> sourceFor(InetAddress destination) {
        return agent.sourceFor(destination);
    }

    void addRefusalListener(Runnable listener) {
        agent.members().ifPresent(members -> members.addRefusalListener(listener));
    }

    private static List<String> without(List<String> all, List<String> others) {
        return all.stream().filter(each -> !others.contains(each)).toList();
    }

    @Override
    public void setUnusableNodes(SortedMap<String, String> nodes) {
        if (!nodes.equals(unusable)) {
            unusable = nodes;
            describe(nodes).forEach(line -> LOG.warn("{}", line));
        }
    }

    /**
     * Describes the nodes that report no usable address, as lines for the operator.
     *
     * @param reached the reachable peers, whose nodes are omitted
     */
    List<String> describeUnusable(List<PeerReport> reached) {
        SortedMap<String, String> left = new TreeMap<>(unusable);
        reached.forEach(peer -> left.remove(peer.nickName()));
        return describe(left);
    }

    private static List<String> describe(SortedMap<String, String> nodes) {
        SortedMap<String, List<String>> byAddress = new TreeMap<>();
        nodes.forEach((node, address) ->
                byAddress.computeIfAbsent(address, none -> new ArrayList<>()).add(node));
        return byAddress.entrySet().stream()
                .map(each -> names(each.getValue())
                        + (each.getKey().isEmpty() ? " no IPv4 address" : " this node's own address " + each.getKey())
                        + ", so they are unreachable: give each kubelet its own address with --node-ip")
                .toList();
    }

    private static String names(List<String> nodes) {
        return Abridged.join(nodes, MAX_SHOWN) + (nodes.size() == 1 ? " reports" : " report");
    }

    @Override
    public void joined() throws IOException {
        membership.create();
    }

    @Override
    public void removedFromCluster() {
        fail.accept("This node was removed from the cluster while its agent could not reach the API server");
    }
}
