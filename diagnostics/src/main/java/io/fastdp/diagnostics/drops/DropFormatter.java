package io.fastdp.diagnostics.drops;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Plural;
import io.fastdp.diagnostics.drops.DropReport.Drop;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.loss.LossCause;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Formats the result of {@code fastdp drops}.
 *
 * @param names returns the name of an address's owner
 */
public record DropFormatter(DropReport report, Function<InetAddress, String> names) {
    private record Output(List<Line> drops, boolean sawTraffic, List<String> notSeen) implements JsonRecord {}

    private record Line(@JsonUnwrapped Drop drop, String what, String toDo) implements JsonRecord {}

    /** Returns a line for each cause, and then one for each blind spot. They are safe to print, whatever a rule's comment holds. */
    public List<String> lines() {
        Stream<String> found = report.drops().isEmpty()
                ? Stream.of(summary())
                : report.drops().stream().map(this::line);
        return Stream.concat(found, report.notSeen().stream().map(line -> "not seen: " + line))
                .map(LogMessageFormatter::singleLine)
                .toList();
    }

    private String summary() {
        if (!report.complete()) {
            return "No drop was seen, but a part of the path could not be watched.";
        }
        return report.sawTraffic()
                ? "No drop was seen, which does not prove that no packet was lost."
                : "No such traffic was seen. Reproduce the problem while the command runs.";
    }

    private String line(Drop drop) {
        Loss loss = drop.loss();
        // The name of a forged address would be that of its owner.
        Function<InetAddress, String> shown =
                loss.cause() == LossCause.FORGED_SOURCE ? InetAddresses::toAddrString : names;
        return (drop.sampled() ? "at least " : "") + Plural.of(loss.packets(), "packet")
                + (loss.nodeWide() ? " of any container" : "")
                + drop.example()
                        .map(flow -> " (such as " + flow.text(shown) + ")")
                        .orElse("") + ": " + loss.what() + ". To do: " + loss.remedy();
    }

    public String json() {
        return JsonWriter.compact(new Output(
                Lists.transform(
                        report.drops(),
                        drop -> new Line(drop, drop.loss().what(), drop.loss().remedy())),
                report.sawTraffic(),
                report.notSeen()));
    }
}
