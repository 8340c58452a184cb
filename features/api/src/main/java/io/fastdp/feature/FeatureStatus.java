package io.fastdp.feature;

import io.fastdp.base.log.Problem;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * How the status pages, the report and the metrics show a feature. All methods are pure.
 *
 * @param <S> the feature's immutable snapshot
 */
public interface FeatureStatus<S> {
    /**
     * What a feature says about one connection.
     *
     * @param text what {@code fastdp status connections} adds to the connection's line, with a leading space
     * @param fields what the web page's row of that node gets
     */
    record ConnectionNote(String text, Map<String, Object> fields) {
        public static final ConnectionNote NONE = new ConnectionNote("", Map.of());
    }

    /** The text of the feature's line in {@code fastdp status}. A service may leave it empty. */
    String summary(S snapshot, RouterReport router);

    /** The further lines by label, if {@code fastdp status} shows the feature as a service with a section of its own. */
    default Map<String, String> serviceLines(S snapshot) {
        return Map.of();
    }

    /** The problems that the snapshot shows. Others are reported to {@link FeatureContext#problems}. */
    default List<Problem> problems(S snapshot) {
        return List.of();
    }

    /** Present if the feature keeps the agent from being ready. */
    default Optional<Problem> whyNotReady(S snapshot) {
        return Optional.empty();
    }

    default List<MetricSnapshot> metrics(S snapshot) {
        return List.of();
    }

    /** The feature's section of {@code /report}. */
    default Sections report(S snapshot, RouterReport router) {
        return Sections.NONE;
    }

    /** That section for a client that has no use for tables which grow with the network. */
    default Sections reportWithoutTables(S snapshot, RouterReport router) {
        return report(snapshot, router);
    }

    /** The members that the feature adds to the web page's data. */
    default Map<String, Object> webPage(S snapshot, RouterReport router) {
        return Map.of();
    }

    /**
     * Counters of octets whose rates the web page plots, by the name of their column. The values of {@code received}
     * and {@code sent} are added to the tunnels' traffic; {@code directReceived} and {@code directSent} have passed no tunnel.
     */
    default Map<String, Long> plottedOctets(S snapshot) {
        return Map.of();
    }

    /** The number of packets that the feature's rules have blocked, whose rate the web page plots. */
    default long blockedPackets(S snapshot) {
        return 0;
    }

    /**
     * Returns what the feature adds to each line of {@code status connections}.
     *
     * @param isIpv6Only whether the containers have no IPv4 addresses
     */
    default Function<ConnectionReport, ConnectionNote> connectionNotes(S snapshot, boolean isIpv6Only) {
        return connection -> ConnectionNote.NONE;
    }

    /** The members that the feature adds to {@code GET /ip}. */
    default Map<String, Object> addressListing(S snapshot) {
        return Map.of();
    }

    /** Answers a request for one of the feature's status pages. */
    default ApiResponse statusPage(S snapshot, RouterReport router, List<Attachment> containers, ApiRequest request) {
        return ApiResponse.notFound();
    }
}
