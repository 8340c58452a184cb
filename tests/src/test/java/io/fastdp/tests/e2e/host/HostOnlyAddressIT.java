package io.fastdp.tests.e2e.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import org.junit.jupiter.api.Test;

/** After {@code expose --host-only}, the host reaches a subnet, but routes nobody else into it. */
@Thorough
@AnyConfiguration
class HostOnlyAddressIT {
    private static final String ADDRESS = "10.32.2.254/24";

    @Test
    void gatewayOfTheWholeRangeDoesNotOpenTheSubnet() {
        try (Cluster cluster = Cluster.start(2, "--host-rules=auto", "--isolate-subnets=false")) {
            Node host = cluster.node(1);
            Node outsider = cluster.lab().node(3);
            TestPod inside = host.pod("db", "10.32.2.1/24");
            TestPod other = host.pod("web", "10.32.9.1/12");
            host.enableForwarding();
            inside.run("ip", "route", "add", "default", "via", "10.32.2.254").orFail();
            outsider.run("ip", "route", "add", "10.32.0.0/12", "via", host.address())
                    .orFail();

            host.fastdp("expose").orFail();
            host.fastdp("expose", "--host-only", ADDRESS).orFail();

            host.run("ping", "-c1", "-w30", inside.address()).orFail();
            outsider.run("ping", "-c1", "-w30", other.address()).orFail();
            assertThat(outsider.run("ping", "-c1", "-w1", inside.address()).succeeded())
                    .isFalse();
        }
    }

    @Test
    void hostRoutesOnlyAfterAPlainExpose() {
        try (Cluster cluster = Cluster.start(2, "--isolate-subnets=false")) {
            Node host = cluster.node(1);
            Node outsider = cluster.lab().node(3);
            TestPod remote = cluster.node(2).pod("db", "10.32.2.1/24");
            host.enableForwarding();
            remote.run("ip", "route", "add", "default", "via", "10.32.2.254").orFail();
            outsider.run("ip", "route", "add", "10.32.2.0/24", "via", host.address())
                    .orFail();

            host.fastdp("expose", "--host-only", ADDRESS).orFail();
            host.run("ping", "-c1", "-w30", remote.address()).orFail();
            assertThat(outsider.run("ping", "-c1", "-w1", remote.address()).succeeded())
                    .isFalse();

            cluster.agent(1).stop();
            host.run("nft", "flush ruleset").orFail();
            cluster.relaunch(1).awaitEstablished("fastdp", 1);
            host.pod("local", "10.32.2.2/24").awaitPing(remote, cluster::logs);
            assertThat(outsider.run("ping", "-c1", "-w1", remote.address()).succeeded())
                    .isFalse();

            host.fastdp("expose", ADDRESS).orFail();
            outsider.run("ping", "-c1", "-w30", remote.address()).orFail();
        }
    }
}
