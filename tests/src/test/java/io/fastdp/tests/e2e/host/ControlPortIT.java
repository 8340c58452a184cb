package io.fastdp.tests.e2e.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Another host cannot reach the control API at 127.0.0.1, although the node accepts packets for that address from the
 * link, as it does under kube-proxy. The status port has no such protection, and shows that the packets arrive.
 */
@RunsIn(Configuration.VXLAN)
class ControlPortIT {
    private static final int STATUS = 6782;
    private static final int CONTROL = 6784;
    private static final int CURL_CANNOT_CONNECT = 7;
    private static final int CURL_TIMEOUT = 28;

    @Test
    void socketOnLoopbackNeedsNoFirewall() {
        try (Lab lab = Lab.open()) {
            Node other = routeLoopback(lab);
            lab.node(1).launch(List.of(), "--no-fastdp", "--host-rules=off").awaitReady();

            assertThat(request(other, STATUS)).isZero();
            assertThat(request(other, CONTROL)).isEqualTo(CURL_CANNOT_CONNECT);
            assertThat(request(lab.node(1), CONTROL)).isZero();
        }
    }

    @Thorough
    @ParameterizedTest
    @ValueSource(strings = {"nft", "nftables"})
    void ruleExistsOnlyWhileTheSocketIsNotOnLoopback(String backend) {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = routeLoopback(lab);
            String rules = "--host-rules=" + backend;

            Agent agent = node.launch(List.of(), "--no-fastdp", rules);
            await(node, "hook forward", true);
            assertThat(ruleset(node)).doesNotContain("hook input");

            agent.stop();
            agent = node.launch(List.of(), "--no-fastdp", rules, "--http-addr=0.0.0.0:" + CONTROL);
            await(node, "dport " + CONTROL, true);
            agent.awaitReady();
            assertThat(request(other, STATUS)).isZero();
            assertThat(request(other, CONTROL)).isEqualTo(CURL_TIMEOUT);

            agent.stop();
            node.launch(List.of(), "--no-fastdp", rules).awaitReady();
            await(node, "dport " + CONTROL, false);
            assertThat(request(other, CONTROL)).isEqualTo(CURL_CANNOT_CONNECT);
        }
    }

    /** Returns a host whose packets for 127.0.0.1 go to node 1. */
    private static Node routeLoopback(Lab lab) {
        Node other = lab.node(2);
        for (Node node : List.of(lab.node(1), other)) {
            node.run("sysctl", "-qw", "net.ipv4.conf.all.route_localnet=1").orFail();
        }
        other.run("ip", "address", "flush", "dev", "lo").orFail();
        other.run("ip", "route", "add", "127.0.0.1", "via", lab.node(1).address())
                .orFail();
        return other;
    }

    /** Returns curl's exit status. */
    private static int request(Node from, int port) {
        String url = "http://127.0.0.1:" + port + "/status";
        return from.run("curl", "-s", "--noproxy", "*", "--connect-timeout", "3", url)
                .status();
    }

    private static void await(Node node, String text, boolean present) {
        Await.until(
                "a ruleset " + (present ? "with " : "without ") + text,
                Lab.COMMAND_LIMIT,
                () -> ruleset(node),
                () -> ruleset(node).contains(text) == present);
    }

    /**
     * The tables that packets from the network card pass, except those of the members' ports. The source guard's see
     * only frames from containers.
     */
    private static String ruleset(Node node) {
        return node.run("nft", "list ruleset ip; list ruleset ip6; list ruleset inet")
                .orFail()
                .output()
                .replaceAll("(?ms)^table \\w+ fastdp-ports .*?^}", "");
    }
}
