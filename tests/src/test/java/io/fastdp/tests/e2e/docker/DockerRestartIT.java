package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Containers come back after a reboot, whether Docker or the agent starts first. Takes a minute. */
@AnyConfiguration
@Needs(Need.DOCKER)
public class DockerRestartIT {
    private static final String FIXED = "10.32.9.9";

    @Test
    void containersComeBackInEveryOrder() throws IOException {
        try (Lab lab = Lab.open()) {
            DockerNode host = new DockerNode(lab.node(1), List.of(lab.node(1)));
            host.agent().awaitReady();
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/12 lab");
            host.run("fixed", "--network lab --restart always --ip " + FIXED);
            host.run("free", "--network lab --restart unless-stopped");
            host.run("asks", "--restart always -e WEAVE_CIDR=net:default");
            host.docker("run -d --stop-timeout 0 --restart always --name side --network container:free box sleep 3600");
            host.run("once", "--network lab");
            awaitAll(host);

            host.killAgent();
            host.docker("stop once");
            assertThat(host.shell("docker start once").errors()).contains("fastdp is not ready: its agent is down");
            host.startAgent();
            awaitAll(host);

            host.stopDocker();
            host.startDocker();
            awaitAll(host);

            host.killAgent();
            host.stopDocker();
            host.startDocker();
            host.awaitDocker();
            host.startAgent();
            awaitAll(host);

            for (boolean dockerFirst : new boolean[] {true, false}) {
                reboot(host, dockerFirst);
                awaitAll(host);
            }

            assertThat(host.docker("ps --format {{.Names}}").lines())
                    .containsExactlyInAnyOrder("fixed", "free", "asks", "side");
            Await.until(
                    "three addresses",
                    Lab.COMMAND_LIMIT,
                    () -> host.agent().addresses() + host.logs(),
                    () -> host.shell("fastdp ip list").output().lines().count() == 3);
            assertThat(host.node().links())
                    .filteredOn(link -> link.startsWith("vethwep"))
                    .hasSize(3);
        }
    }

    /** Returns how long Docker took until it answered. */
    public static Duration reboot(DockerNode host, boolean dockerFirst) {
        host.cutPower();
        host.boot();
        if (!dockerFirst) {
            host.startAgent();
            host.agent().awaitReady();
        }
        host.startDocker();
        Duration waited = host.awaitDocker();
        if (dockerFirst) {
            host.startAgent();
        }
        return waited;
    }

    private static void awaitAll(DockerNode host) {
        for (String name : List.of("fixed", "asks")) {
            host.await("timeout 3 docker exec free wget -qO- http://" + name + ".weave.local", "hello");
        }
        host.await("timeout 3 docker exec side wget -qO- http://fixed.weave.local", "hello");
        host.awaitName("fixed", FIXED);
        host.awaitName("free", host.address("free"));
        host.awaitName("asks", host.address("asks"));
    }
}
