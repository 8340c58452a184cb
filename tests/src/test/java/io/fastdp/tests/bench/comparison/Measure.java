package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.lab.Node;
import java.io.IOException;

/** What is measured on each {@link Candidate}, in the chart's order. */
@SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
enum Measure {
    STREAM_OFFLOAD("TCP stream with tunnel offload", "Gbit/s", true, true, Traffic::streamGigabits),
    STREAM_PLAIN("TCP stream without tunnel offload", "Gbit/s", true, false, Traffic::streamGigabits),
    TCP_OFFLOAD("TCP on one CPU with tunnel offload", "Gbit/s", true, true, Traffic::blockGigabits),
    TCP_PLAIN("TCP on one CPU without tunnel offload", "Gbit/s", true, false, Traffic::blockGigabits),
    UDP("Small UDP packets", "kpps", true, true, Traffic::kilopacketsPerSecond),
    ROUND_TRIP("TCP round-trip time", "µs", false, true, Traffic::roundTripMicros),
    /** It comes last, because it leaves many entries in conntrack. */
    ONE_REQUEST("Connection of one request", "µs", false, true, Traffic::oneRequestMicros);

    /** Takes one sample. */
    interface Probe {
        double sample(Traffic traffic, Ends ends) throws IOException;
    }

    private final String label;
    private final String unit;
    private final boolean higherIsBetter;
    private final boolean tunnelOffload;
    private final Probe probe;

    Measure(String label, String unit, boolean higherIsBetter, boolean tunnelOffload, Probe probe) {
        this.label = label;
        this.unit = unit;
        this.higherIsBetter = higherIsBetter;
        this.tunnelOffload = tunnelOffload;
        this.probe = probe;
    }

    String label() {
        return label;
    }

    String unit() {
        return unit;
    }

    String heading() {
        return "%s, in %s (%s is better)".formatted(label, unit, higherIsBetter ? "higher" : "lower");
    }

    /** Sets whether a node's network card accepts large VXLAN packets, which the kernel must otherwise segment. */
    void prepareCard(Node node) {
        String state = tunnelOffload ? "on" : "off";
        node.run("ethtool", "-K", "eth0", "tx-udp_tnl-segmentation", state, "tx-udp_tnl-csum-segmentation", state)
                .orFail();
    }

    /** Streams vary the most, and need that many rounds for a margin of about 3 points. */
    int defaultRounds() {
        return this == STREAM_OFFLOAD || this == STREAM_PLAIN ? 500 : 120;
    }

    /** The rates on one CPU serve to compare paths, and are not what an application would reach. */
    boolean isInChart() {
        return this != TCP_OFFLOAD && this != TCP_PLAIN && this != ONE_REQUEST;
    }

    double sample(Traffic traffic, Ends ends) throws IOException {
        return probe.sample(traffic, ends);
    }
}
