package io.fastdp.tests.e2e.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node starts from a copy of its disk that is older than a transfer of its addresses. */
@AnyConfiguration
class RestoredDiskIT {
    @Test
    void addressesThatWereGivenAwayAreNotAssignedAgain() {
        try (Cluster cluster = Cluster.start(2, "--ipalloc-range=10.32.0.0/28")) {
            Path disk = cluster.lab().directory(cluster.node(1).name());
            Path copy = cluster.lab().directory("copy");
            cluster.agent(1).allocate("first");
            Lab.shell("cp %s/*ipam.journal* %s".formatted(disk, copy)).orFail();
            List<String> taken = IntStream.range(0, 12)
                    .mapToObj(each -> cluster.agent(2).allocate("other" + each))
                    .toList();
            cluster.agent(1).kill();
            Lab.shell("cp %s/* %s".formatted(copy, disk)).orFail();
            // The first node cannot have heard of the transfer when it gets the request.
            cluster.agent(2).pause();
            Agent restored = cluster.relaunch(1);
            restored.awaitReady();

            try (RunningCommand request =
                    cluster.node(1).start("request", "curl", "-sf", "-X", "POST", "http://127.0.0.1:6784/ip/new")) {
                Await.until(
                        "a waiting request",
                        Lab.COMMAND_LIMIT,
                        restored::log,
                        () -> !request.isAlive()
                                || restored.http("/status").output().contains("waiting for IP"));
                cluster.agent(2).resume();

                assertThat(request.await(Lab.COMMAND_LIMIT).orFail().output().replace("/28", ""))
                        .startsWith("10.32.0.")
                        .isNotIn(taken);
            }
        }
    }

    @Test
    void absentMemberDoesNotBlockTheNode() {
        try (Cluster cluster = Cluster.start(2)) {
            cluster.agent(1).allocate("first");
            cluster.agent(2).kill();
            cluster.agent(1).kill();

            Agent alone = cluster.relaunch(1);
            alone.awaitReady();

            assertThat(alone.allocate("second")).isEqualTo("10.32.0.2");
        }
    }
}
