package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.check.AttachedBridgeCheck.Listings;
import io.fastdp.netlink.route.Link;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AttachedBridgeCheckTest {
    private static final List<Link> DOCKER = List.of(SimulatedReadings.link(20, "docker0", "bridge", 0, 1));

    @Test
    void ruleForWhatComesByOtherDevicesIsFoundAsEachProgramPrintsIt() {
        String legacy = "-A PREROUTING -d 10.9.1.2/32 ! -i docker0 -j DROP";
        String nft = "iifname != \"docker0\" ip daddr 10.9.1.2 counter packets 0 bytes 0 drop";
        String docker =
                "ip daddr 192.0.2.2 iifname != { \"lo\", \"docker0\" } counter packets 0 bytes 0 drop comment \"DROP DIRECT ACCESS\"";

        assertThat(AttachedBridgeCheck.dropRules(DOCKER, new Listings("", legacy, "")))
                .isEqualTo(Map.of("docker0", legacy));
        assertThat(AttachedBridgeCheck.dropRules(DOCKER, new Listings("\t\t" + nft, "", "")))
                .isEqualTo(Map.of("docker0", nft));
        assertThat(AttachedBridgeCheck.dropRules(DOCKER, new Listings(docker, "", "")))
                .isEqualTo(Map.of("docker0", docker));
    }

    @Test
    void otherRulesOfDockerAreOfNoHarm() {
        String forwarded = "iifname != \"docker0\" oifname \"docker0\" ip daddr 10.9.1.2 drop";
        String legacy = "-A DOCKER ! -i docker0 -o docker0 -j DROP\n-A PREROUTING -d 10.9.2.2/32 ! -i br-1 -j DROP";

        assertThat(AttachedBridgeCheck.dropRules(DOCKER, new Listings(forwarded, legacy, "")))
                .isEmpty();
    }

    @Test
    void ruleMattersWhereBridgedFramesMeetIt() {
        SimulatedReadings node = new SimulatedReadings();
        node.refusals = Map.of("docker0", "-A PREROUTING …");
        assertThat(node.first().what()).startsWith("containers on docker0 are unreachable from the network");
        assertThat(node.first().toDo()).contains("allow-direct-routing");

        node.services = false;
        node.settings.put("bridge/bridge-nf-call-iptables", "0");

        assertThat(node.findings()).isEmpty();
    }
}
