package io.fastdp.tests.e2e.cni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.Containerd;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.PingReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs containers under a real containerd, which calls the CNI plugin through libcni. */
@Thorough
@Needs(Need.POD_RUNTIME)
class ContainerdIT {
    private static final Pattern ADDRESS = Pattern.compile("inet ([0-9.]+)/12");

    /** Where that library remembers what was answered. */
    private static final Path RESULTS = Path.of("/var/lib/cni/results");

    @Test
    void containersOfTwoNodesTalkAndNothingIsLeftOfThem() throws Exception {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            List<Path> sockets = nodes.stream()
                    .map(node -> lab.directory(node.name()).resolve("cni.sock"))
                    .toList();
            List<Agent> agents = Stream.of(0, 1)
                    .map(i -> nodes.get(i).launch(nodes, "--cni-socket=" + sockets.get(i)))
                    .toList();
            agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
            List<String> links = nodes.get(0).links();
            Containerd here = Containerd.start(nodes.get(0), sockets.get(0));
            Containerd there = Containerd.start(nodes.get(1), sockets.get(1));

            RunningCommand left = here.run("left");
            RunningCommand right = there.run("right");

            String address = address(there, "right");
            assertThat(address(here, "left")).isNotEqualTo(address);
            assertThat(results()).hasSize(2);
            PingReport ping = PingReport.parse(here.exec("left", "/bin/ping", "-c", "5", "-i", "0.2", address));
            assertThat(ping.received()).as(ping.text()).isEqualTo(5);

            here.kill("left");
            there.kill("right");
            // The command has called the plugin when it ends.
            left.await(Lab.COMMAND_LIMIT);
            right.await(Lab.COMMAND_LIMIT);
            assertThat(left.errors() + right.errors()).doesNotContain("failed to remove network");
            assertThat(nodes.get(0).fastdp("ip", "list").orFail().output()).doesNotContain("left");
            assertThat(results()).isEmpty();
            Await.until(
                    "the kernel to remove the namespace",
                    Lab.COMMAND_LIMIT,
                    agents.get(0)::log,
                    () -> nodes.get(0).links().equals(links));
            assertThat(here.exec("left", "/bin/true").status()).isNotZero();
            here.stop();
            there.stop();
        }
    }

    private static String address(Containerd runtime, String id) {
        String output = runtime.exec(id, "/sbin/ip", "-4", "-o", "address", "show", "eth0")
                .orFail()
                .output();
        Matcher matcher = ADDRESS.matcher(output);
        assertThat(matcher.find()).as(output).isTrue();
        return matcher.group(1);
    }

    private static List<Path> results() throws IOException {
        if (!Files.isDirectory(RESULTS)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(RESULTS)) {
            return files.toList();
        }
    }
}
