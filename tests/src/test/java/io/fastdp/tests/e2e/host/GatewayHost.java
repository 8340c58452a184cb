package io.fastdp.tests.e2e.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import com.google.common.hash.Hashing;
import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A dual-stack host that forwards packets, and an outside host that routes the container network through it. */
final class GatewayHost implements AutoCloseable {
    private static final String CONFIG = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"weave-net\"}";

    final Lab lab = Lab.open(Lab.Underlay.BOTH);
    final Node node = lab.node(1);
    final Node outsider = lab.node(9);
    Agent agent;

    GatewayHost() {
        route(outsider, node);
    }

    /** Has one host send the container network to another, which forwards packets. */
    static void route(Node from, Node through) {
        through.enableForwarding();
        Lab.ipIn(
                from.name(),
                "route add 10.32.0.0/12 via " + through.address(),
                "route add " + Lab.IPV6_RANGE + " via " + through.ipv6());
    }

    /** Starts an agent, in place of the one that runs. */
    void launch(Path program, String... flags) {
        if (agent != null) {
            agent.stop();
        }
        String[] usual = {
            "--ipalloc-init=consensus=1",
            "--ipalloc-range6=" + Lab.IPV6_RANGE,
            "--isolate-subnets=false",
            "--host-rules=auto",
            "--cni-socket=" + socket()
        };
        agent = Agent.launch(program, node, List.of(), ObjectArrays.concat(usual, flags, String.class));
        agent.awaitReady();
    }

    private Path socket() {
        return lab.directory(node.name()).resolve("cni.sock");
    }

    /** Attaches a container through CNI, which gives the host an address as its gateway. */
    TestPod cniPod(String name, String address) throws IOException {
        lab.addNamespace(name);
        Map<String, String> call = Map.of(
                "CNI_COMMAND",
                "ADD",
                "CNI_CONTAINERID",
                Hashing.sha256().hashString(name, StandardCharsets.UTF_8).toString(),
                "CNI_IFNAME",
                "eth0",
                "CNI_NETNS",
                "/run/netns/" + name,
                "CNI_ARGS",
                "IP=" + address);
        Plugin.Answer answer = new Plugin(List.of(), call).ask(socket(), CONFIG);
        assertThat(answer.status()).as(answer + agent.log()).isZero();
        return TestPod.existing(lab, name, address + "/12");
    }

    /** Returns a pod by its IPv4 address and by its IPv6 address. */
    static List<TestPod> bothVersions(TestPod pod) {
        return List.of(pod, pod.withDerivedIpv6(Lab.IPV6_RANGE));
    }

    static boolean reaches(Node from, TestPod pod) {
        return from.run("ping", "-n", "-c1", "-W1", pod.address()).succeeded();
    }

    void awaitAdmitted(TestPod pod) {
        Await.until("a reply from " + pod.address(), Lab.COMMAND_LIMIT, agent::log, () -> reaches(outsider, pod));
    }

    /** The pod's own connection to the outside host shows that nothing else is in the way. */
    void assertRefused(TestPod pod) {
        String address = pod.address().contains(":") ? outsider.ipv6() : outsider.address();
        pod.run("ping", "-n", "-c1", "-w30", address).orFail();
        assertThat(reaches(outsider, pod))
                .as("a reply from %s\n%s", pod.address(), agent.log())
                .isFalse();
    }

    /** Publishes a port as the plugin portmap does, and connects to it from the outside host. */
    void assertPublishedPortWorks(TestPod pod, String iptables) {
        pod.serveIperf();
        node.run(
                        "sh",
                        "-c",
                        iptables + " -t nat -A PREROUTING -i eth0 -p tcp --dport 8080 -j DNAT --to-destination "
                                + pod.address() + ":5201")
                .orFail();
        Await.until(
                "the published port",
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> outsider.run(
                                "iperf3", "-c", node.address(), "-p", "8080", "-n", "1K", "--connect-timeout", "2000")
                        .succeeded());
    }

    @Override
    public void close() {
        lab.close();
    }
}
