package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With openvswitch, {@code fastdp trace} predicts what the flows do, and {@code fastdp capture} sees the packets. */
@SharedPair
class TraceDatapathIT {
    private static final int FIRST_SEED = 5;
    /** One of each version of IP. */
    private static final int FEW = 2;

    private static final int ALL = 20;

    @Test
    void packetsTakeThePredictedPath(NodePair pair) throws IOException {
        Node node = pair.cluster().node(1);
        Node other = pair.cluster().node(2);
        List<TestPod> near = List.of(pair.left(), node.pod("near", "10.32.1.2/12"));
        List<TestPod> far = List.of(pair.right(), other.pod("far", "10.32.2.2/12"));
        far.forEach(pod -> pair.cluster().awaitForwardingEntry(pod, node));
        Stream.concat(near.stream(), far.stream()).forEach(TestPod::addIpv6);

        assertThat(new RandomTraceScenarios(node, other, near, far, List.of(), random -> {})
                        .disagreements(FIRST_SEED, Environment.thorough() ? ALL : FEW))
                .isEmpty();
    }

    @Test
    void nodeOfTheDestinationIsNamed(NodePair pair) {
        Node node = pair.cluster().node(1);

        assertThat(node.fastdp("trace", "left", pair.right().address()).orFail().output())
                .contains("VXLAN to node02");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void captureHasAPacketAtEachDeviceThatItPasses(boolean ipv6, NodePair pair) throws IOException {
        if (ipv6) {
            pair.left().addIpv6();
            pair.right().addIpv6();
        }
        String destination = ipv6 ? pair.right().ipv6() : pair.right().address();
        Node node = pair.cluster().node(1);
        Path file = node.lab().directory("captured").resolve("ipv" + (ipv6 ? 6 : 4) + ".pcapng");
        // One round of the neighbour probes between the two pods alone makes 24 packets.
        CompletableFuture<CommandResult> capture = CompletableFuture.supplyAsync(
                () -> node.fastdp("capture", "left", destination, "-w", file.toString(), "--packets", "96"));

        Await.until("96 packets", Lab.COMMAND_LIMIT, () -> "fewer", () -> {
            pair.left().run("ping", "-n", "-c1", "-W1", destination);
            return capture.isDone();
        });

        assertThat(capture.join().orFail().errors()).contains("96 packets in " + file);
        assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                .contains("left ethwe", "node01 vethwepl", "node01 vethwe-bridge", "node01 vxlan-6784", "node01 eth0");
        assertThat(Lab.shell("tcpdump -n -r " + file).orFail().output().lines())
                .hasSize(96)
                .anyMatch(line -> line.contains(ipv6 ? "ICMP6, echo request" : "ICMP echo request"));
    }
}
