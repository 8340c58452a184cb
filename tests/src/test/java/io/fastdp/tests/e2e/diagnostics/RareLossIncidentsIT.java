package io.fastdp.tests.e2e.diagnostics;

import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertOnlyCause;
import static io.fastdp.tests.lab.traffic.SteadyTraffic.SOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.SteadyTraffic;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The rarer causes and blind spots of {@code fastdp drops}. See {@link LossIncidentsIT}. */
@AnyConfiguration
@Thorough
class RareLossIncidentsIT extends IncidentFixture {
    @Override
    IncidentStage newStage() throws IOException {
        return new IncidentStage("IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
    }

    @Test
    void tooManyConnectionsAreHalfOpen() {
        scene.shell(
                "server sysctl -qw net.ipv4.tcp_syncookies=0; server ip neigh replace $CLIENT dev eth0 lladdr $(server ip -br link show eth0 | awk '{print $3}')");
        scene.traffic.connect(SteadyTraffic.STUCK);

        assertOnlyCause(scene.drops(), "shop/server\\d+ has too many half-open connections");
    }

    @Test
    void fragmentsFindNoRoom() throws IOException {
        scene.shell("server sysctl -qw net.ipv4.ipfrag_low_thresh=0 net.ipv4.ipfrag_high_thresh=0");
        scene.traffic.send(SOUND, 4000);

        assertOnlyCause(scene.drops(), "shop/server\\d+ cannot reassemble");
    }

    @Test
    void isolatedPodGetsInvalidSegments() {
        stage.first.allow(scene.server.toString(), "unused");
        awaitBlocked();
        scene.chain("client", "ip", "postrouting priority 0; tcp dport 5001 @th,104,8 set 3");
        scene.traffic.connect(SOUND);

        assertOnlyCause(scene.drops(), "drop packets that are invalid or belong to no tracked connection");
    }

    @Test
    void ruleForAServiceAddressIsFoundWithoutTheOtherEnd() throws IOException {
        scene.chain("client", "ip", "output priority 0; ip daddr 10.96.0.10 drop");
        scene.traffic.send(new InetSocketAddress("10.96.0.10", 53), 100);

        assertThat(scene.drops().output()).contains("not seen: rules that match a Service's address");
        assertOnlyCause(
                stage.first.node().fastdp("drops", scene.client.toString(), "--time=2s"),
                "rule of shop/client.*ip daddr 10.96.0.10 drop");
    }

    @Test
    void firewallThatAppearsDuringTheWatchIsABlindSpot() throws IOException {
        scene.traffic.send(SOUND, 100);
        try (RunningCommand drops = scene.startDrops()) {
            scene.chain("client", "ip", "output priority 0; udp dport 5001 drop");
            drops.terminate();

            assertThat(drops.await(Lab.COMMAND_LIMIT).output())
                    .startsWith("No drop was seen, but a part of the path could not be watched")
                    .contains("which has just been set up");
        }
    }

    @Test
    void causesAreNamedOverIpv6() throws IOException {
        String server = scene.server.withDerivedIpv6(Lab.IPV6_RANGE).address();
        Function<String, CommandResult> drops =
                port -> stage.first.node().fastdp("drops", scene.client.toString(), server, "udp", port, "--time=2s");
        scene.chain("node02", "bridge", "forward priority 0; ether type ip6 udp dport 5001 drop");
        scene.traffic.send(new InetSocketAddress(server, SOUND), 100);
        scene.traffic.send(new InetSocketAddress(server, SteadyTraffic.STUCK), 100);

        assertOnlyCause(drops.apply("5001"), "shop/client\\d+ to .*rule of node02.*udp dport 5001 drop");
        assertOnlyCause(drops.apply("5002"), "shop/server\\d+ does not read .* UDP port 5002 is full");
    }

    @Test
    void failedLookupNamesTheNodeThatHangs() {
        long agent = stage.second.agent().pid();
        scene.fault("kill -STOP " + agent, "kill -CONT " + agent);

        CommandResult drops = stage.first.node().fastdp("drops", scene.client.toString(), "database");

        assertThat(drops.errors()).contains("node02 did not respond in time");
    }
}
