package io.fastdp.tests.e2e.diagnostics;

import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertFirstLine;
import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertOnlyCause;
import static io.fastdp.tests.lab.traffic.SteadyTraffic.LOOPBACK;
import static io.fastdp.tests.lab.traffic.SteadyTraffic.SOUND;
import static io.fastdp.tests.lab.traffic.SteadyTraffic.STUCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** For each incident, the command that the troubleshooting page gives for its symptom names the cause in its first line. */
@AnyConfiguration
class LossIncidentsIT extends IncidentFixture {
    private static final String SERVICE = "10.96.0.80";

    private void iptables(String command) {
        scene.fault(command, command.replace(" -A ", " -D "));
    }

    private CommandResult traceServer(String protocol, int port) {
        return scene.trace(scene.server.address(), protocol, port);
    }

    private void forward(String address, int port, TestPod backend, int targetPort) {
        iptables("node01 iptables-nft -t nat -A PREROUTING -d %s -p tcp --dport %d -j DNAT --to-destination %s:%d"
                .formatted(address, port, backend.address(), targetPort));
    }

    @Test
    void silenceIsNotTakenForProof() throws IOException {
        assertFirstLine(scene.drops(), 2, "^No such traffic was seen");

        scene.traffic.send(SOUND, 100);
        scene.traffic.connect(SOUND);

        assertFirstLine(scene.drops(), 0, "^No drop was seen, which does not prove");
    }

    @Test
    void killedCommandLeavesNoTable() {
        Supplier<String> tables = () -> scene.shell("node01 nft list tables; node02 nft list tables");
        try (RunningCommand drops = scene.startDrops()) {
            Await.until(
                    "tables on both nodes",
                    Lab.COMMAND_LIMIT,
                    drops::tail,
                    () -> tables.get()
                                    .lines()
                                    .filter(line -> line.startsWith("table ip fastdp-drops"))
                                    .count()
                            == 2);
        }

        Await.until(
                "removal of the tables",
                Lab.COMMAND_LIMIT,
                tables,
                () -> !tables.get().contains("fastdp-drops"));
    }

    /** As in github.com/canonical/microk8s/issues/3519. */
    @Test
    void ruleIsNamedByItsTextAndComment() throws IOException {
        iptables(
                "node02 iptables-nft -t mangle -A FORWARD -p udp -m multiport --dports 4789 -m comment --comment 'no tunnels' -j DROP");
        scene.traffic.send(4789, 100);

        assertOnlyCause(
                scene.drops(),
                "shop/client\\d+ to shop/server\\d+, 4789/udp.*rule of node02.* -A FORWARD .*no tunnels.* -j DROP");
    }

    @Test
    void ruleDropsEveryThirdPacket() throws IOException {
        iptables(
                "node01 iptables-nft -t mangle -A FORWARD -p udp -m statistic --mode nth --every 3 --packet 2 -j DROP");
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), "rule of node01.*--every 3");
    }

    /** As in github.com/projectcalico/calico/issues/10149. */
    @Test
    void chainDropsByItsPolicy() {
        scene.chain("node02", "ip", "forward priority 10; policy drop");
        scene.traffic.connect(SOUND);

        assertOnlyCause(scene.drops(), "rule of node02.*table ip theirs, chain c: policy drop");
    }

    @Test
    void legacyRuleIsBlamedOnlyForPacketsThatItMatches() throws IOException {
        iptables("node02 iptables-legacy -t mangle -A FORWARD -p tcp --dport 5001 -j DROP");
        scene.traffic.connect(SOUND);
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), "rule of node02.*iptables-legacy -A FORWARD .*--dport 5001");
        assertFirstLine(scene.drops("udp", "5001"), 0, "^No drop");
    }

    @Test
    void serversOwnFirewallDrops() throws IOException {
        scene.chain("server", "ip", "input priority 0; udp dport 5001 drop comment maintenance");
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), "rule of shop/server.*udp dport 5001 drop comment \"maintenance\"");
        assertFirstLine(traceServer("udp", SOUND), 1, "arrives, but a firewall rule of shop/server.*maintenance");
    }

    @Test
    void clientsOwnFirewallDropsTheReplies() {
        scene.chain("client", "ip", "input priority 0; tcp sport 5001 drop");
        scene.traffic.connect(SOUND);

        assertOnlyCause(scene.drops(), "rule of shop/client.*tcp sport 5001 drop");
    }

    @Test
    void firewallBlocksTheTunnel() throws IOException {
        scene.chain("node02", "ip", "input priority 0; udp dport 6784 drop");
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), "rule of node02 drops the tunnel's packets.*udp dport 6784 drop");
    }

    @Test
    void clientUsesAnotherContainersAddress() throws IOException {
        // The address needs an owner. Otherwise the agent grants it to the client at its next scan of the containers.
        String address = stage.first.run("owner").address();
        scene.shell("client ip address add %s/32 dev eth0; client ip route add $SERVER dev eth0 src %<s"
                .formatted(address));
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), address + " to .*source guard of node01");
    }

    @Test
    void reversePathFilterDrops() throws IOException {
        scene.shell(
                "client ip neigh change $SERVER dev eth0 nud permanent; server sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.eth0.rp_filter=1;"
                        + " server ip link add x up type veth peer name y; server ip link set y up; server ip route add $CLIENT dev x");

        assertFirstLine(traceServer("udp", SOUND), 1, "arrives, but the reverse path filter .* of shop/server");
        scene.traffic.send(SOUND, 100);
        assertOnlyCause(scene.drops(), "reverse path filter .* of shop/server");
    }

    @Test
    void receiveBufferIsFull() throws IOException {
        scene.traffic.send(STUCK, 100);
        String cause = "shop/server\\d+ does not read .* UDP port 5002 is full";

        assertOnlyCause(scene.drops(), cause);
        assertFirstLine(traceServer("udp", STUCK), 1, "arrives, but " + cause);
        assertFirstLine(traceServer("udp", SOUND), 0, "arrives$");
    }

    @Test
    void listenQueueIsFull() {
        scene.traffic.connect(STUCK);
        String cause = "shop/server\\d+ does not accept .* TCP port 5002 is full";

        assertOnlyCause(scene.drops("tcp", "5002"), cause);
        assertFirstLine(traceServer("tcp", STUCK), 1, "arrives, but " + cause);
        assertThat(scene.doctor().output()).containsPattern("warning: node02: pod " + cause);
    }

    @Test
    void nobodyListensOnTheUdpPort() throws IOException {
        assertFirstLine(
                traceServer("udp", 53),
                1,
                "no program listens at that port: shop/server\\d+ listens on 5001/udp, 5002/udp");
        scene.traffic.send(53, 100);
        assertOnlyCause(scene.drops(), "shop/server.* UDP port on which no program listens");
    }

    @Test
    void packetIsTooBigForThePort() throws IOException {
        scene.shell("server ip link set eth0 mtu 1000");
        scene.traffic.send(SOUND, 1200);

        assertOnlyCause(scene.drops(), "shop/server\\d+ loses large packets, because its MTU is 1000");
    }

    @Test
    void bandwidthLimitDrops() throws IOException {
        scene.shell("node02 tc qdisc add dev $PORT root tbf rate 10kbit burst 2k limit 3k");
        scene.traffic.send(SOUND, 1000);

        assertOnlyCause(scene.drops(), "a queue of shop/server.*qdisc tbf");
    }

    /** As in github.com/cilium/cilium/issues/32427. */
    @Test
    void tcFilterDropsFragments() throws IOException {
        // The program drops a packet with the flag "more fragments".
        scene.shell(
                "server tc qdisc add dev eth0 clsact; server tc filter add dev eth0 ingress protocol ip bpf da bytecode '4,48 0 0 20,69 0 1 32,6 0 0 2,6 0 0 0'");
        scene.traffic.send(SOUND, 1475);

        assertFirstLine(scene.drops(), 1, "a tc filter of shop/server\\d+ drops packets on eth0");
    }

    /** As in github.com/cilium/cilium/issues/26300. */
    @Test
    void checksumsAreWrong() throws IOException {
        String check = "for n in node01 node02; do $n sysctl -qw net.netfilter.nf_conntrack_checksum=%d; done";
        scene.fault("client ethtool -K eth0 tx off; " + check.formatted(0), check.formatted(1));
        scene.chain("client", "ip", "postrouting priority 0; udp dport 5001 @th,48,16 set 1");
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), "shop/server\\d+ receives packets with a wrong checksum");
    }

    @Test
    void clientHasNoRoute() throws IOException {
        scene.shell("client ip route flush dev eth0");
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), "shop/client\\d+ has no route");
    }

    @Test
    void serverListensOnlyOnLoopback() {
        assertFirstLine(
                traceServer("tcp", LOOPBACK), 1, "arrives, but shop/server\\d+ listens on 5003/tcp only at 127.0.0.1");
    }

    @Test
    void targetPortIsWrong() {
        forward(SERVICE, 80, scene.server, 8080);

        assertFirstLine(
                scene.trace(SERVICE, "tcp", 80),
                1,
                "targetPort is 8080/tcp, and shop/server\\d+ listens on 5001/tcp, 5002/tcp$");
    }

    @Test
    void policyBlocksAService() {
        forward(SERVICE, 80, scene.server, SOUND);
        stage.first.allow(scene.server.toString(), "unused");
        awaitBlocked();
        scene.traffic.connect(SOUND);

        CommandResult trace = scene.trace(SERVICE, "tcp", 80);

        assertFirstLine(trace, 1, "is lost: policies .*isolated by shop/server\\d+$");
        assertThat(trace.output()).containsPattern("policies +passes +- +egress: [^;]*\n +vethwe");
        assertOnlyCause(scene.drops(), "5001/tcp.*a network policy blocks packets on node02");
    }

    @Test
    void egressPolicyBlocksThePodBehindAService() throws IOException {
        iptables("node01 iptables-nft -t nat -A PREROUTING -p udp --dport 80 -j DNAT --to-destination $SERVER:5001");
        stage.first.isolate(scene.client.toString(), "'policyTypes':['Egress']");
        awaitBlocked();
        scene.traffic.send(new InetSocketAddress(SERVICE, 80), 100);

        assertOnlyCause(scene.drops("udp", "5001"), "a network policy blocks packets on node01");
    }

    @Test
    void egressPolicyForgetsDns() {
        forward(SERVICE, 80, scene.server, SOUND);
        stage.first.api().put("namespaces", KubernetesNode.object("{'metadata':{'name':'kube-system'}}"));
        stage.first
                .api()
                .put(
                        "pods",
                        KubernetesNode.object(
                                "{'metadata':{'namespace':'kube-system','name':'coredns','labels':{'k8s-app':'kube-dns'}},"
                                        + "'spec':{'nodeName':'node02'},'status':{'phase':'Running','podIPs':[{'ip':'10.47.0.53'}]}}"));
        stage.first.isolate(scene.client.toString(), "'policyTypes':['Egress'],'egress':[{'ports':[{'port':5001}]}]");
        awaitBlocked();
        String cause = "shop/client\\d+ cannot resolve names: .* blocked by the egress policy shop/client";

        assertFirstLine(scene.trace(SERVICE, "tcp", 80), 0, "is answered .*, but " + cause);
        assertThat(scene.trace("example.com", "tcp", 443).errors()).containsPattern("^fastdp: " + cause);
    }

    @Test
    void explanationDoesNotAllowWhatAServiceLeadsToADenyingPod() {
        Node node = stage.first.node();
        String client = scene.client.toString();
        stage.first.putClusterPolicy(
                "isolate", "Baseline", 100, client, "'ingress':[{'action':'Deny','from':[{'namespaces':{}}]}]");
        Await.until("the Deny", Duration.ofMinutes(2), stage.first::status, () -> !scene.server.reaches(scene.client));
        forward(SERVICE, 80, scene.client, SOUND);
        forward(node.address(), 30080, scene.client, SOUND);

        assertFirstLine(scene.trace(SERVICE, "tcp", 80), 1, "is lost: policies .*isolate");
        assertFirstLine(node.fastdp("policy", "explain", "--service", client, client, "5001"), 1, "^blocked");
        assertFirstLine(node.fastdp("policy", "explain", client, client, "5001"), 0, "^allowed");
        for (Node each : List.of(node, stage.second.node())) {
            assertFirstLine(
                    node.fastdp("policy", "explain", client, each.address(), "30080"),
                    2,
                    "^unknown: .* forwards port 30080/tcp to a pod");
            assertFirstLine(node.fastdp("policy", "explain", client, each.address(), "22"), 0, "^allowed");
        }
    }

    @Test
    void linkLosesPacketsInOneDirection() {
        // Heartbeats are larger and are spared, so that the doctor of a later test does not remember this loss.
        scene.chain(
                "",
                "bridge",
                "forward priority 0; ip daddr 172.17.0.12 ip protocol { udp, esp } ip length 400-800 numgen inc mod 10 0 drop");

        CommandResult verify = stage.first.node().fastdp("verify");

        assertFirstLine(verify, 1, "^fault: the path from node01 to node02 loses 10 % of its packets");
        assertThat(verify.output()).doesNotContain("from node02 to node01 loses");
    }
}
