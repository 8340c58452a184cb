package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.bench.comparison.BarChart.Style;
import java.util.EnumSet;

/** The paths that are compared, in the chart's order. */
enum Candidate {
    DIRECT("fastdp, direct routing", Style.PRODUCT, Network.DIRECT_ROUTING),
    VXLAN("fastdp, VXLAN devices", Style.PRODUCT, Network.VXLAN_DEVICES),
    UNGUARDED("fastdp, VXLAN devices, without the source guard", Style.PRODUCT, Network.UNGUARDED),
    ISOLATED("fastdp, VXLAN devices, pods that a policy selects", Style.PRODUCT, Network.ISOLATED_PODS),
    UNSELECTED("fastdp, VXLAN devices, pods that no policy selects", Style.PRODUCT, Network.UNSELECTED_PODS),
    SLEEVE("fastdp, sleeve", Style.PRODUCT, Network.SLEEVE),
    ENCRYPTED_SLEEVE("fastdp, encrypted sleeve", Style.PRODUCT, Network.ENCRYPTED_SLEEVE),
    TUNNEL("hand-built VXLAN (like flannel vxlan)", Style.OTHER, Network.STATIC_VXLAN),
    /** Differs from {@link #TUNNEL} only by noise. */
    TUNNEL_COPY("copy of hand-built VXLAN (shows noise)", Style.OTHER, Network.STATIC_VXLAN_COPY),
    ROUTES("hand-built routes (like flannel host-gw)", Style.OTHER, Network.STATIC_ROUTES),
    NODES("node to node, without agents", Style.LIMIT, Network.NONE),
    VXLAN_NODES("node to node, with agents", Style.LIMIT, Network.VXLAN_DEVICES),
    DIRECT_NODES("node to node, with agents and direct routing", Style.LIMIT, Network.DIRECT_ROUTING);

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
        return this == NODES
                || (!isBetweenNodes()
                        && !EnumSet.of(TUNNEL_COPY, UNGUARDED, ISOLATED, UNSELECTED)
                                .contains(this));
    }

    /** Whether the traffic is the nodes' own, and not that of their pods. */
    boolean isBetweenNodes() {
        return style == Style.LIMIT;
    }
}
