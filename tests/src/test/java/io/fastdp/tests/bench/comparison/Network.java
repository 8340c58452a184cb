package io.fastdp.tests.bench.comparison;

import static io.fastdp.tests.bench.comparison.AgentNetworks.EBPF;

import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SharedPair;
import java.util.function.BiFunction;

/** The container networks that the benchmark builds. Each gets two nodes of its own, with a pod on each. */
@SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
enum Network {
    VXLAN_DEVICES(AgentNetworks::kernel),
    UNGUARDED((one, two) -> AgentNetworks.kernel(one, two, "--source-guard=false")),
    ISOLATED_PODS((one, two) -> PolicyNetworks.isolated(one, two, AgentNetworks.kernel(one, two))),
    UNSELECTED_PODS((one, two) -> PolicyNetworks.unselected(one, two, AgentNetworks.kernel(one, two))),
    ISOLATED_SUBNET(AgentNetworks::isolatedSubnet),
    DIRECT_ROUTING(AgentNetworks::direct),
    CACHED_TUNNEL((one, two) -> AgentNetworks.kernel(one, two, EBPF)),
    CACHED_DIRECT((one, two) -> AgentNetworks.direct(one, two, EBPF)),
    CACHED_TUNNEL_ISOLATED((one, two) -> PolicyNetworks.isolated(one, two, AgentNetworks.kernel(one, two, EBPF))),
    CACHED_DIRECT_ISOLATED((one, two) -> PolicyNetworks.isolated(one, two, AgentNetworks.direct(one, two, EBPF))),
    /** Like {@link #VXLAN_DEVICES}, but the benchmark keeps the source guard at the hook that it uses for new pods. */
    GUARDED_AT_BRIDGE(AgentNetworks::kernel),
    RELEASED_TUNNEL(AgentNetworks::releasedTunnel),
    RELEASED_DIRECT(AgentNetworks::releasedDirect),
    RELEASED_CACHED_TUNNEL((one, two) -> AgentNetworks.releasedTunnel(one, two, EBPF)),
    RELEASED_CACHED_DIRECT((one, two) -> AgentNetworks.releasedDirect(one, two, EBPF)),
    SLEEVE(AgentNetworks::sleeve),
    ENCRYPTED_SLEEVE((one, two) -> AgentNetworks.sleeve(one, two, SharedPair.PASSWORD)),
    STATIC_VXLAN(StaticNetworks::vxlan),
    STATIC_VXLAN_COPY(StaticNetworks::vxlan),
    STATIC_ROUTES(StaticNetworks::routed),
    /** Has no pods, so the nodes stand in for them. */
    NONE(Ends::ofNodes);

    private final BiFunction<Node, Node, Ends> setup;

    Network(BiFunction<Node, Node, Ends> setup) {
        this.setup = setup;
    }

    /** Builds this network between two unused nodes, and returns its pods when it carries their traffic. */
    Ends build(Node one, Node two) {
        Ends pods = setup.apply(one, two);
        pods.client().awaitPing(pods.server(), () -> "the network " + this + " carries no traffic");
        return pods;
    }
}
