package io.fastdp.tests.e2e.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.nat.tunnel.Obstacle;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.nat.NatCluster;
import io.fastdp.tests.lab.nat.Sites;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Follows each piece of advice that the doctor gives about NAT, and sees the tunnel come up. */
@Thorough
class NatAdviceIT {
    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(6);

    @AutoClose
    private final NatCluster cluster = new NatCluster();

    private final Sites sites = cluster.sites();

    @Test
    void flagsPortAndFirewallOfAPublicNode() {
        sites.publicNode(1, false);
        sites.home(2, Sites.Router.STRICT);
        filter(1, "port", "udp dport 6785 drop");
        filter(1, "inside", "iifname vethwe-wg drop");
        cluster.launch(1, NatCluster.PASSWORD);
        cluster.launch(2, NatCluster.PASSWORD);
        awaitAdvice(2, "start the agents with --nat-traversal");
        cluster.agent(2).stop();
        cluster.launch(2, NatCluster.PASSWORD, NatCluster.FLAG + "=false");
        cluster.awaitLine(2, 1, "sleeve .* reason=NAT ");
        assertThat(cluster.doctor(2).output()).doesNotContain(NatCluster.FLAG);
        cluster.agent(2).stop();
        launch(2);
        awaitAdvice(2, Obstacle.NO_ANSWER.advice());
        cluster.agent(1).stop();
        cluster.launch(1, NatCluster.FLAG, NatCluster.PASSWORD, "--tunnel-range=247.68.0.0/20");
        awaitAdvice(2, Obstacle.OTHER_SETTINGS.advice());
        cluster.agent(1).stop();
        launch(1);
        awaitAdvice(2, Obstacle.PORT_BLOCKED.advice());
        removeFilter(1, "port");
        awaitAdvice(2, Obstacle.BLOCKED_INSIDE.advice());
        removeFilter(1, "inside");
        awaitTunnel(1, 2);
    }

    @Test
    void introducerAndPortAtASymmetricRouter() {
        sites.publicNode(1, false);
        sites.home(2, Sites.Router.SYMMETRIC);
        sites.home(3, Sites.Router.STRICT);
        cluster.launch(1, NatCluster.PASSWORD);
        launch(2, 3);
        awaitAdvice(2, Obstacle.NO_INTRODUCER.advice());
        cluster.agent(1).stop();
        launch(1);
        awaitAdvice(2, Obstacle.SYMMETRIC_NAT.text());
        sites.forward(2, "6785");
        awaitTunnel(2, 3);
    }

    @Test
    void portAtTheSiteWithoutAReachableNode() {
        sites.home(1, Sites.Router.STRICT);
        sites.forward(1, "6783-6785");
        sites.housemate(2, 1);
        sites.home(3, Sites.Router.STRICT);
        launch(1, 3);
        cluster.launch(2, NatCluster.FLAG, NatCluster.PASSWORD, "192.168.1.10");
        awaitAdvice(2, Obstacle.INTRODUCER_ON_LAN.advice());
        sites.forward(3, "6785");
        awaitTunnel(2, 3);
    }

    /** Firewalls that admit replies are no obstacle, so only the stricter one has to go. */
    @Test
    void firewallsOnOneLan() {
        sites.publicNode(1, false);
        sites.home(2, Sites.Router.STRICT);
        sites.housemate(3, 2);
        filter(2, "replies", "iifname wan ct state new drop");
        filter(3, "replies", "iifname wan ct state new drop");
        filter(3, "lan", "ip saddr 192.168.1.10 drop");
        launch(1, 2, 3);
        awaitAdvice(2, Obstacle.LAN_BLOCKED.advice());
        removeFilter(3, "lan");
        awaitTunnel(2, 3);
        assertThat(cluster.line(2, 3)).contains("wireguard=192.168.1.11");
    }

    private void launch(int... numbers) {
        IntStream.of(numbers).forEach(number -> cluster.launch(number, NatCluster.FLAG, NatCluster.PASSWORD));
    }

    private void filter(int number, String name, String rule) {
        cluster.node(number)
                .run(
                        "nft",
                        "table ip " + name + "_filter { chain input { type filter hook input priority 0; " + rule
                                + "; }; }")
                .orFail();
    }

    private void removeFilter(int number, String name) {
        cluster.node(number).run("nft", "delete table ip " + name + "_filter").orFail();
    }

    private void awaitAdvice(int number, String text) {
        Await.until(
                "the advice '" + text + "'",
                LONGEST_BACKOFF,
                cluster::describe,
                () -> cluster.doctor(number).output().contains(text));
    }

    private void awaitTunnel(int one, int other) {
        Await.until(
                "the next attempt",
                LONGEST_BACKOFF,
                cluster::describe,
                () -> cluster.line(one, other).contains("wireguard="));
        cluster.awaitTunnel(one, other);
    }
}
