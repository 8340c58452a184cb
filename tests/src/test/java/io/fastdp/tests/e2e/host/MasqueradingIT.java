package io.fastdp.tests.e2e.host;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The exceptions from masquerading, with iptables and with nftables. */
@AnyConfiguration
@Thorough
class MasqueradingIT {
    @AutoClose
    private final Lab lab = Lab.open();

    @ParameterizedTest
    @ValueSource(strings = {"legacy", "nftables"})
    void bridgedPacketsCrossTheEdgeOfAnExposedSubnetUnchanged(String backend) {
        Node node = gateway(1);
        Agent agent = node.launch(
                List.of(), "--host-rules=" + backend, "--ipalloc-init=consensus=1", "--isolate-subnets=false");
        agent.awaitReady();
        node.fastdp("expose", "10.32.1.1/24", "10.32.2.1/24").orFail();
        TestPod inside = node.pod("inside", "10.32.1.2/12");
        TestPod outside = node.pod("outside", "10.32.0.3/12");
        TestPod routed = node.pod("routed", "10.32.2.2/24");
        routed.run("ip", "route", "add", "default", "via", "10.32.2.1").orFail();

        awaitSource(routed, "inside", inside.address(), "10.32.1.1");
        awaitSource(inside, "outside", outside.address(), inside.address());
        awaitSource(outside, "inside", inside.address(), outside.address());
    }

    /** The server sends the fixed range to node 1, wherever the pod is. */
    @ParameterizedTest
    @ValueSource(strings = {"legacy", "nftables"})
    void serverOutsideSeesFixedAddressesAndRepliesThroughAnyNode(String backend) {
        List<Node> nodes = List.of(gateway(1), gateway(2));
        Node server = lab.node(3);
        server.run("ip", "route", "add", "10.47.0.0/24", "via", nodes.get(0).address())
                .orFail();
        List<Agent> agents = nodes.stream()
                .map(node -> node.launch(
                        nodes,
                        "--host-rules=" + backend,
                        "--no-masq-local",
                        "--fixed-range=10.47.0.0/24",
                        "--no-masq-fixed"))
                .toList();
        agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
        TestPod near = routedPod(nodes.get(0), "near", "10.47.0.1/12");
        TestPod far = routedPod(nodes.get(1), "far", "10.47.0.2/12");

        awaitSource(near, server.name(), server.address(), near.address());
        awaitSource(far, server.name(), server.address(), far.address());
        awaitSource(TestPod.existing(lab, server.name(), ""), "far", far.address(), server.address());
        awaitSource(
                far, nodes.get(0).name(), nodes.get(0).address(), nodes.get(1).address());
        awaitSource(
                routedPod(nodes.get(1), "plain", "10.46.0.1/12"),
                server.name(),
                server.address(),
                nodes.get(1).address());

        nodes.forEach(node -> node.run("nft", "delete table ip fastdp-fixed").orFail());
        awaitSource(far, server.name(), server.address(), far.address());
        agents.forEach(Agent::stop);
        awaitSource(far, server.name(), server.address(), far.address());
        nodes.get(1).launch(nodes, "--host-rules=" + backend).awaitReady();
        awaitSource(far, server.name(), server.address(), nodes.get(1).address());
    }

    /** The node has a strict reverse path filter, and drops invalid packets as kube-proxy does. */
    private Node gateway(int number) {
        Node node = lab.node(number);
        node.run(
                        "sysctl",
                        "-qw",
                        "net.ipv4.ip_forward=1",
                        "net.bridge.bridge-nf-call-iptables=1",
                        "net.ipv4.conf.all.rp_filter=1")
                .orFail();
        node.run(
                        "nft",
                        "table ip proxy { chain forward { type filter hook forward priority -5; ct state invalid drop; }; }")
                .orFail();
        return node;
    }

    private static TestPod routedPod(Node node, String name, String cidr) {
        TestPod pod = node.pod(name, cidr);
        pod.run(
                        "ip",
                        "route",
                        "add",
                        "default",
                        "via",
                        node.fastdp("expose").orFail().output().strip())
                .orFail();
        return pod;
    }

    /** Waits until a TCP server in a namespace reports this address as the client's. */
    private void awaitSource(TestPod client, String namespace, String address, String expected) {
        RunningCommand server = TestPod.existing(lab, namespace, "")
                .start("server", "socat", "TCP4-LISTEN:8000,reuseaddr,fork", "SYSTEM:echo $SOCAT_PEERADDR");
        Supplier<CommandResult> seen =
                () -> client.run("socat", "-u", "-T2", "TCP4:" + address + ":8000,connect-timeout=2", "-");
        Await.until(
                "the source " + expected + " at " + address,
                Lab.COMMAND_LIMIT,
                () -> seen.get().toString(),
                () -> seen.get().output().strip().equals(expected));
        server.terminate();
        server.await(Lab.COMMAND_LIMIT);
    }
}
