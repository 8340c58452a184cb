package io.fastdp.tests.e2e.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bridge addresses from a former range or cluster are removed or replaced. */
@RunsIn(Configuration.VXLAN)
class StaleBridgeAddressIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @ParameterizedTest
    @ValueSource(strings = {"10.50.0.0/16", "10.32.0.0/12"})
    void addressesOfAFormerRangeGoOnceNoPodUsesThem(String range) {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent =
                    node.launch(List.of(), "--no-fastdp", "--ipalloc-range=10.40.0.0/16", "--ipalloc-init=consensus=1");
            agent.awaitReady();
            node.fastdp("expose").orFail();
            node.fastdp("expose", "192.0.2.1/24").orFail();
            TestPod pod = node.pod("pod");
            agent.stop();

            Agent next = node.launch(
                    List.of(),
                    "--no-fastdp",
                    "--ipalloc-range=" + range,
                    "--former-range=10.40.0.0/16",
                    "--ipalloc-init=consensus=1");
            next.awaitReady();
            Await.until(
                    "word of the pod",
                    Lab.COMMAND_LIMIT,
                    next::log,
                    () -> next.log().contains("Containers have addresses of the former range 10.40.0.0/16"));
            assertThat(addresses(node)).contains("10.40.0.1/16");
            node.fastdp("prime").orFail();
            node.fastdp("detach", pod.toString()).orFail();

            Await.until(
                    "the old address to go",
                    Lab.COMMAND_LIMIT,
                    next::log,
                    () -> !addresses(node).contains("10.40."));
            assertThat(addresses(node)).contains("192.0.2.1/24");
        }
    }

    @Test
    void aBridgeAddressOfAnotherClusterIsReplacedAndPodsAreReached() throws IOException {
        try (Lab lab = Lab.open()) {
            Node first = lab.node(1);
            Node second = lab.node(2);
            Agent owner = first.launch(List.of(), "--no-fastdp", "--ipalloc-init=consensus=1", Lab.ADMIT_NODES);
            Agent alone = second.launch(List.of(), "--no-fastdp", "--ipalloc-init=consensus=1");
            for (Agent agent : List.of(owner, alone)) {
                agent.awaitReady();
            }
            String address = first.fastdp("expose").orFail().output().strip();
            assertThat(second.fastdp("expose").orFail().output().strip()).isEqualTo(address);
            alone.kill();
            try (Stream<Path> saved = Files.list(lab.directory(second.name()))) {
                for (Path file : saved.toList()) {
                    Files.delete(file);
                }
            }

            Agent joined = second.launch(List.of(first), "--no-fastdp", "--ipalloc-init=observer");

            Await.until("another address of the bridge", LIMIT, joined::log, () -> {
                CommandResult whileReady = joined.http("/status/ipam");
                boolean replaced = !addresses(second).contains(address + "/");
                assertThat(!replaced && whileReady.output().contains(address + "/12 of weave:expose clashes"))
                        .as("ready with an address that is in use at the other node: %s", whileReady)
                        .isFalse();
                return replaced && addresses(second).contains("/12");
            });
            joined.awaitEstablished("sleeve", 1);
            joined.awaitReady();
            TestPod pod = second.pod("pod");
            Await.until(
                    "answer of the pod to the other host",
                    Lab.COMMAND_LIMIT,
                    joined::log,
                    () -> first.run("ping", "-c", "1", "-W", "1", pod.address()).succeeded());
        }
    }

    private static String addresses(Node node) {
        return node.run("ip", "-o", "-4", "address", "show", "dev", "weave").output();
    }
}
