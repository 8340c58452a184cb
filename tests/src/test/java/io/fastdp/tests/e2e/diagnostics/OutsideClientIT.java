package io.fastdp.tests.e2e.diagnostics;

import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertFirstLine;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Traces NodePorts from a host outside the cluster. Each result is compared with a real connection of that host. The
 * rules have the form of kube-proxy's.
 */
@RunsIn(Configuration.MAIN)
@Thorough
class OutsideClientIT extends IncidentFixture {
    private static final int TO_OTHER_NODE = 30080;
    private static final int TO_THIS_NODE = 30081;
    private static final int CONNECT_MILLIS = 3000;

    private static final String RULES = """
            *nat
            :KUBE-NODEPORTS - [0:0]
            :KUBE-POSTROUTING - [0:0]
            -A PREROUTING -m addrtype --dst-type LOCAL -j KUBE-NODEPORTS
            -I POSTROUTING -j KUBE-POSTROUTING
            -A KUBE-POSTROUTING -m mark --mark 0x4000/0x4000 -j MASQUERADE
            -A KUBE-NODEPORTS -p tcp --dport 30080:30089 -j MARK --or-mark 0x4000
            -A KUBE-NODEPORTS -p tcp --dport 30080 -j DNAT --to $SERVER:8080
            -A KUBE-NODEPORTS -p tcp --dport 30081 -j DNAT --to $CLIENT:8080
            -A KUBE-NODEPORTS -p tcp --dport 30082 -j DNAT --to $SERVER:8081
            -A KUBE-NODEPORTS -p tcp --dport 30083 -j DNAT --to 10.47.9.9:8080
            -A KUBE-NODEPORTS -p tcp --dport 30084 -m statistic --mode random --probability 0.5 -j DNAT --to $CLIENT:8080
            -A KUBE-NODEPORTS -p tcp --dport 30084 -j DNAT --to $SERVER:8080
            -A KUBE-NODEPORTS -p tcp --dport 30087 -m statistic --mode nth --every 2 --packet 1 -j DNAT --to $CLIENT:8080
            -A KUBE-NODEPORTS -p tcp --dport 30087 -j DNAT --to $SERVER:8080
            COMMIT
            *filter
            :KUBE-EXTERNAL-SERVICES - [0:0]
            -I INPUT -j KUBE-EXTERNAL-SERVICES
            -A KUBE-EXTERNAL-SERVICES -p tcp -m addrtype --dst-type LOCAL --dport 30085 -j DROP
            COMMIT""";

    private Node outside;
    private Closer open;

    @BeforeAll
    void startOutsideHost() {
        outside = stage.first.lab().node(3);
    }

    @BeforeEach
    void startServers() throws IOException {
        open = Closer.create();
        for (TestPod pod : List.of(scene.client, scene.server)) {
            open.register(stage.first.lab().inside(pod.toString(), () -> new ServerSocket(8080, 1000)));
        }
        scene.fault(
                "node01 iptables-restore --noflush <<END\n" + RULES + "\nEND",
                "node01 iptables -t nat -D PREROUTING -m addrtype --dst-type LOCAL -j KUBE-NODEPORTS;"
                        + " node01 iptables -t nat -D POSTROUTING -j KUBE-POSTROUTING;"
                        + " node01 iptables -D INPUT -j KUBE-EXTERNAL-SERVICES");
    }

    @AfterEach
    void stopServers() throws IOException {
        open.close();
    }

    private boolean connects(int port) {
        return stage.first.lab().inside(outside.name(), () -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(stage.first.node().address(), port), CONNECT_MILLIS);
                return true;
            } catch (IOException e) {
                return false;
            }
        });
    }

    private CommandResult trace(String client, String node, int port) {
        return stage.first.node().fastdp("trace", client, node, "tcp", String.valueOf(port));
    }

    private String assertDiagnosis(int port, String pattern) {
        CommandResult result = trace(outside.address(), "node01", port);
        assertFirstLine(result, connects(port) ? 0 : 1, pattern);
        assertThat(result.output()).contains("The probe starts at eth0").doesNotContain("predict");
        return result.output();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            30080 | ^an outside client .* to node01 .*, 30080/tcp: arrives, and is answered
            30081 | arrives, and is answered
            30082 | targetPort is 8081/tcp, and .*server.* listens on .*8080/tcp
            30083 | lead to 10.47.9.9, which no pod has
            30084 | arrives, and is answered
            30085 | has no pod for that service
            30087 | arrives, and is answered
            """)
    void stateOfThePortIsNamed(int port, String diagnosis) {
        assertDiagnosis(port, diagnosis);
    }

    @Test
    void missingRuleIsBlamedOnTheServiceOrKubeProxy() {
        assertThat(assertDiagnosis(30086, "no rule of this node forwards 30086/tcp"))
                .contains("the Service's nodePort");
    }

    @Test
    void pathContinuesOnTheOtherNode() {
        assertThat(assertDiagnosis(TO_OTHER_NODE, "is answered"))
                .containsPattern("(?s)eth0 +passes +seen +seen.*\n  node02\n.*seen +seen +\\S+ +arrives");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            node01 | prerouting priority -300; tcp dport 30080 drop                      | is lost: .*theirs
            node01 | forward priority 0; tcp dport 8080 reject with tcp reset            | is rejected: .*theirs
            node01 | forward priority 0; tcp dport 8080 reject                           | is rejected: .*theirs
            node02 | forward priority 0; tcp dport 8080 drop                             | is lost: .*theirs
            node01 | forward priority 0; ct status dnat accept; iifname eth0 reject      | is answered
            """)
    void firewallIsNamedIfItRefusesTheClient(String node, String rules, String diagnosis) {
        scene.chain(node, "ip", rules);

        assertThat(assertDiagnosis(TO_OTHER_NODE, diagnosis))
                .containsPattern("eth0 +passes +seen +" + (diagnosis.startsWith("is lost") ? "-" : "seen")
                        + " .*from the client");
    }

    @Test
    void policiesSeeTheClientOnThisNodeAndTheForwardingNodeOnAnother() {
        String blocks = "'ingress':[{'from':[{'ipBlock':{'cidr':'" + outside.address() + "/32'}},{'ipBlock':{'cidr':'"
                + stage.first.node().address() + "/32'}}]}]";
        stage.first.isolate(scene.client.toString(), blocks);
        stage.first.isolate(scene.server.toString(), blocks);
        for (KubernetesNode each : List.of(stage.first, stage.second)) {
            each.awaitStatus(", 1 for pods of this node");
        }

        assertDiagnosis(TO_THIS_NODE, "is answered");
        assertDiagnosis(TO_OTHER_NODE, "is lost: policies .*server");

        stage.first.api().put("networkpolicies", KubernetesNode.object("""
                {'metadata':{'namespace':'shop','name':'%s','annotations':{'fastdp.io/allow-forwarded':'true'}},
                 'spec':{'podSelector':{'matchLabels':{'app':'%1$s'}},%s}}""".formatted(scene.server, blocks)));
        Await.until("the annotation", Lab.COMMAND_LIMIT, stage.second::status, () -> connects(TO_OTHER_NODE));

        assertDiagnosis(TO_OTHER_NODE, "is answered");
    }

    @Test
    void absentClientIsNotTakenForAFaultOfTheCluster() {
        assertFirstLine(trace("172.17.0.99", "node01", TO_THIS_NODE), 1, "172.17.0.99 does not answer on eth0");
    }

    @Test
    void anotherNodesPortAndAnotherNodesPodAreRefused() {
        CommandResult toOtherNode = trace(outside.address(), stage.second.node().address(), TO_OTHER_NODE);
        CommandResult fromOtherNode = trace(scene.server.address(), "node01", TO_OTHER_NODE);

        assertThat(toOtherNode.status()).isEqualTo(2);
        assertThat(toOtherNode.errors()).contains("run this on the node to which it connects");
        assertThat(fromOtherNode.status()).isEqualTo(2);
        assertThat(fromOtherNode.errors()).contains("of this node");
    }
}
