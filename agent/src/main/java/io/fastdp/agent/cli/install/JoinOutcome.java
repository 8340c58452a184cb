package io.fastdp.agent.cli.install;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state of a host's connections after {@code bootstrap-node --join}. A path counts only if it works both ways. Immutable. */
record JoinOutcome(AgentReport report) {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_NAMES = 3;

    /** Polls until the connections have their final paths, or the time is up. */
    static JoinOutcome await(AgentClient agent, Duration interval) throws IOException {
        Stopwatch watch = Stopwatch.createStarted();
        while (true) {
            JoinOutcome outcome = new JoinOutcome(
                    ReportReader.withTablesIfSmall(page -> agent.get(page).body()));
            if (outcome.isFinal() || watch.elapsed().compareTo(TIMEOUT) > 0) {
                return outcome;
            }
            Uninterruptibles.sleepUninterruptibly(interval);
        }
    }

    private Stream<ConnectionReport> live() {
        return report.router().connections().stream().filter(each -> each.peer().isPresent());
    }

    boolean isFinal() {
        return isConnected() && live().allMatch(each -> isInKernel(each) || staysOnSleeve(each));
    }

    boolean isConnected() {
        return live().anyMatch(this::carriesTraffic);
    }

    boolean isHealthy() {
        return isConnected()
                && live().allMatch(this::isInKernel)
                && storageFault().isEmpty();
    }

    /** The reason why the agent cannot save its state, such as a full disk. No container gets an address then. */
    private Optional<String> storageFault() {
        return Stream.concat(
                        report.ipam().stream().flatMap(ipam -> ipam.faults().stream()),
                        report.problems().orElse(List.of()).stream()
                                .filter(problem -> problem.code() == ProblemCode.STATE_NOT_SAVED)
                                .map(Problem::text))
                .findFirst();
    }

    /** Each end calls a connection established as soon as its own frames arrive. A large network's report has only this end. */
    private boolean carriesTraffic(ConnectionReport connection) {
        return connection.isEstablished()
                && report.router().peers().stream()
                        .filter(peer -> peer.name()
                                .equals(connection.peer().orElseThrow().name()))
                        .allMatch(peer -> peer.links().stream()
                                .anyMatch(link -> link.established()
                                        && link.name().equals(report.router().name())));
    }

    private boolean isInKernel(ConnectionReport connection) {
        return carriesTraffic(connection)
                && connection.overlay().equals(Optional.of("fastdp"))
                && connection
                        .attributes()
                        .flatMap(ConnectionReport.Attributes::unheard)
                        .isEmpty();
    }

    private boolean staysOnSleeve(ConnectionReport connection) {
        boolean mayGetTunnel =
                report.natTraversal().filter(nat -> nat.error().isEmpty()).isPresent();
        return carriesTraffic(connection)
                && connection
                        .fallback()
                        .filter(kind -> switch (kind) {
                            case NO_DATAPATH, NOT_OFFERED, TOO_SMALL -> true;
                            case ENCRYPTION, NAT -> !mayGetTunnel;
                            case NOT_RECEIVED, SILENCE, UNPROVED -> false;
                        })
                        .isPresent();
    }

    String line() {
        if (!isConnected()) {
            return "the agent runs and keeps trying, but it exchanges traffic with no other node";
        }
        ListMultimap<String, String> byPath =
                MultimapBuilder.treeKeys().arrayListValues().build();
        live().forEach(each -> byPath.put(
                path(each),
                LogMessageFormatter.singleLine(each.peer().orElseThrow().nickName())));
        return byPath.keySet().stream()
                .map(path -> "traffic to " + Abridged.join(byPath.get(path), MAX_NAMES) + " " + path)
                .collect(Collectors.joining(
                        "; ",
                        storageFault()
                                .map(fault -> "connected, but containers cannot start: " + fault + "; ")
                                .orElse("joined: "),
                        ""));
    }

    private String path(ConnectionReport connection) {
        if (!carriesTraffic(connection)) {
            return "is lost";
        }
        return (connection.encrypted() ? "is encrypted" : "is not encrypted (trusted subnet)")
                + (isInKernel(connection)
                        ? " and stays in the kernel"
                        : ", but uses sleeve, which is slower than the kernel");
    }
}
