package io.fastdp.tests.bench.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.LeanAddressClient;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the CPU time of changing DNS names and reservations at their limits with that among the first hundreds. */
@OnKernel(LabKernel.ANY)
class NameTableBench {
    private static final int CHANGES = 300;

    /** Long enough that the agent cannot batch the background work of several changes. */
    private static final Duration PAUSE = Duration.ofMillis(30);

    private static final Goal FLAT = Goal.atMost(2);

    private interface Measurement {
        void run(Agent agent, LeanAddressClient client, CpuCosts costs) throws IOException;
    }

    @Test
    void names() throws IOException {
        names(200_000)
                .recordRelativeTo(
                        names(2 * CHANGES),
                        Map.of("adding a name", FLAT, "removing a name", FLAT, "a DNS query", FLAT));
    }

    @Test
    void reservations() throws IOException {
        reservations(8192)
                .recordRelativeTo(
                        reservations(2 * CHANGES),
                        Map.of("adding a reservation", FLAT, "releasing a reservation", FLAT));
    }

    private static CpuCosts names(int size) throws IOException {
        int saved = size - CHANGES;
        String entry = "{\"name\":\"%s.weave.local.\",\"container\":\"%s\",\"address\":\"%s\"}";
        String file = "{\"version\":2,\"removed\":[],\"names\":"
                + list(saved, i -> entry.formatted(name(i), container(i), address(i))) + "}";
        IntFunction<String> path = i -> "/name/%s/%s?fqdn=%s.weave.local".formatted(container(i), address(i), name(i));
        return measure(size + " names", AgentFile.NAMES, file, (agent, client, costs) -> {
            warmUp(client, path.apply(saved), path.apply(saved));
            costs.measure("adding a name", CHANGES, i -> change(client, "PUT", path.apply(saved + i)));
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.connect(InetAddress.getLoopbackAddress(), 53);
                socket.setSoTimeout((int) Lab.COMMAND_LIMIT.toMillis());
                costs.measure("a DNS query", 20_000, i -> {
                    int asked = i * 7919 % size;
                    assertThat(DockerBench.ask(socket, name(asked)))
                            .endsWith(InetAddresses.forString(address(asked)).getAddress());
                });
            }
            costs.measure(
                    "GET /name?container=",
                    CHANGES,
                    i -> client.request("GET", "/name?container=" + container(i), 200));
            costs.measure(
                    "removing a name",
                    CHANGES,
                    i -> change(client, "DELETE", "/name/" + container(i * (size / CHANGES))));
        });
    }

    private static CpuCosts reservations(int size) throws IOException {
        int saved = size - CHANGES;
        String entry = "{\"address\":\"%s\",\"name\":\"%s\",\"version\":1}";
        String file = "{\"format\":1,\"reservations\":" + list(saved, i -> entry.formatted(address(i), name(i))) + "}";
        IntFunction<String> path = i -> "/reservation/" + name(i);
        return measure(size + " reservations", AgentFile.RESERVATIONS, file, (agent, client, costs) -> {
            Await.pause(Duration.ofSeconds(5)); // a new agent waits for the announcements of other nodes
            warmUp(client, path.apply(saved) + "/" + address(saved), path.apply(saved));
            costs.measure(
                    "adding a reservation",
                    CHANGES,
                    i -> change(client, "PUT", path.apply(saved + i) + "/" + address(saved + i)));
            costs.measure(
                    "releasing a reservation",
                    CHANGES,
                    i -> change(client, "DELETE", path.apply(i * (size / CHANGES))));
        });
    }

    /** Starts an agent whose state file already holds most of the entries. */
    private static CpuCosts measure(String size, AgentFile file, String content, Measurement measurement)
            throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            new StateFile(file.path(lab.directory(node.name()).resolve("weave").toString()))
                    .write(content.getBytes(UTF_8));
            Agent agent = node.launch(
                    List.of(node),
                    "--ipalloc-init=consensus=1",
                    "--fixed-range=10.40.0.0/18",
                    "--no-dns=false",
                    "--dns-listen-address=127.0.0.1:53",
                    "--resolv-conf=/dev/null");
            agent.awaitReady();
            CpuCosts costs = new CpuCosts(agent, size);
            return node.inside(() -> {
                try (var client = new LeanAddressClient(new InetSocketAddress("localhost", 6784), true)) {
                    measurement.run(agent, client, costs);
                }
                for (String page : List.of("/status", "/metrics")) {
                    costs.measure("GET " + page, 40, i -> agent.http(page).orFail());
                }
                return costs;
            });
        }
    }

    /** Keeps the JIT compiler's work out of the figures. It would make the small table look more expensive. */
    private static void warmUp(LeanAddressClient client, String added, String removed) throws IOException {
        for (int i = 0; i < 600; i++) {
            client.request("PUT", added, 204);
            client.request("DELETE", removed, 204);
        }
    }

    private static void change(LeanAddressClient client, String method, String path) throws IOException {
        client.request(method, path, 204);
        Await.pause(PAUSE);
    }

    private static String list(int size, IntFunction<String> element) {
        return IntStream.range(0, size).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
    }

    private static String name(int number) {
        return "web-" + Integer.toHexString(number * 0x9e3779b1);
    }

    private static String container(int number) {
        return "c" + Long.toHexString(number * 0x9e3779b97f4a7c15L);
    }

    private static String address(int number) {
        return InetAddresses.fromInteger(0x0a280001 + number).getHostAddress();
    }
}
