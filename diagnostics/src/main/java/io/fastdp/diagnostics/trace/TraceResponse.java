package io.fastdp.diagnostics.trace;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.RemoteTrace.Row;
import io.fastdp.diagnostics.trace.StepCounters.Count;
import io.fastdp.diagnostics.trace.StepCounters.Counter;
import io.fastdp.diagnostics.trace.StepCounters.Span;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import java.util.List;
import java.util.Optional;

/** A {@link RemoteTrace} as the destination's node sends it. A verdict of a later release reads as empty. Immutable. */
public record TraceResponse(
        String name,
        @JsonCode Optional<Verdict> arrives,
        @JsonCode Optional<Verdict> answered,
        boolean arrived,
        List<Step> steps,
        Optional<ProbeLosses> losses)
        implements JsonRecord {
    record Place(String site, boolean outgoing) implements JsonRecord {
        CapturePoint at(String device) {
            return new CapturePoint(
                    site.equals(Site.DESTINATION.name()) ? Site.DESTINATION : Site.PEER, device, outgoing);
        }
    }

    record Step(
            @JsonUnwrapped Optional<Place> place,
            String name,
            @JsonCode Optional<Verdict> verdict,
            String what,
            Optional<String> toDo,
            boolean there,
            boolean back,
            @JsonUnwrapped Optional<Count.Members> count)
            implements JsonRecord {
        static Step of(Row row) {
            TraceStep step = row.step();
            return new Step(
                    step.place().map(place -> new Place(place.site().name(), place.outgoing())),
                    step.name(),
                    Optional.of(step.verdict()),
                    step.what(),
                    step.toDo(),
                    row.probeSeen(),
                    row.replySeen(),
                    row.count().map(Count::members));
        }

        Row toRow() {
            Optional<CapturePoint> point = place.map(it -> it.at(name));
            Optional<String> advice = toDo.filter(text -> !text.isEmpty());
            TraceStep step =
                    new TraceStep(point, name, verdict.orElse(Verdict.UNKNOWN), what, advice, point.map(Counter::of));
            return new Row(step, there, back, count.map(Count.Members::toCount));
        }
    }

    static TraceResponse of(
            TraceContext context, PredictedPath predicted, ObservedPath observed, Span span, ProbeLosses losses) {
        return new TraceResponse(
                context.target().name(),
                Optional.of(predicted.arrives()),
                Optional.of(predicted.answered()),
                observed.reached(Site.DESTINATION) || (context.target().pod().isEmpty() && observed.reached(Site.PEER)),
                predicted.steps().stream()
                        .map(step -> Step.of(Row.of(step, observed, span)))
                        .toList(),
                Optional.of(losses));
    }

    RemoteTrace toTrace(String node) {
        List<Row> rows = steps.stream().map(Step::toRow).toList();
        return new RemoteTrace(
                Optional.empty(),
                false,
                node,
                name,
                rows,
                arrives.orElse(Verdict.UNKNOWN),
                answered.orElse(Verdict.UNKNOWN),
                arrived,
                losses.orElse(ProbeLosses.NONE));
    }
}
