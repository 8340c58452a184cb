package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot.State;
import io.fastdp.diagnostics.doctor.reading.DoctorFileReader;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.packetpath.HostFault;
import io.fastdp.diagnostics.packetpath.ReachabilityCheck.Blockage;
import io.fastdp.diagnostics.packetpath.ReachabilityCheck.Effect;
import io.fastdp.firewall.InstalledRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KernelCheckTest {
    @Test
    void flushedRulesIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node ->
                        node.withAgent(State.NOT_RUNNING).rules = Optional.of(new InstalledRules(List.of(), ""))))
                .contains("fastdp's rules were flushed");
    }

    @Test
    void policyThatDropsForwardedIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.withAgent(State.NOT_RUNNING).rules = Optional.of(
                        new InstalledRules(List.of("iptables-nft"), "iptables-legacy drops what is forwarded"))))
                .contains("iptables-legacy drops what is forwarded");
    }

    @Test
    void flawThatTheAgentReportsIsNamedOnce() {
        SimulatedReadings node = new SimulatedReadings();
        node.rules = Optional.of(new InstalledRules(List.of("iptables-nft"), "in this version's words"));
        node.add(ProblemCode.HOST_RULES, "host rules: iptables-nft (iptables-legacy drops what is forwarded)");

        assertThat(node.findings()).hasSize(1);
    }

    @Test
    void routingFaultIsNamedWithItsConsequence() {
        HostFault obstacle = new HostFault("eth0", "does not forward", "sysctl", List.of("sysctl", "-w", "one=1"));

        assertThat(SimulatedReadings.firstAfter(node -> node.cuts = List.of(new Blockage(obstacle, Effect.REPLIES))))
                .isEqualTo("eth0 does not forward, so containers get no replies from other networks");
    }

    @Test
    void rpFilterIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.grown.put("TcpExtIPReversePathFilter", 9L)))
                .contains("rp_filter drops packets");
    }

    @Test
    void bridgeNfCallIptablesIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.settings.put("bridge/bridge-nf-call-iptables", "0")))
                .contains("net.bridge.bridge-nf-call-iptables=0");
    }

    @Test
    void missingBrNetfilterIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.settings.put("bridge/bridge-nf-call-iptables", "")))
                .contains("the kernel module br_netfilter is missing");
    }

    @Test
    void missingOpenvswitchIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.useOnlySleeve("openvswitch_missing")))
                .contains("the kernel module openvswitch is missing");
    }

    @Test
    void missingVxlanIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.useOnlySleeve("openvswitch_lacks_vxlan")))
                .contains("the kernel module vxlan is missing");
    }

    @Test
    void datapathThatCannotBeMadeIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.useOnlySleeve("vxlan_port_in_use")))
                .contains("this node has no datapath");
    }

    @Test
    void fullConntrackTableIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.settings.put("netfilter/nf_conntrack_count", "262144")))
                .contains("the conntrack table is full");
    }

    @Test
    void fullNeighbourTableIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.neighbours = 1020))
                .contains("the neighbour table is full");
    }

    @Test
    void missingModuleIsFoundInAPackageOfThisDistribution(@TempDir Path root) throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("etc")).resolve("os-release"), "ID=fedora\n");
        SimulatedReadings node = new SimulatedReadings();
        node.files = new DoctorFileReader(root, CniDirectories.USUAL)
                .read(root + "/weave", List.of(), new DoctorScan(DoctorTimeout.DEFAULT, part -> {}));
        node.useOnlySleeve("openvswitch_missing");

        assertThat(node.first().toDo())
                .contains("dnf install kernel-modules-core")
                .doesNotContain("linux-modules");
    }
}
