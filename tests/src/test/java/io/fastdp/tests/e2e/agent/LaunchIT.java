package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Start and shutdown of an agent as scripts see them: exit statuses, one-line errors, and which devices remain. */
@AnyConfiguration
class LaunchIT {

    private Lab lab;
    private Node node;
    private List<String> untouched;

    @BeforeEach
    void open() {
        lab = Lab.open();
        node = lab.node(1);
        untouched = traces();
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void badFlagIsRefusedWith125() {
        CommandResult outcome = node.program("launch", "--no-such-flag");

        assertThat(outcome.status()).isEqualTo(125);
        assertThat(outcome.errors()).contains("no-such-flag");
        assertNothingLeft();
    }

    @Test
    void missingRootIsNamedInOneLine() {
        assertRefused(launch("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
    }

    @Test
    void missingCapabilityIsNamedInOneLine() {
        assertRefused(launch("setpriv", "--bounding-set=-net_admin"));
    }

    @Test
    void portInUseIsNamed() {
        node.start("occupier", "iperf3", "-s", "-p", "6783");
        Await.until(
                "listener",
                Lab.COMMAND_LIMIT,
                () -> "",
                () -> node.run("ss", "-ltn").output().contains(":6783"));

        CommandResult outcome = launch();

        assertRefused(outcome);
        assertThat(outcome.errors() + outcome.output()).contains("6783");
    }

    @Test
    void givenHostIsTheOnlyAddressThatItListensOn() {
        node.launch(List.of(node), "--host=" + node.address()).awaitReady();

        List<String> listeners = node.run("sh", "-c", "ss -H -lntu | awk '$5 ~ /:6783$/ { print $1, $5 }'")
                .output()
                .lines()
                // As Java binds IPv4 addresses.
                .map(line -> line.replace("[::ffff:", "").replace("]", ""))
                .toList();

        assertThat(listeners)
                .containsExactlyInAnyOrder("tcp " + node.address() + ":6783", "udp " + node.address() + ":6783");
    }

    @Smoke
    @Test
    void sigtermEndsItWithStatus0AndItsDevicesForwardOn() {
        Agent agent = node.launch(List.of(node));
        agent.awaitReady();
        TestPod one = node.pod("one", "10.32.1.1/12");
        TestPod two = node.pod("two", "10.32.1.2/12");

        CommandResult outcome = agent.stop();

        assertThat(outcome.status()).as(outcome.toString()).isZero();
        assertThat(node.links())
                .contains("weave", "vethwe-bridge", Environment.usesOpenvswitch() ? "vethwe-pcap" : "vethwe-tunnels");
        one.awaitPing(two, agent::log);
    }

    @Test
    void resetRemovesAllThatItMade() {
        Agent agent = node.launch(List.of(node));
        agent.awaitReady();
        TestPod pod = node.pod("one", "10.32.1.1/12");
        agent.stop();

        node.program("reset").orFail();

        assertThat(node.links()).containsExactlyInAnyOrder("lo", "eth0");
        assertThat(Lab.ip("-n one -br link").output().lines().toList())
                .as("interfaces of " + pod)
                .hasSize(1);
    }

    private CommandResult launch(String... prefix) {
        List<String> command = new ArrayList<>(Arrays.asList(prefix));
        command.addAll(List.of(
                Environment.program().toString(),
                "launch",
                "--port=6783",
                "--datapath=datapath",
                "--name=00:00:00:00:00:01",
                "--nickname=node01",
                "--http-addr=127.0.0.1:6784",
                "--docker-api=",
                "--no-dns",
                "--db-prefix=" + lab.directory("state").resolve("weave"),
                "--ipalloc-range=10.32.0.0/12"));
        return node.start("refused", command.toArray(String[]::new)).await(Lab.COMMAND_LIMIT);
    }

    private void assertRefused(CommandResult outcome) {
        assertThat(outcome.status()).as(outcome.toString()).isEqualTo(1);
        List<String> faults = (outcome.errors() + outcome.output())
                .lines()
                .filter(line -> !line.matches("(INFO|DEBU|WARN): .*") && !line.isBlank())
                .toList();
        assertThat(faults).as(outcome.toString()).hasSize(1);
        assertNothingLeft();
    }

    private void assertNothingLeft() {
        assertThat(traces()).isEqualTo(untouched);
    }

    /** All that an agent could leave: devices, addresses, routes, rules of the packet filter, datapaths, state files. */
    private List<String> traces() {
        List<String> found = new ArrayList<>(node.links());
        // IPv4 only: the other kind of addresses comes to the devices by itself, in its own time.
        for (String command : List.of(
                "ip -4 -o address show",
                "ip -4 route show table all",
                "ip rule",
                "ip xfrm policy",
                "iptables-legacy-save -c | grep -v '^[#:]'",
                "ls /sys/class/net",
                "ls -A " + lab.directory("state"))) {
            found.addAll(node.run("sh", "-c", command + " 2>/dev/null")
                    .output()
                    .lines()
                    .toList());
        }
        return found;
    }
}
