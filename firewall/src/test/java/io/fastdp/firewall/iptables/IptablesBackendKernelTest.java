package io.fastdp.firewall.iptables;

import static io.fastdp.firewall.SampleRules.EXPOSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.process.HostProgram;
import io.fastdp.firewall.SampleRules;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.backend.RuleBackend.Outcome;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the backend with the host's real iptables in a network namespace, with the same expectations as for the fake.
 */
class IptablesBackendKernelTest {

    /** A test inside the namespace. */
    private interface Work {
        void run(Iptables tables, IpSet set) throws IOException;
    }

    private static void inside(Flavour flavour, Work work) throws IOException {
        KernelAccess.requireRoot();
        KernelFeature.ofFirewallProgram(flavour.text()).require();
        Optional<Iptables> tables = Iptables.open(flavour, IpVersion.IPV4, NetlinkKernel.host());
        Optional<IpSet> set = IpSet.find();
        Assumptions.assumeTrue(HostProgram.find("ipset").isPresent(), "needs the program ipset");
        try (NetworkNamespace own = NetworkNamespace.create()) {
            own.call(() -> {
                // As on most hosts, the tables exist already.
                tables.get().restore("*nat\nCOMMIT\n*filter\n-A FORWARD -j ACCEPT\n-F FORWARD\nCOMMIT\n");
                work.run(tables.get(), set.get());
                return true;
            });
        }
    }

    private static IptablesBackend backend(Iptables tables, IpSet set) {
        return new IptablesBackend(tables, Optional.of(set), SampleRules.known(SampleRules.POLICY), MonotonicTime::now);
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void rulesAreInstalledRecognisedAndRemoved(Flavour flavour) throws IOException {
        inside(flavour, (tables, set) -> {
            IptablesBackend backend = backend(tables, set);

            assertThat(backend.converge(SampleRules.policy())).isEqualTo(Outcome.FLUSHED);
            assertThat(backend(tables, set).converge(SampleRules.policy())).isEqualTo(Outcome.SAME);
            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.CHANGED);
            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.SAME);
            assertThat(backend.remove()).isTrue();
            assertThat(tables.save()).doesNotContain("weave", "WEAVE-EXPOSE", "WEAVE-CANARY");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void leftoversOfWeaveNetAreAdopted(Flavour flavour) throws IOException {
        inside(flavour, (tables, set) -> {
            HostProgram.find("ipset").orElseThrow().run("", "create", HostRules.OWNED, "hash:net", "comment");
            HostProgram.find("ipset").orElseThrow().run("", "add", HostRules.OWNED, "10.48.0.0/13");
            tables.restore(SampleRules.leftovers());
            IptablesBackend backend = backend(tables, set);

            assertThat(backend.converge(SampleRules.policy())).isEqualTo(Outcome.CHANGED);
            assertThat(backend.converge(SampleRules.policy())).isEqualTo(Outcome.SAME);
            assertThat(HostProgram.find("ipset")
                            .orElseThrow()
                            .run("", "save", HostRules.OWNED)
                            .output()
                            .lines()
                            .filter(line -> line.startsWith("add"))
                            .map(line -> line.replaceAll(" comment.*", "")))
                    .containsExactlyInAnyOrder(
                            "add weaver-no-masq-local 10.32.0.0/13", "add weaver-no-masq-local 10.40.0.7");
            assertThat(SampleRules.chain(tables.save(), "filter", "FORWARD").lines())
                    .hasSize(7);
            assertThat(SampleRules.chain(tables.save(), "filter", "WEAVE-NPC").lines())
                    .hasSize(3);
        });
    }

    private static void nft(String commands) throws IOException {
        HostProgram.Result ended = HostProgram.find("nft").orElseThrow().run(commands, "-f", "-");
        assertThat(ended.status()).as(ended.errors()).isZero();
    }

    private static String nftList(String table, String chain) throws IOException {
        return HostProgram.find("nft")
                .orElseThrow()
                .run("", "list", "chain", "ip", table, chain)
                .output();
    }

    /** The first rule of a chain, which iptables cannot print. */
    private static List<String> foreignRules() {
        List<String> rules = new ArrayList<>();
        for (String chain :
                List.of("filter FORWARD", "filter INPUT", "filter USER", "nat POSTROUTING", "mangle FORWARD")) {
            rules.add(chain + " ct state established,related accept");
            rules.add(chain + " meta mark set 5");
        }
        rules.add("filter FORWARD ip daddr @named accept");
        rules.add("filter FORWARD ip daddr vmap @verdicts");
        rules.add("filter FORWARD tcp dport { 80, 443 } accept");
        rules.add("filter FORWARD oifname weave ct state new limit rate 5/second counter drop comment \"by hand\"");
        return rules;
    }

    @ParameterizedTest
    @MethodSource("foreignRules")
    @Tag("slow")
    void aRuleOfNftAmongThoseOfIptablesHidesNone(String rule) throws IOException {
        inside(Flavour.NFT, (tables, set) -> {
            IptablesBackend backend = backend(tables, set);
            tables.restore(
                    "*filter\n:USER - [0:0]\n-A FORWARD -j USER\nCOMMIT\n*mangle\n-A FORWARD -j ACCEPT\nCOMMIT\n");
            backend.converge(SampleRules.policy());
            String before = nftList("filter", "FORWARD") + nftList("nat", "POSTROUTING") + nftList("filter", "INPUT");
            nft("""
                    add set ip filter named { type ipv4_addr; flags interval; }
                    add map ip filter verdicts { type ipv4_addr : verdict; }
                    insert rule ip %s
                    """.formatted(rule));

            assertThat(backend.converge(SampleRules.policy())).isEqualTo(Outcome.SAME);
            assertThat(backend(tables, set).converge(SampleRules.policy())).isEqualTo(Outcome.SAME);
            nft(
                    "flush chain ip filter FORWARD\nflush chain ip nat WEAVE\ninsert rule ip filter FORWARD meta mark set 6");
            assertThat(backend.converge(SampleRules.policy())).isEqualTo(Outcome.CHANGED);
            assertThat(backend.converge(SampleRules.policy())).isEqualTo(Outcome.SAME);
            assertThat(nftList("filter", "FORWARD").lines().filter(line -> line.contains("weave")))
                    .containsExactlyElementsOf(before.lines()
                            .filter(line -> line.contains("\"weave\"") && !line.contains("xt match physdev"))
                            .limit(6)
                            .toList());
            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.CHANGED);
            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.SAME);
            assertThat(backend.remove()).isTrue();
            assertThat(backend.remove()).isFalse();
            assertThat(nftList("filter", "FORWARD")).contains("0x00000006").doesNotContain("WEAVE", "weave\" counter");
            assertThat(nftList("nat", "POSTROUTING")).doesNotContain("WEAVE");
        });
    }

    @Test
    void aForeignRuleInTheAgentsOwnChainIsRemoved() throws IOException {
        inside(Flavour.NFT, (tables, set) -> {
            IptablesBackend backend = backend(tables, set);
            backend.converge(SampleRules.plain(EXPOSED));
            String before = nftList("nat", "WEAVE");
            nft("insert rule ip nat WEAVE meta mark set 5");

            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.CHANGED);
            assertThat(nftList("nat", "WEAVE")).isEqualTo(before);
        });
    }

    @Test
    void duplicateRulesAreRemoved() throws IOException {
        inside(Flavour.NFT, (tables, set) -> {
            IptablesBackend backend = backend(tables, set);
            backend.converge(SampleRules.plain(EXPOSED));
            String before = nftList("filter", "FORWARD");
            tables.restore("*filter\n"
                    + "-I FORWARD 1 -i weave -o weave -j ACCEPT\n-I FORWARD 3 -o weave -j WEAVE-EXPOSE\n".repeat(3000)
                    + "COMMIT\n");
            nft("insert rule ip filter FORWARD meta mark set 5");

            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.CHANGED);

            assertThat(nftList("filter", "FORWARD").lines().filter(line -> line.contains("weave")))
                    .containsExactlyElementsOf(before.lines()
                            .filter(line -> line.contains("weave"))
                            .toList());
            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.SAME);
        });
    }

    @Test
    void aChainOfAnotherPriorityIsReportedWithItsFix() throws IOException {
        inside(Flavour.NFT, (tables, set) -> {
            nft("delete table ip filter\ntable ip filter { chain FORWARD { type filter hook forward priority 5; }; }");

            assertThatThrownBy(() -> backend(tables, set).converge(SampleRules.plain(EXPOSED)))
                    .hasMessageEndingWith("nft rename chain ip filter FORWARD FORWARD-of-nft");
        });
    }

    @Test
    void aTruncatedListingIsAnError(@TempDir Path folder) throws IOException {
        Path saver = Files.writeString(folder.resolve("iptables-save"), "#!/bin/sh\necho '*filter'\n");
        assertThat(saver.toFile().setExecutable(true)).isTrue();
        inside(Flavour.LEGACY, (tables, set) -> {
            backend(tables, set).converge(SampleRules.plain());
            Iptables half = new Iptables.Programs(
                    Flavour.LEGACY, IpVersion.IPV4, new HostProgram(saver), new HostProgram(saver));

            assertThatThrownBy(half::read).hasMessageContaining("printed only part of table");
        });
    }
}
