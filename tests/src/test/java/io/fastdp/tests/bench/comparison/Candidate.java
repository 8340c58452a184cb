package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.bench.comparison.BarChart.Style;
import java.util.EnumSet;

/** The paths that are compared, in the chart's order. */
enum Candidate {
    EBPF_DIRECT("fastdp, direct routing, eBPF", Style.PRODUCT, Network.CACHED_DIRECT),
    EBPF_DIRECT_ISOLATED(
            "fastdp, direct routing, eBPF, pods that a policy selects", Style.PRODUCT, Network.CACHED_DIRECT_ISOLATED),
    EBPF_DIRECT_SERVICE("fastdp, direct routing, eBPF, through a Service", Style.PRODUCT, Network.CACHED_DIRECT),
    EBPF_VXLAN("fastdp, VXLAN devices, eBPF", Style.PRODUCT, Network.CACHED_TUNNEL),
    EBPF_VXLAN_ISOLATED(
            "fastdp, VXLAN devices, eBPF, pods that a policy selects", Style.PRODUCT, Network.CACHED_TUNNEL_ISOLATED),
    EBPF_VXLAN_SERVICE("fastdp, VXLAN devices, eBPF, through a Service", Style.PRODUCT, Network.CACHED_TUNNEL),
    RELEASED_DIRECT("latest release, direct routing", Style.OTHER, Network.RELEASED_DIRECT),
    RELEASED_VXLAN("latest release, VXLAN devices", Style.OTHER, Network.RELEASED_TUNNEL),
    RELEASED_EBPF_DIRECT("latest release, direct routing, eBPF", Style.OTHER, Network.RELEASED_CACHED_DIRECT),
    RELEASED_EBPF_VXLAN("latest release, VXLAN devices, eBPF", Style.OTHER, Network.RELEASED_CACHED_TUNNEL),
    NEW_POD("fastdp, VXLAN devices, while a pod is new", Style.PRODUCT, Network.GUARDED_AT_BRIDGE),
    DIRECT("fastdp, direct routing", Style.PRODUCT, Network.DIRECT_ROUTING),
    VXLAN("fastdp, VXLAN devices", Style.PRODUCT, Network.VXLAN_DEVICES),
    UNGUARDED("fastdp, VXLAN devices, without the source guard", Style.PRODUCT, Network.UNGUARDED),
    ISOLATED("fastdp, VXLAN devices, pods that a policy selects", Style.PRODUCT, Network.ISOLATED_PODS),
    UNSELECTED("fastdp, VXLAN devices, pods that no policy selects", Style.PRODUCT, Network.UNSELECTED_PODS),
    SUBNET("fastdp, VXLAN devices, in an isolated subnet", Style.PRODUCT, Network.ISOLATED_SUBNET),
    SLEEVE("fastdp, sleeve", Style.PRODUCT, Network.SLEEVE),
    ENCRYPTED_SLEEVE("fastdp, encrypted sleeve", Style.PRODUCT, Network.ENCRYPTED_SLEEVE),
    TUNNEL("hand-built VXLAN (like flannel vxlan)", Style.OTHER, Network.STATIC_VXLAN),
    /** Differs from {@link #TUNNEL} only by noise. */
    TUNNEL_COPY("copy of hand-built VXLAN (shows noise)", Style.OTHER, Network.STATIC_VXLAN_COPY),
    ROUTES("hand-built routes (like flannel host-gw)", Style.OTHER, Network.STATIC_ROUTES),
    NODES("node to node, without agents", Style.LIMIT, Network.NONE),
    VXLAN_NODES("node to node, with agents", Style.LIMIT, Network.VXLAN_DEVICES),
    DIRECT_NODES("node to node, with agents and direct routing", Style.LIMIT, Network.DIRECT_ROUTING),
    EBPF_NODES("node to node, with agents and eBPF", Style.LIMIT, Network.CACHED_TUNNEL);

    private final String label;
    private final Style style;
    private final Network network;

    Candidate(String label, Style style, Network network) {
        this.label = label;
        this.style = style;
        this.network = network;
    }

    String label() {
        return label;
    }

    Style style() {
        return style;
    }

    Network network() {
        return network;
    }

    /** The other candidates matter only in a {@link Ratio}. */
    boolean isInChart() {
        return EnumSet.of(EBPF_DIRECT, EBPF_VXLAN, DIRECT, VXLAN, SLEEVE, ENCRYPTED_SLEEVE, TUNNEL, ROUTES, NODES)
                .contains(this);
    }

    boolean usesService() {
        return this == EBPF_DIRECT_SERVICE || this == EBPF_VXLAN_SERVICE;
    }

    /** The comparisons with the latest release reveal regressions. They run only on request, and stay out of the manual. */
    boolean isForRegressions() {
        return EnumSet.of(RELEASED_DIRECT, RELEASED_VXLAN, RELEASED_EBPF_DIRECT, RELEASED_EBPF_VXLAN, NEW_POD)
                .contains(this);
    }

    /** Whether the traffic is the nodes' own, and not that of their pods. */
    boolean isBetweenNodes() {
        return style == Style.LIMIT;
    }
}
