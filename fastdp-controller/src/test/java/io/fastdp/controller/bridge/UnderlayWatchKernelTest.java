package io.fastdp.controller.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes of a real kernel's network are reported. */
class UnderlayWatchKernelTest {
    private static final BridgePlan PLAN =
            new BridgePlan(BridgeType.BRIDGE, "weave", "datapath", TestNode.BRIDGE_MAC, 1376, 6784);

    private final BlockingQueue<String> changes = new LinkedBlockingQueue<>();
    private TestNode node;
    private UnderlayWatch watch;

    @BeforeEach
    void start() throws IOException {
        node = new TestNode();
        run("ip link set lo up; ip link add e0 up type veth peer name switch; ip link set switch up;"
                + " ip address add 192.0.2.1/24 dev e0; ip route add blackhole 198.51.100.0/24");
    }

    @AfterEach
    void stop() {
        if (watch != null) {
            watch.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ip link add e1 up type veth peer name s1; ip link set s1 up | link e1 has carrier",
                "ip address add 203.0.113.1/32 dev e0 | the route to 203.0.113.1/32 changed",
                "ip address del 192.0.2.1/24 dev e0 | the route to 192.0.2.1/32 changed",
                "ip address add 2001:db8::1/64 dev e0 noprefixroute | /128 changed",
                "ip route add default via 192.0.2.2 | the route to 0.0.0.0/0 changed",
                "ip route add 2001:db8:1::/48 dev e0 table 7 | /48 changed",
                "ip route del blackhole 198.51.100.0/24 | the route to 198.51.100.0/24 changed",
                "ip rule add from 192.0.2.1 table 7 | a routing rule changed",
                "ip -6 rule add from 2001:db8::1 table 7 | a routing rule changed"
            })
    @Tag("slow")
    void changeIsReported(String command, String report) throws Exception {
        watch();

        run(command);

        awaitReport(report);
    }

    @Test
    void carrierThatComesBackIsReportedAlsoOnAPortOfABridge() throws Exception {
        run("ip link add br0 up type bridge; ip link set e0 master br0; ip link set switch down");
        watch();

        run("ip link set switch up");

        awaitReport("link e0 has carrier");
    }

    @Test
    void neighbourThatAnswersAgainIsReported() throws Exception {
        watch();

        run("ip neighbour add 192.0.2.2 dev e0 lladdr 02:00:00:00:00:02 nud stale;"
                + " ip neighbour change 192.0.2.2 dev e0 nud failed;"
                + " ip neighbour change 192.0.2.2 dev e0 lladdr 02:00:00:00:00:02 nud reachable");

        awaitReport("neighbour 192.0.2.2 answers again");
    }

    @Test
    void containersAndRenewedAddressesAreNotReported() throws Exception {
        run("ip link add docker0 up type bridge; ip link set switch master docker0");
        long container = node.container();
        watch();

        node.namespace.call(() -> node.attacher().attach(TestNode.request(container, "10.32.0.2/12")));
        run("ip address add 10.32.0.1/12 dev weave;"
                + " ip link add veth1234 up master docker0 type veth peer name eth7 netns " + container + ";"
                + " nsenter -n -t " + container + " ip link set eth7 up;"
                + " ip address change 192.0.2.1/24 dev e0 valid_lft 600 preferred_lft 600;"
                + " ip link set veth1234 alias running; ip rule add table 7");

        // The carrier of the devices that were made before the watch may be reported late.
        assertThat(awaitReport("a routing rule changed"))
                .filteredOn(report -> !report.matches("link (e0|switch|docker0) has carrier"))
                .isEmpty();
    }

    private void watch() throws IOException {
        watch = UnderlayWatch.start(node.kernel(), PLAN, changes::add);
    }

    /** Returns the reports that came before. */
    private List<String> awaitReport(String ending) throws InterruptedException {
        List<String> before = new ArrayList<>();
        while (true) {
            String report = changes.poll(30, TimeUnit.SECONDS);
            assertThat(report).as("'%s' after %s", ending, before).isNotNull();
            if (report.endsWith(ending)) {
                return before;
            }
            before.add(report);
        }
    }

    private void run(String commands) throws IOException {
        int status = node.namespace.call(() -> new ProcessBuilder("sh", "-ec", commands)
                .redirectErrorStream(true)
                .start()
                .waitFor());
        assertThat(status).as(commands).isZero();
    }
}
