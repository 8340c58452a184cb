package io.fastdp.tests.bench.comparison;

import java.util.Locale;
import java.util.Map;

/** Formats the row of the README's table that comes from the comparison. Its figure is a cell of the {@link RatioTable}. */
final class Headlines {

    private Headlines() {}

    /** The results must be those of a complete comparison. The measure is a TCP stream, as in the table's other rows. */
    static String markdown(Map<Measure, Map<Candidate, Samples>> results) {
        Map<Candidate, Samples> streams = results.get(Measure.STREAM_OFFLOAD);
        return String.format(
                Locale.ROOT,
                "| `trusted-lan` | routes, like flannel's `host-gw` | %.0f %% |\n",
                streams.get(Candidate.EBPF_DIRECT)
                        .percentOf(streams.get(Candidate.ROUTES))
                        .median());
    }
}
