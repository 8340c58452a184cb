package io.fastdp.diagnostics.report;

import io.fastdp.base.json.JsonRecord.Capitalized;
import java.util.List;

/**
 * What an agent with {@code --esp-offload} found when it started. Immutable.
 *
 * @param modules the offload modules that the kernel has
 * @param summary the state in words
 */
public record EspOffloadReport(List<String> modules, String summary) implements Capitalized {
    public static final Section<EspOffloadReport> SECTION = new Section<>("ESPOffload", EspOffloadReport.class);
}
