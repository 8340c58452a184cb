package io.fastdp.tests.bench.forwarding;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.SwitchFilter;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.PingReport;
import io.fastdp.tests.lab.traffic.TcpStream;
import org.junit.jupiter.api.Test;

/** Measures the outage when the switch begins to drop pod addresses, and the time until direct routing resumes. */
@OnKernel(LabKernel.ANY)
class DirectFallbackBench {
    private static final int ROUNDS = 3;
    private static final double PING_INTERVAL = 0.02;

    @Test
    void switchDropsPodAddresses() {
        try (DirectCluster cluster = DirectCluster.start(2)) {
            TestPod from = cluster.pod(1);
            TestPod to = cluster.pod(2);
            cluster.await(DIRECT);
            RunningCommand ping = from.startPing(to, Integer.MAX_VALUE, PING_INTERVAL);
            double slowestReturn = 0;
            try (TcpStream stream = TcpStream.open(cluster.lab(), from, to)) {
                for (int round = 0; round < ROUNDS; round++) {
                    cluster.await(DIRECT, stream, from, to);
                    try (SwitchFilter filter = SwitchFilter.dropIpv4(cluster.node(1), cluster.node(2))) {
                        cluster.await(TUNNEL, stream, from, to);
                        assertThat(filter.dropped()).isPositive();
                    }
                    slowestReturn =
                            Math.max(slowestReturn, cluster.await(DIRECT).toMillis() / 1e3);
                }
                stream.awaitProgress(cluster::describe);
            }

            double outage = PingReport.interrupt(ping, Lab.COMMAND_LIMIT).longestGapSeconds();
            record("longest outage when the switch drops pod addresses", outage, 2);
            record("longest time until it resumes", slowestReturn, 30);
        }
    }

    private static void record(String what, double seconds, double goal) {
        Figures.record(Subject.CHANGES, "direct routing: " + what, seconds, "s", Goal.atMost(goal));
    }
}
