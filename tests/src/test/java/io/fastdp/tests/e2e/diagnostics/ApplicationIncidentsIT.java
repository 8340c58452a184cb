package io.fastdp.tests.e2e.diagnostics;

import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertFirstLine;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Incidents on an application's way to a Service: its name, the Service, the network, and the listening program. The first
 * lines of {@code fastdp trace} must name the fault.
 */
@AnyConfiguration
@Thorough
class ApplicationIncidentsIT extends IncidentFixture {
    private static final String SERVICE = "10.96.0.80";
    private static final String DNS_SERVICE = "10.96.0.10";
    private static final String NAME = "api.shop";
    private static final int PAIRS = 12;

    private static final String RULES = """
            *nat
            :KUBE-SERVICES - [0:0]
            -A PREROUTING -j KUBE-SERVICES
            -A OUTPUT -j KUBE-SERVICES
            -A KUBE-SERVICES -d %s -p udp --dport 53 -j DNAT --to $SERVER:53
            -A KUBE-SERVICES -d %s -p tcp --dport 80 -j DNAT --to $SERVER:8080
            COMMIT""".formatted(DNS_SERVICE, SERVICE);

    private Closer open;

    /** A fault, its repair, and a pattern of its diagnosis. */
    enum Incident {
        WRONG_TARGET_PORT(
                "node01 iptables -t nat -I KUBE-SERVICES -d %1$s -p tcp -j DNAT --to $SERVER:8081",
                "node01 iptables -t nat -D KUBE-SERVICES -d %1$s -p tcp -j DNAT --to $SERVER:8081",
                "targetPort is 8081/tcp"),
        DEAD_KUBE_PROXY(
                "node01 iptables -t nat -I KUBE-SERVICES -d %1$s -p tcp -j DNAT --to 10.47.9.9:8080",
                "node01 iptables -t nat -D KUBE-SERVICES -d %1$s -p tcp -j DNAT --to 10.47.9.9:8080",
                "10.47.9.9, which no pod has.*kube-proxy"),
        /** github.com/m-lab/k8s-support/issues/152 */
        ROUTE_TO_OTHER_NETWORK(
                "client sh -c 'ip link add net1 up type veth peer name far; ip link set far up; ip addr add 192.0.2.5/24 dev net1;"
                        + " ip route add %1$s via 192.0.2.1'",
                "client ip link del net1", "routes it through net1"),
        /** github.com/angelnu/pod-gateway/issues/29 */
        KILL_SWITCH_OF_A_SIDECAR(
                "client iptables -A OUTPUT -p tcp -j DROP",
                "client iptables -F OUTPUT",
                "firewall inside .*client.*OUTPUT"),
        /** github.com/coredns/coredns/issues/2444 */
        DNS_SERVER_UNREACHABLE(
                "node02 iptables -t raw -I PREROUTING -p udp --dport 53 -j DROP",
                "node02 iptables -t raw -D PREROUTING -p udp --dport 53 -j DROP",
                "cannot resolve api.shop: .*udp.* 53"),
        /** github.com/k0sproject/k0s/issues/5287 */
        DNS_SERVER_DOWN(
                "server iptables -I INPUT -p udp --dport 53 -j REJECT",
                "server iptables -D INPUT -p udp --dport 53 -j REJECT",
                "cannot resolve api.shop: .*refuses the query.*firewall rule of .*server"),
        /** github.com/kubernetes/kubernetes/issues/119852 */
        HOST_ALIAS(
                "echo 127.0.0.1 api.shop >%2$s/hosts", ": >%2$s/hosts", "resolves api.shop to 127.0.0.1.*/etc/hosts"),
        /** github.com/projectcalico/calico/issues/2457 */
        BLACKHOLE_ROUTE("node01 ip route add blackhole $SERVER", "node01 ip route del blackhole $SERVER", "blackhole"),
        /** github.com/openshift/origin/issues/19597 */
        SERVICE_RULE_MISSING(
                "node01 iptables -t nat -I KUBE-SERVICES -d %1$s -j RETURN",
                "node01 iptables -t nat -D KUBE-SERVICES -d %1$s -j RETURN", "kube-proxy"),
        /** github.com/weaveworks/weave/issues/2758 */
        FORWARDING_DENIED(
                "node02 nft 'table ip other { chain c { type filter hook forward priority 0; ip protocol tcp drop; }; }'",
                "node02 nft delete table ip other",
                "table ip other"),
        /** github.com/rancher/rke2/issues/3914 */
        ARP_IGNORED(
                "node01 sysctl -qw net.ipv4.conf.weave.arp_ignore=8; client ip neigh flush all",
                "node01 sysctl -qw net.ipv4.conf.weave.arp_ignore=0; client ip neigh flush all",
                "does not answer ARP"),
        /** github.com/projectcalico/calico/issues/7579 */
        POD_ADDRESS_ON_THE_NODE(
                "node01 ip addr add $SERVER/32 dev lo",
                "node01 ip addr del $SERVER/32 dev lo",
                "this host itself has the address");

        private final String fault;
        private final String repair;
        private final String diagnosis;

        Incident(String fault, String repair, String diagnosis) {
            this.fault = fault;
            this.repair = repair;
            this.diagnosis = diagnosis;
        }
    }

    private Path etc() {
        return stage.first.lab().directory("etc");
    }

    /** The server has the web server and the DNS server. The client gets a process with the files of a pod. */
    @BeforeEach
    void startApplication() throws IOException {
        open = Closer.create();
        Lab lab = stage.first.lab();
        open.register(lab.inside(scene.server.toString(), () -> new ServerSocket(8080, 1000)));
        DatagramSocket dns = open.register(lab.inside(scene.server.toString(), () -> new DatagramSocket(53)));
        Threads.start("dns", () -> serveDns(dns));
        Files.writeString(
                etc().resolve("resolv.conf"),
                "search shop.svc.cluster.local svc.cluster.local\nnameserver " + DNS_SERVICE + "\noptions ndots:5\n");
        Files.writeString(etc().resolve("hosts"), "");
        RunningCommand process = scene.client.start(
                "application",
                "unshare",
                "--mount",
                "sh",
                "-ec",
                "for each in resolv.conf hosts; do mount --bind $0/$each /etc/$each; done; echo running; exec sleep 3600",
                etc().toString());
        open.register(process::close);
        Await.until(
                "the client's process",
                Lab.COMMAND_LIMIT,
                process::tail,
                () -> process.output().contains("running"));
        scene.fault(
                "node01 iptables-restore --noflush <<END\n" + RULES + "\nEND",
                "for chain in PREROUTING OUTPUT; do node01 iptables -t nat -D $chain -j KUBE-SERVICES; done");
    }

    @AfterEach
    void stopApplication() throws IOException {
        open.close();
    }

    /** Knows only the Service's name. */
    private static void serveDns(DatagramSocket socket) {
        try {
            while (true) {
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                socket.receive(query);
                boolean isKnown = new String(query.getData(), StandardCharsets.ISO_8859_1)
                        .startsWith("\3api\4shop\3svc\7cluster\5local\0", 12);
                ByteBuffer answer = ByteBuffer.wrap(query.getData()).position(query.getLength());
                answer.putShort(2, (short) (isKnown ? 0x8180 : 0x8183)).putShort(6, (short) (isKnown ? 1 : 0));
                if (isKnown) {
                    answer.put(HexFormat.of().parseHex("c00c00010001000000010004"))
                            .put(InetAddresses.forString(SERVICE).getAddress());
                }
                socket.send(new DatagramPacket(answer.array(), answer.position(), query.getSocketAddress()));
            }
        } catch (IOException e) {
            assertThat(socket.isClosed()).as(e.toString()).isTrue();
        }
    }

    private void run(String commands) {
        scene.shell(commands.formatted(SERVICE, etc()));
    }

    private String diagnose(Incident... incidents) {
        Stream.of(incidents).forEach(each -> run(each.fault));
        try {
            CommandResult result = scene.trace(NAME, "tcp", 80);
            System.out.println(List.of(incidents) + ": " + result);
            assertThat(result.status()).as(result::toString).isEqualTo(1);
            return (result.output() + result.errors()).lines().limit(2).collect(Collectors.joining(" "));
        } finally {
            Stream.of(incidents).forEach(each -> run(each.repair));
        }
    }

    /** Denies everything but what the application needs. */
    private void denyByDefault() {
        String ports = "'ports':[{'port':8080},{'port':53,'protocol':'UDP'}]";
        String client = scene.client.toString();
        String server = scene.server.toString();
        stage.first.isolate(server, "'ingress':[{'from':[" + KubernetesNode.pods(client) + "]," + ports + "}]");
        stage.first.isolate(
                client,
                "'policyTypes':['Egress'],'egress':[{'to':[" + KubernetesNode.pods(server) + "]," + ports + "}]");
        for (KubernetesNode each : List.of(stage.first, stage.second)) {
            each.awaitStatus(", 1 for pods of this node");
        }
    }

    @Test
    void nameOfAServiceIsTraced() {
        assertFirstLine(
                scene.trace(NAME, "tcp", 80), 0, "to api.shop \\(10.96.0.80\\), 80/tcp: arrives, and is answered");
        assertFirstLine(scene.trace("api", "tcp", 80), 0, "arrives, and is answered");
        assertThat(scene.trace("nobody", "tcp", 80).status()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void faultIsNamedAlsoUnderADefaultDenial(Incident incident) {
        assertThat(diagnose(incident)).containsPattern(incident.diagnosis);
        denyByDefault();
        assertThat(diagnose(incident)).containsPattern(incident.diagnosis);
    }

    /** The node gives up on the backend's address while the trace still waits, and its error has the Service's address. */
    @Test
    void hostUnreachableFromAServiceIsNoClosedPort() {
        String interval = "node01 sysctl -qw net.ipv4.neigh.weave.retrans_time_ms=";
        scene.fault(interval + 50, interval + 1000);

        faultIsNamedAlsoUnderADefaultDenial(Incident.DEAD_KUBE_PROXY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneOfTwoFaultsIsNamed(boolean isDenied) {
        if (isDenied) {
            denyByDefault();
        }
        Random random = new Random(Environment.number("FASTDP_E2E_SEED", 1));
        for (int i = 0; i < PAIRS; i++) {
            List<Incident> all = new ArrayList<>(List.of(Incident.values()));
            Collections.shuffle(all, random);

            assertThat(diagnose(all.get(0), all.get(1)))
                    .as(all.subList(0, 2).toString())
                    .containsPattern(all.get(0).diagnosis + "|" + all.get(1).diagnosis);
        }
    }

    @Test
    void doctorFindsThePolicyThatCutsAllPodsOffFromDns() {
        stage.first.api().put("namespaces", KubernetesNode.object("{'metadata':{'name':'kube-system'}}"));
        stage.first.api().put("pods", KubernetesNode.object("""
                {'metadata':{'namespace':'kube-system','name':'coredns','labels':{'k8s-app':'kube-dns'}},
                 'spec':{'nodeName':'node02'},'status':{'phase':'Running','podIP':'10.47.0.53'}}"""));
        open.register(() -> stage.first.api().delete("pods", "kube-system", "coredns"));
        assertThat(scene.doctor().output()).doesNotContain("DNS");

        stage.first
                .api()
                .put(
                        "networkpolicies",
                        KubernetesNode.object(
                                "{'metadata':{'namespace':'kube-system','name':'deny'},'spec':{'podSelector':{}}}"));

        Await.until(
                "the finding",
                Lab.COMMAND_LIMIT,
                () -> scene.doctor().toString(),
                () -> scene.doctor()
                        .output()
                        .matches("(?s).*error: network policies cut the pods off from DNS.* kube-system/deny.*"));
    }
}
