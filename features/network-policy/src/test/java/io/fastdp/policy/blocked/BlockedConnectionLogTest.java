package io.fastdp.policy.blocked;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.model.PolicyType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BlockedConnectionLogTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();
    private static final String FIRST =
            "TCP connection from 10.32.0.4:40000 to 10.32.0.3:5432 blocked by Weave NPC: because";

    private final List<String> lines = new ArrayList<>();
    private final BlockedConnectionLog connections = new BlockedConnectionLog(lines::add);
    private long now = 7;

    private void drop(int protocol, int sourcePort, int port) {
        connections.add(
                new DroppedPacket(
                        Optional.of(PolicyType.INGRESS),
                        LinkIndex.NONE,
                        Cidr.parseAddress("10.32.0.4"),
                        Cidr.parseAddress("10.32.0.3"),
                        protocol,
                        sourcePort,
                        port,
                        false),
                now,
                packet -> new DropExplainer.Explanation(() -> "because", Optional.empty()));
    }

    private void pass(long time) {
        now += time;
        connections.logSummaries(now);
    }

    @Test
    void attemptsOfAPairAreLoggedOnceAndThenSummarisedEachMinute() {
        drop(IpProtocols.TCP, 40_000, 5432);
        for (int port = 40_001; port <= 40_012; port++) {
            drop(IpProtocols.TCP, port, 5432);
        }
        pass(MINUTE - 1);
        assertThat(lines).containsExactly(FIRST);

        pass(1);
        pass(MINUTE);
        pass(MINUTE);

        assertThat(lines).containsExactly(FIRST, FIRST + ", and 12 more in the last minute");
        assertThat(connections.total()).containsExactly(java.util.Map.entry(new BlockedPort("TCP", 5432), 13L));
        drop(IpProtocols.TCP, 40_000, 5432);
        assertThat(lines).as("after a silence").hasSize(3).endsWith(FIRST);
    }

    @Test
    void repeatedPacketsOfTcpAreNoFurtherAttempts() {
        drop(IpProtocols.TCP, 40_000, 5432);
        drop(IpProtocols.TCP, 40_000, 5432);
        pass(MINUTE);
        drop(IpProtocols.TCP, 40_000, 5432);
        pass(MINUTE);

        assertThat(lines).containsExactly(FIRST);
        assertThat(connections.total()).containsValue(1L);
    }

    @Test
    void eachDatagramIsAnAttempt() {
        drop(IpProtocols.UDP, 40_000, 53);
        drop(IpProtocols.UDP, 40_000, 53);
        pass(MINUTE);

        assertThat(lines).hasSize(2).last().asString().endsWith("and 1 more in the last minute");
    }

    @Test
    void scanOfPortsIsSummedUp() {
        for (int port = 1; port <= 1000; port++) {
            drop(IpProtocols.TCP, 40_000, port);
        }
        pass(MINUTE);

        assertThat(lines)
                .hasSize(BlockedConnectionLog.MAX_PAIRS + 1)
                .last()
                .isEqualTo("900 connections between other endpoints blocked by Weave NPC in the last minute");
        assertThat(connections.total())
                .hasSize(BlockedConnectionLog.MAX_PORTS + 1)
                .containsEntry(new BlockedPort("TCP", 0), 800L);
    }
}
