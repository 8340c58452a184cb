package io.fastdp.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.firewall.HostRulesReconciler.Ipv6State;
import io.fastdp.firewall.HostRulesReconciler.State;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.iptables.IptablesSyntax;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostRulesPlannerTest {
    private static final List<IpPrefix> DIRECT =
            List.of(IpPrefix.parse("10.32.0.0/12"), IpPrefix.parse("fd00::a20:0/108"));

    @Test
    void directPacketsAreAcceptedOnlyBetweenContainerAddresses() {
        State state = new State(List.of(), List.of(), false).withDirect(DIRECT);
        Ipv6State ipv6 = new Ipv6State(List.of(), List.of(), true);

        assertThat(expose(HostRulesPlanner.ipv4(SampleRules.PLAIN, state)))
                .containsExactly("-s 10.32.0.0/12 -d 10.32.0.0/12 -j ACCEPT");
        assertThat(expose(HostRulesPlanner.ipv6(SampleRules.PLAIN, ipv6, false, DIRECT)))
                .containsExactly("-s fd00::a20:0/108 -d fd00::a20:0/108 -j ACCEPT");
    }

    @Test
    void directPacketsDoNotBypassAnExternalPolicyController() {
        State state = new State(List.of(), List.of(), false);

        assertThat(HostRulesPlanner.ipv4(SampleRules.POLICY, state.withDirect(DIRECT)))
                .isEqualTo(HostRulesPlanner.ipv4(SampleRules.POLICY, state));
    }

    private static List<String> expose(HostRules rules) {
        return rules.expose().orElseThrow().stream()
                .map(rule -> String.join(" ", IptablesSyntax.words(rule)))
                .toList();
    }
}
