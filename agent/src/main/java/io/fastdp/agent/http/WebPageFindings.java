package io.fastdp.agent.http;

import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.base.json.Json;
import io.fastdp.base.log.Problem;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.NodeFindings;
import io.fastdp.diagnostics.report.Advice;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the checks of {@code fastdp doctor} for the web status page, and caches their findings. The checks are
 * expensive, because they start programs and enter the network namespaces of pods. They therefore run only while a
 * browser shows the page, on their own thread, and for at most 5 % of the time. Thread-safe.
 */
public final class WebPageFindings {
    private static final Logger LOG = LoggerFactory.getLogger(WebPageFindings.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    /** The interval between checks if the agent's problems have changed since the last one. */
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(10);

    private static final int IDLE_FACTOR = 20;
    /**
     * How long the findings of the last complete check are kept. Checks of a busy node are partial, so findings would
     * otherwise flap.
     */
    private static final Duration RETENTION = Duration.ofMinutes(10);

    private final NodeCheck nodeCheck;
    private final Executor threads;
    private final Supplier<Duration> clock;
    private final ProblemStartTimes firstSeen = new ProblemStartTimes();
    private Optional<Result> last = Optional.empty();
    /** The last complete check. */
    private Optional<Result> lastComplete = Optional.empty();

    private boolean running;

    /** Runs the doctor's checks. */
    @FunctionalInterface
    public interface NodeCheck {
        /** Finds nothing. */
        NodeCheck NONE = () -> new NodeFindings(List.of(), List.of());

        /** Blocks for some seconds. */
        NodeFindings run() throws InterruptedException;

        /** Asks all members how they are. Does not block. */
        default CompletionStage<NodeTable> nodes() {
            return CompletableFuture.completedFuture(NodeTable.EMPTY);
        }
    }

    /** @param problems the agent's problems when the check began */
    private record Result(NodeFindings seen, Instant at, Duration ended, Duration took, Set<Problem.Key> problems) {}

    /** @param clock a monotonic clock */
    WebPageFindings(NodeCheck nodeCheck, Executor threads, Supplier<Duration> clock) {
        this.nodeCheck = nodeCheck;
        this.threads = threads;
        this.clock = clock;
    }

    /** Starts a check if one is due. */
    synchronized void refreshIfDue(Set<Problem.Key> problems) {
        Duration now = clock.get();
        if (!running && last.filter(result -> !isOld(result, problems, now)).isEmpty()) {
            running = true;
            threads.execute(() -> runCheck(Set.copyOf(problems), now));
        }
    }

    private static boolean isOld(Result result, Set<Problem.Key> problems, Duration now) {
        Duration age = now.minus(result.ended());
        boolean idleLongEnough = age.compareTo(result.took().multipliedBy(IDLE_FACTOR)) > 0;
        return idleLongEnough && age.compareTo(problems.equals(result.problems()) ? INTERVAL : SHORT_INTERVAL) > 0;
    }

    private void runCheck(Set<Problem.Key> problems, Duration began) {
        NodeFindings seen = new NodeFindings(List.of(), List.of());
        try {
            seen = nodeCheck.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.debug("The doctor failed", e);
            seen = new NodeFindings(List.of(), List.of("this node: " + e));
        } finally {
            end(seen, problems, began);
        }
    }

    private synchronized void end(NodeFindings checked, Set<Problem.Key> problems, Duration began) {
        Instant now = Instant.now();
        Duration ended = clock.get();
        NodeFindings seen = checked.isPartial() ? withRetained(checked, ended) : checked;
        firstSeen.update(kinds(seen), now);
        last = Optional.of(new Result(seen, now, ended, ended.minus(began), problems));
        lastComplete = checked.isPartial() ? lastComplete : last;
        running = false;
    }

    private NodeFindings withRetained(NodeFindings checked, Duration now) {
        Set<Problem.Key> found = kinds(checked);
        Stream<Finding> kept =
                lastComplete.filter(result -> now.minus(result.ended()).compareTo(RETENTION) < 0).stream()
                        .flatMap(result -> result.seen().findings().stream())
                        .filter(finding -> !found.contains(finding.key()));
        return new NodeFindings(
                Stream.concat(checked.findings().stream(), kept)
                        .sorted(Comparator.comparing(Finding::severity))
                        .toList(),
                checked.unseen(),
                true);
    }

    private static Set<Problem.Key> kinds(NodeFindings seen) {
        return seen.findings().stream().map(Finding::key).collect(Collectors.toSet());
    }

    /**
     * Whether the last check was complete and ran while this problem existed. Then a finding explains the problem, or
     * it is harmless.
     */
    synchronized boolean covers(Problem.Key problem) {
        return last.filter(result -> !result.seen().isPartial())
                .filter(result -> result.problems().contains(problem))
                .isPresent();
    }

    /** Whether the last check found nothing. */
    synchronized boolean isClear() {
        return last.filter(result -> result.seen().findings().isEmpty()).isPresent();
    }

    /**
     * The last findings.
     *
     * @param since tells when a finding began, if the agent knows
     */
    synchronized ObjectNode fields(Function<Finding, Optional<Instant>> since) {
        ObjectNode fields = Json.object().put("looking", running);
        last.ifPresent(result -> fields.put("time", result.at().getEpochSecond())
                .putPOJO("unseen", result.seen().unseen())
                .putPOJO(
                        "findings",
                        result.seen().findings().stream()
                                .map(finding -> fields(finding, finding.since().or(() -> since.apply(finding))))
                                .toList()));
        return fields;
    }

    private ObjectNode fields(Finding finding, Optional<Instant> since) {
        ObjectNode fields = Json.object()
                .put("severity", finding.severity().name().toLowerCase(Locale.ROOT))
                .put("what", finding.what())
                .put("toDo", finding.toDo())
                .putPOJO(
                        "toDoParts",
                        Advice.parse(finding.advice()).parts().stream()
                                .map(part -> Json.object().put(part.isCommand() ? "command" : "text", part.text()))
                                .toList())
                .putPOJO("evidence", finding.evidence());
        since.ifPresentOrElse(
                time -> fields.put("since", time.getEpochSecond()),
                () -> firstSeen.of(finding.key()).ifPresent(time -> fields.put("seen", time.getEpochSecond())));
        return fields;
    }
}
