package io.fastdp.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.firewall.BackendChoice.HostScan;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.iptables.IptablesSyntax;
import io.fastdp.firewall.iptables.IptablesTables;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class InstalledRulesTest {
    private static final String DROPS = "*filter\n:FORWARD DROP [0:0]\n";
    private static final String OTHERS = "*filter\n:FORWARD ACCEPT [0:0]\n-A FORWARD -i docker0 -j ACCEPT\n";

    private static String ours() {
        RuleOptions options =
                new RuleOptions("weave", false, true, OptionalInt.empty(), 6783, Optional.empty(), true, false);
        StringBuilder text = new StringBuilder(DROPS);
        for (FilterRule rule : HostRulesPlanner.ipv4(options, SampleRules.state(List.of(), List.of(), false))
                .forward()) {
            text.append("-A FORWARD ")
                    .append(IptablesSyntax.line(IptablesSyntax.words(rule)))
                    .append('\n');
        }
        return text.toString();
    }

    private static InstalledRules survey(String legacy, String nft, boolean inTable) {
        HostScan seen = new HostScan(
                Optional.of(IptablesTables.parse(legacy)), Optional.of(IptablesTables.parse(nft)), true, List.of());
        return InstalledRules.of(seen, inTable, "weave");
    }

    @Test
    void rulesAreFoundInEachLocation() {
        assertThat(survey(ours(), OTHERS, false)).isEqualTo(new InstalledRules(List.of("iptables-legacy"), ""));
        assertThat(survey("", "", true)).isEqualTo(new InstalledRules(List.of("nftables"), ""));
    }

    @Test
    void foreignRulesAreIgnored() {
        assertThat(survey(OTHERS, OTHERS, false).backends()).isEmpty();
    }

    @Test
    void otherTablesThatDropForwardedPacketsAreReported() {
        InstalledRules seen = survey(DROPS, ours().replace(":FORWARD DROP", ":FORWARD ACCEPT"), false);

        assertThat(seen.backends()).containsExactly("iptables-nft");
        assertThat(seen.problem()).startsWith("iptables-legacy drops forwarded packets");
    }
}
