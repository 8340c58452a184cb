package io.fastdp.tests.e2e.diagnostics;

import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertFirstLine;
import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertOnlyCause;
import static io.fastdp.tests.lab.traffic.SteadyTraffic.SOUND;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The incidents that need openvswitch, ESP, or a setting of the whole kernel. See {@link LossIncidentsIT}. */
@RunsIn(Configuration.MAIN)
@OnKernel(LabKernel.FULL_GUEST)
@Thorough
class DatapathLossIncidentsIT extends IncidentFixture {
    /** The agent would repair the fault within seconds. */
    private CommandResult dropsWithoutAgent(KubernetesNode on, TestPod pod, Runnable fault) throws IOException {
        on.agent().stop();
        try {
            fault.run();
            scene.traffic.send(SOUND, 100);
            return on.node().fastdp("drops", pod.toString(), "--time=2s");
        } finally {
            on.launch();
            on.awaitEnforced();
        }
    }

    private void replaceFlowToServer(Optional<String> actions) {
        Node node = stage.first.node();
        String flow = node.fastdp("datapath", "flow", "dump", "datapath")
                .orFail()
                .output()
                .lines()
                .filter(line -> line.contains("dst=" + scene.server.mac()))
                .findFirst()
                .orElseThrow();
        node.fastdp("datapath", "flow", "delete", "datapath", flow).orFail();
        actions.ifPresent(
                text -> node.fastdp("datapath", "flow", "add", "datapath", flow.replaceFirst(", packets.*", ""), text)
                        .orFail());
    }

    @Test
    void flowDrops() throws IOException {
        assertFirstLine(
                dropsWithoutAgent(stage.first, scene.client, () -> replaceFlowToServer(Optional.of("drop"))),
                1,
                "a flow of the openvswitch datapath .* drops the frames for " + scene.server.address());
    }

    @Test
    void flowIsMissing() throws IOException {
        assertOnlyCause(
                dropsWithoutAgent(stage.first, scene.client, () -> replaceFlowToServer(Optional.empty())),
                "has no flow for some frames");
    }

    @Test
    void keyIsMissing() throws IOException {
        assertOnlyCause(
                dropsWithoutAgent(
                        stage.second,
                        scene.server,
                        () -> scene.shell("node02 ip xfrm state deleteall src 172.17.0.11")),
                "lacks the right IPsec key .*XfrmInNoStates");
    }

    @Test
    void keyForSendingIsMissing() throws IOException {
        assertOnlyCause(
                dropsWithoutAgent(
                        stage.first, scene.client, () -> scene.shell("node01 ip xfrm state deleteall src 172.17.0.11")),
                "has no key to encrypt .*XfrmOutNoStates");
    }

    @Test
    void anotherIpsecPolicyRefuses() throws IOException {
        String policy = " src 172.17.0.11 dst 172.17.0.12 proto udp dir in";
        scene.fault(
                "node02 ip xfrm policy add" + policy + " priority 0 tmpl proto esp reqid 77 mode transport",
                "node02 ip xfrm policy delete" + policy);
        // Of two policies with the same priority, the older one applies. The agent restores its own as the newer one.
        scene.shell("node02 ip xfrm policy delete" + policy.replace("udp", "udp dport 6784"));
        awaitBlocked();
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), "an IPsec policy of node02 refuses packets");
    }

    @Test
    void conntrackTableIsFull() {
        Environment.requireOwnKernel();
        String setting = "sysctl -qw net.netfilter.nf_conntrack_max=";
        scene.traffic.connect(SOUND);
        scene.fault(setting + 100, setting + scene.shell("sysctl -n net.netfilter.nf_conntrack_max"));
        Await.until(
                "a full table",
                Lab.COMMAND_LIMIT,
                () -> "",
                () -> Integer.parseInt(scene.shell("node01 sysctl -n net.netfilter.nf_conntrack_count")
                                .strip())
                        >= 90);

        assertOnlyCause(scene.drops(), "(the conntrack table of .* is full|container has filled the conntrack table)");
    }

    @Test
    void packetsArriveTwice() throws IOException {
        scene.fault("node01 tc qdisc add dev eth0 root netem duplicate 100%", "node01 tc qdisc delete dev eth0 root");
        scene.traffic.send(SOUND, 100);

        assertOnlyCause(scene.drops(), "IPsec on node02 drops packets that arrive .*twice");
    }
}
