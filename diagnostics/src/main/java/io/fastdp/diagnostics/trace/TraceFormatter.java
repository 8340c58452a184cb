package io.fastdp.diagnostics.trace;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.report.GuestReport;
import io.fastdp.diagnostics.report.PolicyExplanation;
import io.fastdp.diagnostics.trace.RemoteTrace.Row;
import io.fastdp.diagnostics.trace.StepCounters.Count;
import io.fastdp.diagnostics.trace.Trace.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the result of {@code fastdp trace} as text that fits one screen, or as JSON. Pure. */
public final class TraceFormatter {
    private static final double MICROS = 1000;
    private static final int MAX_REMARKED_LOSSES = 3;
    /** The line width in columns. */
    private static final int WIDTH = 100;
    /** The maximum length of a device name. */
    public static final int NAME = 15;

    private final Trace trace;

    public TraceFormatter(Trace trace) {
        this.trace = trace;
    }

    /** Returns the text, which ends with a newline. */
    public String text() {
        StringBuilder text = new StringBuilder(headline()).append('\n');
        toDo().ifPresent(line -> text.append("To do: ").append(line).append('\n'));
        remarks().forEach(line -> text.append(line).append('\n'));
        trace.fixed()
                .forEach(pod -> text.append(
                        pod.address() + " is the fixed address of pod " + pod.name() + " on " + pod.node() + ".\n"));
        text.append(line("", "verdict", "there", "back", "packets", ""));
        String before = "";
        for (Row row : trace.rows()) {
            TraceStep step = row.step();
            String site = site(step);
            if (!site.isEmpty() && !site.equals(before)) {
                text.append("  ").append(site).append('\n');
                before = site;
            }
            boolean isLong = step.name().length() > NAME;
            if (isLong) {
                text.append("    ").append(step.name()).append('\n');
            }
            text.append(line(
                    isLong ? "" : step.name(),
                    verdict(step),
                    step.place().isEmpty() ? "" : row.probeSeen() ? "seen" : "-",
                    step.place().isEmpty() ? "" : row.replySeen() ? "seen" : "-",
                    row.count().map(Count::text).orElse("-"),
                    step.what()));
        }
        trace.remote()
                .flatMap(RemoteTrace::error)
                .ifPresent(why -> text.append("  what happens on ")
                        .append(trace.remote().orElseThrow().node())
                        .append(" is not seen: ")
                        .append(why)
                        .append('\n'));
        return text.toString().replaceAll("(?m) +$", "");
    }

    private static String verdict(TraceStep step) {
        return switch (step.verdict()) {
            case PASSES -> "passes";
            case STOPS -> "stops";
            case UNKNOWN -> "unclear";
        };
    }

    /** Formats one step. */
    private static String line(String name, String verdict, String there, String back, String packets, String what) {
        return wrap(
                String.format("    %-" + NAME + "s  %-7s  %-5s  %-4s  %-9s  ", name, verdict, there, back, packets),
                what);
    }

    /** Appends a description to the columns of a line, and wraps what does not fit beside them. */
    public static String wrap(String figures, String what) {
        StringBuilder text = new StringBuilder(figures);
        int column = figures.length();
        for (String word : what.split(" ", -1)) {
            if (column > figures.length() && column + word.length() > WIDTH) {
                text.append('\n').append(" ".repeat(figures.length()));
                column = figures.length();
            }
            text.append(word).append(' ');
            column += word.length() + 1;
        }
        return text.append('\n').toString();
    }

    private String site(TraceStep step) {
        return step.place()
                .map(place -> switch (place.site()) {
                    case SOURCE -> trace.context().source().name();
                    case NODE -> trace.context().host().name();
                    case PEER -> trace.remote().map(RemoteTrace::node).orElse("");
                    case DESTINATION -> trace.targetName();
                })
                .orElse("");
    }

    private String connection() {
        TracedConnection question = trace.context().question();
        return named(trace.context().source().name(), InetAddresses.toAddrString(question.source())) + " to "
                + named(trace.destinationName(), InetAddresses.toAddrString(question.destination())) + ", "
                + question.portText();
    }

    private static String named(String name, String address) {
        return name.equals(address) ? address : name + " (" + address + ")";
    }

    /** Names the first step that fails: the name, the Service, the network, or the listening program. */
    private String headline() {
        return LogMessageFormatter.singleLine(connection() + ": "
                + trace.firstObstacle()
                        .map(it -> (it.stage() == Obstacle.Stage.PROGRAM ? "arrives, but " : "") + it.what())
                        .orElseGet(this::ofProbe));
    }

    private String ofProbe() {
        Optional<String> atDestination = trace.discarded()
                .map(Loss::what)
                .or(() -> trace.closedPort().map(port -> port.what(trace.targetName(), trace.context())));
        return atDestination.map(why -> "arrives, but " + why).orElseGet(this::happened)
                + trace.suspectedLoss()
                        .map(loss -> "; meanwhile, " + loss.what())
                        .orElse("")
                + onlyFaultIsDns().map(why -> ", but " + why).orElse("");
    }

    /** The probe is sent to an address, whereas the application first looks the name up. */
    private Optional<String> onlyFaultIsDns() {
        return trace.context()
                .policies()
                .dnsBlocked()
                .filter(any -> trace.isReached() && trace.outcome() != Outcome.REFUSED_BY_END);
    }

    /** Returns the findings that are not in the headline. */
    private List<String> remarks() {
        List<String> lines = new ArrayList<>();
        // An outside client has no name to resolve, so its obstacles are the probe's own.
        if (trace.context().source().outside().isEmpty()
                && trace.firstObstacle()
                        .filter(it -> it.stage() != Obstacle.Stage.PROGRAM)
                        .isPresent()) {
            lines.add("A probe to its address " + ofProbe() + ".");
        }
        trace.obstacles().stream()
                .skip(trace.firstObstacle().isPresent() ? 1 : 0)
                .forEach(each -> lines.add("Also, " + each.what() + "."));
        if (!trace.agrees() && (trace.isReached() || trace.outcome() == Outcome.LEFT)) {
            lines.add("The node's configuration predicted "
                    + trace.end()
                            .map(step -> "a failure (" + step.name() + " " + step.what() + ")")
                            .orElse("another path")
                    + ". Why the kernel acted otherwise is unknown.");
        }
        trace.context()
                .policies()
                .dnsBlocked()
                .filter(why -> onlyFaultIsDns().isEmpty()
                        && trace.obstacles().stream().noneMatch(each -> each.stage() == Obstacle.Stage.NAME))
                .ifPresent(why -> lines.add("Also, " + why + "."));
        trace.otherLosses().stream()
                .skip(trace.suspectedLoss().isPresent() ? 1 : 0)
                .limit(MAX_REMARKED_LOSSES)
                .forEach(loss -> lines.add("Meanwhile, " + loss.what() + "."));
        trace.guest().ifPresent(guest -> {
            guest.moves().forEach(move -> lines.add("The guest " + move.text() + "."));
            guest.ports().stream()
                    .filter(GuestReport.Port::isOnStandby)
                    .forEach(port -> lines.add(
                            "On this node, " + port.name() + " is on standby for the guest " + port.mac() + "."));
        });
        trace.context().source().outside().ifPresent(client -> lines.add(client.notSeen()));
        trace.losses().error().ifPresent(why -> lines.add("Some of the kernel's drop counters are not seen: " + why));
        return Lists.transform(lines, LogMessageFormatter::singleLine);
    }

    private String happened() {
        return switch (trace.outcome()) {
            case ANSWERED -> "arrives, and is answered after " + millis() + " ms";
            // Without a ClosedPort, the destination's sockets are unknown, and a rule that rejects looks the same.
            case REFUSED_BY_END -> "arrives, but no program listens at that port, or a firewall there rejects it";
            case ARRIVED -> trace.context().question().expectsReply() ? "arrives, but no reply comes back" : "arrives";
            case REJECTED -> "is rejected" + where();
            case LOST ->
                "is lost"
                        + blamedNode()
                                .map(node -> ": its node " + node + " is down or cut off")
                                .orElseGet(this::where);
            case LEFT -> "leaves this node; its arrival cannot be observed from here";
        };
    }

    /** An unreachable node explains a loss, unless a rule or a device of this node was seen to stop the probe first. */
    private Optional<String> blamedNode() {
        boolean stopsHere =
                trace.agrees() && trace.end().flatMap(TraceStep::counter).isPresent();
        return trace.unreachableNode().filter(any -> trace.outcome() == Outcome.LOST && !stopsHere);
    }

    private String millis() {
        return String.format(Locale.ROOT, "%.1f", trace.roundTrip().toNanos() / MICROS / MICROS);
    }

    private String where() {
        Optional<TraceStep> end = trace.end();
        if (trace.agrees() && end.isPresent()) {
            return ": " + end.get().name() + " " + end.get().what();
        }
        if (trace.unmasqueradedOn().isPresent()) {
            return ": it leaves " + trace.unmasqueradedOn().get()
                    + " with the container's own address, because no rule masquerades it";
        }
        Optional<CapturePoint> unseen = trace.firstUnseen();
        if (unseen.isPresent()) {
            return ", contrary to the prediction: it does not reach "
                    + unseen.get().device();
        }
        if (trace.observed().sendError().isPresent()) {
            return ": the kernel reports " + trace.observed().sendError().get();
        }
        if (trace.silentNode().isPresent()) {
            return " on the way to " + trace.silentNode().get() + ", whose agent does not respond either";
        }
        return trace.agrees()
                ? " beyond the part of the path that is visible here"
                : ", contrary to the prediction, after the last step";
    }

    /** Says what happens to the probe, as the predicate of a sentence. */
    String result() {
        return trace.firstObstacle().map(it -> "fails, because " + it.what()).orElseGet(this::ofProbe);
    }

    Optional<String> toDo() {
        return trace.firstObstacle().map(Obstacle::toDo).or(this::toDoAboutProbe);
    }

    private Optional<String> toDoAboutProbe() {
        return trace.discarded()
                .or(trace::suspectedLoss)
                .map(Loss::remedy)
                .or(this::toDoOnPath)
                .or(() -> trace.closedPort().map(port -> port.remedy(trace.context())))
                .or(() -> onlyFaultIsDns().map(any -> PolicyExplanation.ALLOW_DNS));
    }

    private Optional<String> toDoOnPath() {
        Outcome outcome = trace.outcome();
        Optional<TraceStep> end = trace.end();
        if (!trace.agrees() && (trace.isReached() || outcome == Outcome.LEFT)) {
            return Optional.empty();
        }
        if (trace.unmasqueradedOn().isPresent()) {
            return Optional.of(
                    "if a reload of the firewall has removed Docker's rules, run 'systemctl restart docker'");
        }
        if (blamedNode().isPresent()) {
            return blamedNode()
                    .map(node -> "check that " + node
                            + " and its agent are running; 'fastdp doctor' shows why no connection is made");
        }
        if (outcome == Outcome.ANSWERED || outcome == Outcome.LEFT) {
            return Optional.empty();
        }
        if (trace.agrees() && (end.isPresent() || outcome == Outcome.ARRIVED || outcome == Outcome.REFUSED_BY_END)) {
            return end.flatMap(TraceStep::toDo);
        }
        if (trace.firstUnseen().isPresent()) {
            return Optional.of(
                    "look for a rule that drops it before that step: 'nft list ruleset', 'tc filter show', 'fastdp doctor'");
        }
        return Optional.of(trace.silentNode()
                .map(node -> "check that " + node + " is running and connected; 'fastdp nodes' shows its state")
                .orElse("check the destination: run 'fastdp doctor' there, and 'fastdp drops' during real traffic"));
    }

    private record Output(
            String connection,
            String outcome,
            String summary,
            Optional<String> toDo,
            boolean agrees,
            Optional<String> notSeen,
            @JsonCode TraceStep.Verdict foretold,
            List<Step> steps,
            List<String> sightings,
            @JsonInclude(NON_EMPTY) List<Fixed> fixed,
            @JsonInclude(NON_EMPTY) List<String> remarks)
            implements JsonRecord {}

    private record Step(
            String name,
            @JsonUnwrapped Optional<Seen> seen,
            @JsonCode TraceStep.Verdict verdict,
            String what,
            Optional<String> toDo,
            @JsonUnwrapped Optional<Count.Members> count)
            implements JsonRecord {}

    private record Fixed(String address, String pod, String node) implements JsonRecord {}

    private record Seen(String on, boolean there, boolean back) implements JsonRecord {}

    /** Returns the trace as one line of JSON. */
    public String json() {
        return JsonWriter.compact(new Output(
                connection(),
                trace.outcome().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                headline(),
                toDo(),
                trace.agrees(),
                trace.remote().flatMap(RemoteTrace::error),
                trace.predicted().arrives(),
                trace.rows().stream().map(this::step).toList(),
                trace.observed().observations().stream()
                        .map(each -> each.place().site().name().toLowerCase(Locale.ROOT) + " "
                                + each.place().device() + (each.place().outgoing() ? " out " : " in ")
                                + each.kind().name().toLowerCase(Locale.ROOT))
                        .toList(),
                trace.fixed().stream()
                        .map(pod -> new Fixed(pod.address(), pod.name(), pod.node()))
                        .toList(),
                remarks()));
    }

    private Step step(Row row) {
        TraceStep step = row.step();
        Optional<Seen> seen = step.place().map(place -> new Seen(site(step), row.probeSeen(), row.replySeen()));
        return new Step(
                step.name(),
                seen,
                step.verdict(),
                step.what(),
                step.toDo(),
                row.count().map(Count::members));
    }
}
