package io.fastdp.agent.status;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.log.TableOverflow;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.endpoints.Endpoint;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.learning.LearnedMacs;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.netlink.MacAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Supplies the sections of a running agent's {@link AgentStatus}, and collects its problems on the calling thread.
 *
 * @param open the problems that were logged and are not resolved yet
 */
public record StatusCollector(
        RouterCollector router,
        HostCollector host,
        Supplier<AgentStatus.Features> features,
        OpenProblems open,
        boolean hasSleeve) {

    /** Limits the nodes listed for a problem that may concern all of them. */
    private static final int MAX_LISTED = 3;

    public List<Problem> problems() {
        ForwardingState state = router.forwarding().get();
        List<Problem> problems = new ArrayList<>(open.all());
        if (!hasSleeve) {
            problems.add(new Problem(
                    ProblemCode.SLEEVE_OFF,
                    "sleeve is off, so that peers which VXLAN does not reach cannot be reached: the log says why"));
        }
        host.addresses()
                .flatMap(AllocatorService::clockSkewWarning)
                .ifPresent(text -> problems.add(new Problem(ProblemCode.CLOCK_SKEW, text)));
        host.ipv6()
                .ifPresent(range ->
                        problems.addAll(Problem.all(ProblemCode.IPV6_PREFIX_MISMATCH, otherPrefixes(state, range))));
        Duration now = router.clock().get();
        state.links().connections().values().stream()
                .filter(neighbour -> neighbour.excluded().isEmpty()
                        && !neighbour.passesNat()
                        && neighbour.heartbeats().isUnheard(now))
                .forEach(neighbour -> problems.add(new Problem(
                        ProblemCode.VXLAN_NOT_RECEIVED,
                        (neighbour.encryption().isPresent()
                                        ? "ESP (IP protocol 50)"
                                        : "UDP " + neighbour.link().udpPort() + " (VXLAN)")
                                + " from " + neighbour.peer().displayName() + " does not arrive here",
                        Optional.of(neighbour.peer().name().toString()))));
        problems.addAll(lossyPaths(state));
        state.learning().reactiveFlows().forged().stream()
                .filter(source -> !state.endpoints().local().containsKey(source))
                .forEach(source -> problems.add(new Problem(
                                ProblemCode.DUPLICATE_MAC,
                                "frames from " + source + ", a container on another node, come from"
                                        + " this node's bridge: the MAC address is duplicated, or a local container bridges traffic")
                        .about(source.toString())));
        if (state.learning().macs().byMac().size() >= LearnedMacs.LIMIT) {
            problems.add(TableOverflow.problem(
                    "learnt MAC addresses", LearnedMacs.LIMIT, "frames to further ones are flooded"));
        }
        if (router.peers().view().topology().peers().size() >= Topology.MOST_PEERS) {
            problems.add(TableOverflow.problem("peers", Topology.MOST_PEERS, "further ones cannot join"));
        }
        return problems;
    }

    /**
     * Lists the peers whose bridge has a derived IPv6 address in another prefix. A bridge's MAC address is its peer's
     * name. A bridge without a derived address belongs to a node without IPv6, which is not a problem.
     */
    private static List<String> otherPrefixes(ForwardingState state, Ipv6Range range) {
        List<String> lines = new ArrayList<>();
        for (PeerName peer : state.endpoints().announcing()) {
            Endpoint bridge = state.endpoints().remote().get(MacAddress.of(peer.value()));
            List<InetAddress> derived = bridge == null
                    ? List.of()
                    : bridge.addresses().stream()
                            .filter(each -> each instanceof Inet6Address
                                    && bridge.addresses().contains(Ipv6Range.ipv4Of(each)))
                            .toList();
            if (!derived.isEmpty() && derived.stream().noneMatch(range::isDerived)) {
                lines.add(state.links()
                                .to(peer)
                                .map(it -> it.peer().displayName())
                                .orElse(peer.toString()) + " has "
                        + InetAddresses.toAddrString(derived.get(0)) + ", which is not in " + range.prefix()
                        + ": --ipalloc-range6 must be the same on all nodes");
            }
        }
        return lines.stream().sorted().limit(MAX_LISTED).toList();
    }

    /** Lists the worst paths. A bad cable of this node affects all. */
    private static List<Problem> lossyPaths(ForwardingState state) {
        return state.links().connections().values().stream()
                .filter(each -> each.lossShare().isPresent())
                .sorted(Comparator.comparingDouble(each -> -each.lossShare().orElseThrow()))
                .limit(MAX_LISTED)
                .map(each -> new Problem(
                        ProblemCode.PACKET_LOSS,
                        "the path to " + each.peer().displayName() + " has lost about "
                                + Math.round(100 * each.lossShare().orElseThrow())
                                + " % of its packets in the last minutes",
                        Optional.of(each.peer().name().toString())))
                .toList();
    }
}
