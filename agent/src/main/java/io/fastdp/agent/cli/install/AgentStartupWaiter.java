package io.fastdp.agent.cli.install;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.http.HttpReply;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;

/**
 * The installer's last step: waits until the agent in the systemd service is ready, and prints what the operator still
 * has to do.
 */
record AgentStartupWaiter(InstallHost host, AgentClient agent) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The service may be down for this many polls, which is long enough for systemd to restart it twice. */
    private static final int MAX_POLLS_DOWN = 10;

    boolean isReady() {
        return page("/status").isPresent();
    }

    /** Polls until the agent is ready. Returns false after the timeout, or earlier if the service keeps failing. */
    boolean await(Duration interval) {
        long start = System.nanoTime();
        int pollsDown = 0;
        while (!isReady()) {
            pollsDown += host.serviceRuns() ? 0 : 1;
            if (pollsDown >= MAX_POLLS_DOWN || System.nanoTime() - start > TIMEOUT.toNanos()) {
                return false;
            }
            Uninterruptibles.sleepUninterruptibly(interval);
        }
        return true;
    }

    /** @param awaitsElection whether the range stays undivided until enough of the configured peers are connected */
    void report(boolean awaitsElection, PrintStream out) {
        out.println("the agent runs; 'fastdp status connections' shows its peers");
        if (awaitsElection && allocatorLacksRing()) {
            // The page then begins with what the allocator is waiting for.
            page("/status/ipam").flatMap(text -> text.lines().findFirst()).ifPresent(out::println);
        }
    }

    private boolean allocatorLacksRing() {
        try {
            AgentReport report = ReportReader.parse(page(ReportReader.PATH).orElse("{}"));
            return report.ipam().filter(ipam -> ipam.entries().isEmpty()).isPresent();
        } catch (IOException e) {
            return false; // The agent is ready, so a missing hint must not fail the installation.
        }
    }

    /** Returns the address of the agent's DNS server, if Docker can use it. */
    Optional<String> dnsAddress() {
        return page("/dns-address").filter(address -> !address.isEmpty());
    }

    private Optional<String> page(String target) {
        try {
            return Optional.of(agent.get(target))
                    .filter(HttpReply::isSuccess)
                    .map(reply -> reply.body().strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
