package io.fastdp.tests.e2e.cni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.cni.Plugin.Answer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.SocatListener;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls the CNI plugin of a secondary network as Multus does, for pods that have an {@code eth0} of another network. */
@AnyConfiguration
@Thorough
class SecondaryInterfaceIT {
    private static final String MAC = "c2:b0:57:49:47:f1";
    private static final String NO_ADDRESS = ",'ipam':{'type':'none'}";

    private final Lab lab = Lab.open();
    private final List<Node> nodes = List.of(lab.node(1), lab.node(2));
    private List<Agent> agents;
    private List<Plugin> plugins;

    @BeforeEach
    void startAgents() throws IOException {
        agents = nodes.stream()
                .map(node -> CniPluginIT.launch(node, nodes, "--secondary", "--ipalloc-range6=fd00:32::/64"))
                .toList();
        plugins = List.of(CniPluginIT.installSecondary(nodes.get(0)), CniPluginIT.installSecondary(nodes.get(1)));
        agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void multicastTakesTheFirstAttachmentAndEverythingElseStays() throws Exception {
        TestPod sender = pod("sender", "10.32.0.7/12");
        TestPod receiver = pod("receiver", "");
        String before = primaryInterface(sender);

        call(1, "ADD", sender, "net1", ",'runtimeConfig':{'ips':['10.32.0.7/12'],'mac':'" + MAC + "'}");
        call(1, "ADD", sender, "net2", "");
        call(2, "ADD", receiver, "net1", "");

        assertThat(shell(sender, "ip address show net1")).contains(MAC, "10.32.0.7/12");
        for (String group : List.of("239.1.1.1", "ff05::1234")) {
            assertThat(shell(sender, "ip route get " + group)).contains("dev net1");
            SocatListener.join(receiver, group).awaitDatagramFrom(sender, this::logs);
        }
        assertThat(shell(sender, "ip route show 224.0.0.0/4").lines()).hasSize(1);
        assertThat(shell(sender, "ip route get ff02::1 oif eth0; ip route get ff05::1 oif eth0"))
                .doesNotContain("net1");
        assertThat(shell(sender, "ip route show default; ip -6 route show default"))
                .doesNotContain("net");
        assertThat(primaryInterface(sender)).isEqualTo(before);
        String transit = "ip route get 198.51.100.1 from 10.32.0.99 iif net1";
        assertThat(sender.run(transit.split(" ")).errors()).contains("No route to host");
        assertThat(nodes.get(0).run("ip", "address", "show", "weave").output()).doesNotContain("scope global");

        call(1, "DEL", sender, "net1", "");
        call(1, "DEL", sender, "net2", "");

        assertThat(shell(sender, "ip route get 239.1.1.1; ip route get ff05::1234"))
                .doesNotContain("net");
        assertThat(primaryInterface(sender)).isEqualTo(before);
    }

    @Test
    void theOtherAddressesOfAPodAreNotReachable() throws Exception {
        TestPod client = pod("client", "");
        TestPod server = pod("server", "10.32.0.7/12");
        call(1, "ADD", client, "net1", "");
        call(2, "ADD", server, "net1", ",'runtimeConfig':{'ips':['10.32.0.7/12']}");
        shell(server, "ip address add 10.40.0.7/12 dev net1; sysctl -qw net.ipv4.icmp_echo_ignore_broadcasts=0");
        shell(client, """
                ip link delete eth0
                ip route add 10.244.0.0/24 via 10.32.0.7
                ip route add fd00:244::/64 via %s
                """.formatted(server.withDerivedIpv6("fd00:32::/64").address()));
        List<String> own = List.of(
                "10.32.0.7", "10.40.0.7", server.withDerivedIpv6("fd00:32::/64").address());
        List<String> others = List.of("10.244.0.2", "10.244.0.255", "fd00:244::2");
        client.awaitPing(server, this::logs);

        assertThat(own).allMatch(address -> answers(client, address));
        assertThat(others).noneMatch(address -> answers(client, address));

        // The pod is now like one that an earlier release has attached.
        agents.get(1).stop();
        shell(server, "nft flush ruleset");
        assertThat(others).allMatch(address -> answers(client, address));

        Agent next = CniPluginIT.launch(nodes.get(1), nodes, "--secondary", "--ipalloc-range6=fd00:32::/64");
        Await.until(
                "the filter",
                Lab.COMMAND_LIMIT,
                next::log,
                () -> shell(server, "nft list ruleset").contains("drop"));
        client.awaitPing(server, next::log);
        assertThat(others).noneMatch(address -> answers(client, address));
    }

    private static boolean answers(TestPod client, String address) {
        return client.run("ping", "-c1", "-i0.2", "-w2", address).succeeded();
    }

    @Test
    void aGuestBehindARenamedInterfaceIsConnected() throws Exception {
        TestPod peer = pod("peer", "10.32.0.7/12");
        TestPod launcher = pod("launcher", "");
        call(2, "ADD", peer, "net1", ",'runtimeConfig':{'ips':['10.32.0.7/12']}");
        String config = NO_ADDRESS + ",'runtimeConfig':{'mac':'" + MAC + "'}";
        String result = call(1, "ADD", launcher, "net1", config);
        assertThat(shell(launcher, "ip address show net1")).contains(MAC).doesNotContain("scope global");

        TestPod guest = startGuest(launcher, "10.40.9.9/12");

        peer.awaitPing(guest, this::logs);
        SocatListener.join(guest, "239.1.1.1").awaitDatagramFrom(peer, this::logs);
        call(1, "CHECK", launcher, "net1", config + ",'prevResult':" + result);

        shell(guest, "ip link set eth0 address 52:54:00:12:34:56");
        peer.awaitPing(guest, this::logs);

        Lab.ip("-n %s link set %s nomaster", nodes.get(0), ports().get(0));
        peer.awaitPing(guest, this::logs);

        call(1, "GC", launcher, "net1", ",'cni.dev/valid-attachments':[{'containerID':'launcher','ifname':'net1'}]");
        assertThat(ports()).hasSize(1);
        call(1, "GC", launcher, "net1", ",'cni.dev/valid-attachments':[]");
        assertThat(ports()).isEmpty();

        call(1, "ADD", launcher, "net2", NO_ADDRESS);
        agents.get(0).stop();
        call(1, "DEL", launcher, "net2", NO_ADDRESS);
        assertThat(ports()).isEmpty();
    }

    @Test
    void aGuestKeepsThePodsAddressUntilTheDel() throws Exception {
        TestPod peer = pod("peer", "");
        TestPod launcher = pod("launcher", "");
        call(2, "ADD", peer, "net1", "");
        String result = call(1, "ADD", launcher, "net1", ",'runtimeConfig':{'ips':['10.32.0.9/12']}");

        TestPod guest = startGuest(launcher, "10.32.0.9/12");

        peer.awaitPing(guest, this::logs);
        call(1, "CHECK", launcher, "net1", ",'prevResult':" + result);
        call(1, "DEL", launcher, "net1", "");
        assertThat(ports()).isEmpty();
        assertThat(agents.get(0).addresses()).doesNotContain("launcher");
    }

    /** A pod whose {@code eth0} has the default routes, and which forwards as the pods of a Kubernetes node do. */
    private TestPod pod(String name, String cidr) {
        TestPod pod = TestPod.create(lab, name, cidr);
        shell(pod, """
                sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.default.accept_dad=0
                ip link add eth0 up type veth peer name outside
                ip link set outside up
                ip address add 10.244.0.2/24 dev eth0
                ip address add fd00:244::2/64 dev eth0
                ip route add default via 10.244.0.1
                ip route add default via fd00:244::1
                until ip address show eth0 | grep -q fe80; do sleep 0.1; done
                """);
        return pod;
    }

    /**
     * Does what KubeVirt's bridge binding does. A network namespace stands for the guest, and an empty bridge for the
     * dummy link that takes the interface's name.
     */
    private TestPod startGuest(TestPod launcher, String cidr) {
        TestPod guest = TestPod.create(lab, "guest", cidr);
        shell(launcher, """
                mac=$(cat /sys/class/net/net1/address)
                ip link add k6t-net1 up address 02:00:00:00:06:01 type bridge
                ip link set net1 down
                ip address flush net1
                ip link set net1 name net1-nic address 02:00:00:00:06:01 master k6t-net1 up
                ip link set net1-nic type bridge_slave learning off
                ip link add net1 type bridge
                ip link add tap1 up master k6t-net1 type veth peer name eth0 address $mac netns guest
                """);
        shell(guest, "ip link set eth0 up; ip address add " + cidr + " dev eth0; ip route add default dev eth0");
        return guest;
    }

    private String call(int node, String command, TestPod pod, String device, String settings) throws Exception {
        Answer answer = plugins.get(node - 1)
                .with("CNI_COMMAND", command)
                .with("CNI_CONTAINERID", pod.toString())
                .with("CNI_NETNS", pod.namespace().toString())
                .with("CNI_IFNAME", device)
                .with("CNI_ARGS", "IgnoreUnknown=true;K8S_POD_NAMESPACE=default;K8S_POD_NAME=" + pod)
                .call(("{'cniVersion':'1.1.0','name':'fastdp','type':'weave-net','hairpinMode':false" + settings + "}")
                        .replace('\'', '"'));
        assertThat(answer.status()).as("%s: %s", command, answer).isZero();
        return answer.output();
    }

    private static String primaryInterface(TestPod pod) {
        return shell(pod, """
                ip -brief address show eth0
                ip route show table all dev eth0
                sysctl net.ipv4.conf.eth0 net.ipv4.conf.all net.ipv6.conf.all.forwarding
                """);
    }

    private List<String> ports() {
        return nodes.get(0).links().stream()
                .filter(link -> link.startsWith("vethwepl"))
                .toList();
    }

    private static String shell(TestPod pod, String script) {
        return pod.run("sh", "-ec", script).orFail().output();
    }

    private String logs() {
        return agents.get(0).log() + agents.get(1).log();
    }
}
