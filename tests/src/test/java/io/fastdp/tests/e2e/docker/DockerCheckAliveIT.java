package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Addresses that were requested with {@code check-alive=true} follow their containers. Waits for the grace period. */
@AnyConfiguration
@Thorough
@Needs(Need.DOCKER)
class DockerCheckAliveIT {
    @Test
    void onlyTrackedContainersThatStayStoppedLoseTheirAddresses() throws IOException {
        try (Lab lab = Lab.open()) {
            DockerNode host = new DockerNode(lab.node(1), List.of(lab.node(1)));
            host.agent().awaitReady();
            String untracked = start(host, "untracked", false);
            String restarted = start(host, "restarted", true);
            String missed = start(host, "missed", true);
            String removed = start(host, "removed", true);
            String stopped = start(host, "stopped", true);
            host.shell("fastdp attach stopped").orFail();
            host.run("attached", "");
            String attached =
                    host.shell("fastdp attach attached").orFail().output().strip();

            host.killAgent();
            host.docker("stop missed");
            host.docker("rm -f removed");
            host.startAgent();
            Await.until(
                    "the event stream",
                    Lab.COMMAND_LIMIT,
                    host::logs,
                    () -> host.agent().log().contains("Watching Docker events"));
            host.docker("restart restarted");
            host.docker("stop untracked attached");
            host.docker("stop stopped");

            Await.until(
                    "the release",
                    Lab.COMMAND_LIMIT.plusSeconds(35),
                    host::logs,
                    () -> Stream.of(missed, removed, stopped)
                            .noneMatch(host.agent().addresses()::contains));
            assertThat(host.agent().addresses()).contains(untracked, restarted, attached + "/");
        }
    }

    /** Starts a container, allocates an address for it, and returns its id. */
    private static String start(DockerNode host, String name, boolean checkAlive) {
        host.run(name, "");
        String id = host.docker("inspect -f {{.Id}} " + name);
        host.agent().request("POST", "/ip/" + id + "?check-alive=" + checkAlive).orFail();
        assertThat(host.agent().addresses()).contains(id);
        return id;
    }
}
