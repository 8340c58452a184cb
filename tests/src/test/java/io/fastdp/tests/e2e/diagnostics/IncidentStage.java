package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.traffic.SteadyTraffic;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;

/** Two Kubernetes nodes with a password, on which a test causes losses between a client and a server. */
final class IncidentStage implements AutoCloseable {
    final KubernetesNode first = new KubernetesNode();
    final KubernetesNode second = new KubernetesNode(first);
    private int scenes;

    IncidentStage(String... moreVariables) throws IOException {
        // A kernel without ESP keeps its VXLAN devices only if the nodes trust their network.
        String[] variables = Environment.encrypts()
                ? new String[0]
                : new String[] {"WEAVE_PASSWORD=wfvAwt7sj", "EXTRA_ARGS=--trusted-subnets=172.17.0.0/16"};
        first.allow("unused", "unused");
        for (KubernetesNode each : List.of(first, second)) {
            each.node().enableForwarding();
            each.launch(ObjectArrays.concat(variables, moreVariables, String.class));
        }
        first.awaitEnforced();
        second.awaitEnforced();
    }

    /** Starts a new client on the first node and a new server on the second. Their names are also their label {@code app}. */
    Scene scene() throws IOException {
        first.agent().awaitEstablished("fastdp", 1);
        second.agent().awaitEstablished("fastdp", 1);
        scenes++;
        return new Scene(first.run("client" + scenes), second.run("server" + scenes));
    }

    /** One incident. Closing it ends the traffic, undoes the faults and removes the pods. */
    final class Scene implements AutoCloseable {
        final TestPod client;
        final TestPod server;
        final SteadyTraffic traffic;
        private final Deque<String> repairs = new ArrayDeque<>();

        private Scene(TestPod client, TestPod server) throws IOException {
            this.client = client;
            this.server = server;
            client.awaitPing(server, first.agent()::log);
            this.traffic = new SteadyTraffic(first.lab(), client, server);
        }

        /**
         * Runs a line of shell. The words {@code client}, {@code server}, {@code node01} and {@code node02} run a command
         * there. {@code $CLIENT} and {@code $SERVER} are addresses, and {@code $PORT} is the server's port on its bridge.
         */
        String shell(String line) {
            return Lab.shell("""
                    set -e; CLIENT=%s SERVER=%s
                    client() { ip netns exec %s "$@"; }; server() { ip netns exec %4$s "$@"; }
                    node01() { ip netns exec node01 "$@"; }; node02() { ip netns exec node02 "$@"; }
                    PORT=$(ip -n node02 -o link | sed -nE 's/^[0-9]+: (.*)@.*link-netns %4$s\\b.*/\\1/p')
                    %5$s""".formatted(client.address(), server.address(), client, server, line))
                    .orFail()
                    .output();
        }

        void fault(String line, String repair) {
            shell(line);
            repairs.push(repair);
        }

        /** Adds a base chain. A blank place stands for the switch between the nodes. */
        void chain(String place, String family, String hookAndRules) {
            fault(
                    "%s nft \"table %s theirs { chain c { type filter hook %s; }; }\""
                            .formatted(place, family, hookAndRules),
                    place + " nft delete table " + family + " theirs");
        }

        CommandResult drops(String... more) {
            return first.node()
                    .fastdp(ObjectArrays.concat(
                            new String[] {"drops", client.toString(), server.address(), "--time=2s"},
                            more,
                            String.class));
        }

        /** Starts a watch that lasts until it is interrupted. */
        RunningCommand startDrops() {
            RunningCommand drops = first.node()
                    .start(
                            "drops",
                            Environment.program().toString(),
                            "drops",
                            client.toString(),
                            server.address(),
                            "--time=1h");
            Await.until(
                    "the watch",
                    Lab.COMMAND_LIMIT,
                    drops::tail,
                    () -> drops.errors().contains("watching"));
            return drops;
        }

        CommandResult trace(String destination, String protocol, int port) {
            return first.node().fastdp("trace", client.toString(), destination, protocol, String.valueOf(port));
        }

        CommandResult doctor() {
            return first.node()
                    .fastdp(
                            "doctor",
                            "--timeout=1m",
                            "--host-root=" + first.lab().directory("host"));
        }

        @Override
        public void close() throws IOException {
            traffic.close();
            repairs.forEach(this::shell);
            first.delete(client.toString());
            second.delete(server.toString());
        }
    }

    /** Asserts that {@code fastdp drops} names this cause, and no other. */
    static void assertOnlyCause(CommandResult result, String pattern) {
        assertFirstLine(result, 1, pattern);
        assertThat(result.output().lines().filter(line -> !line.startsWith("not seen: ")))
                .allMatch(Pattern.compile(pattern).asPredicate());
    }

    static void assertFirstLine(CommandResult result, int status, String pattern) {
        System.out.println(result);
        assertThat(result.output().lines().findFirst().orElse(""))
                .as(result::toString)
                .containsPattern(pattern);
        assertThat(result.status()).as(result::toString).isEqualTo(status);
    }

    @Override
    public void close() {
        first.close();
    }
}
