package io.fastdp.flows;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.report.Section;
import java.util.Optional;

/**
 * The state of {@code --flows}, without any of the history's content. Immutable.
 *
 * @param missed the connections that the kernel could not count since the agent started
 * @param failure why nothing is recorded now
 */
public record FlowHistoryReport(int rows, long missed, Optional<String> failure) implements JsonRecord.Capitalized {
    public static final Section<FlowHistoryReport> SECTION = new Section<>("FlowHistory", FlowHistoryReport.class);
}
