package io.fastdp.tests.bench.comparison;

import java.util.Locale;
import java.util.Map;

/** Formats the README's figures. They are cells of the {@link RatioTable}, rounded to whole percent. */
final class Headlines {

    private Headlines() {}

    /** The results must be those of a complete comparison. The list has a blank line before and after it. */
    static String markdown(Map<Measure, Map<Candidate, Samples>> results) {
        return String.format(
                Locale.ROOT,
                """

                * With VXLAN devices, TCP between containers reaches %.0f %% of the throughput of a hand-built tunnel like
                  flannel's. On network cards without tunnel offload, it reaches %.0f %%.
                * With direct routing, it reaches %.0f %% of the throughput of hand-built routes like those of flannel's `host-gw`. The
                  round-trip time is %.0f %% of theirs.
                * With direct routing and the eBPF cache, it reaches %.0f %% of the throughput between the nodes themselves. The
                  round-trip time is %.0f %% of theirs.

                """,
                Ratio.TUNNEL.percent(results.get(Measure.TCP_OFFLOAD)).median(),
                Ratio.TUNNEL.percent(results.get(Measure.TCP_PLAIN)).median(),
                Ratio.DIRECT.percent(results.get(Measure.TCP_OFFLOAD)).median(),
                Ratio.DIRECT.percent(results.get(Measure.ROUND_TRIP)).median(),
                Ratio.CACHED_DIRECT.percent(results.get(Measure.TCP_OFFLOAD)).median(),
                Ratio.CACHED_DIRECT.percent(results.get(Measure.ROUND_TRIP)).median());
    }
}
