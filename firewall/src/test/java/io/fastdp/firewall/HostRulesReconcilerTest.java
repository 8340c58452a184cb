package io.fastdp.firewall;

import static io.fastdp.firewall.SampleRules.EXPOSED;
import static io.fastdp.firewall.SampleRules.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.backend.RuleBackend;
import io.fastdp.firewall.iptables.FakeIpSet;
import io.fastdp.firewall.iptables.FakeIptables;
import io.fastdp.firewall.iptables.IpSet;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import io.fastdp.netlink.IpVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostRulesReconcilerTest {
    private final FakeIptables legacy = new FakeIptables(Flavour.LEGACY);
    private final FakeIptables nft = new FakeIptables(Flavour.NFT);
    private final FakeIpSet sets = new FakeIpSet();
    private final Tools tools = new Tools();
    private final Tools ofIpv6 = new Tools();
    private volatile HostRulesReconciler.State facts = SampleRules.state(List.of(), List.of(), false);
    private Optional<HostRulesReconciler> reconciler = Optional.empty();

    private final class Tools implements FirewallTools {
        boolean programs = true;
        List<String> droppingTables = List.of();
        Optional<RuleBackend> kernel = Optional.empty();

        @Override
        public Optional<Iptables> iptables(Flavour flavour) {
            return programs ? Optional.of(flavour == Flavour.LEGACY ? legacy : nft) : Optional.empty();
        }

        @Override
        public Optional<IpSet> ipset() {
            return Optional.of(sets);
        }

        @Override
        public Optional<RuleBackend> nftables() {
            return kernel;
        }

        @Override
        public List<String> droppingTables(String bridge) {
            return droppingTables;
        }
    }

    /** A kernel that refuses all requests, or none. */
    private static final class Kernel implements RuleBackend {
        private final boolean refuses;
        Optional<HostRules> rules = Optional.empty();

        Kernel(boolean refuses) {
            this.refuses = refuses;
        }

        @Override
        public String name() {
            return "nftables";
        }

        @Override
        public Outcome converge(HostRules wanted) throws IOException {
            if (refuses) {
                throw new IOException("no such family");
            }
            rules = Optional.of(wanted);
            return Outcome.SAME;
        }

        @Override
        public boolean remove() {
            boolean had = rules.isPresent();
            rules = Optional.empty();
            return had;
        }

        @Override
        public Duration interval() {
            return Duration.ofSeconds(1);
        }
    }

    private HostRulesReconciler reconciler(FirewallMode requested, RuleOptions options) {
        return reconciler(requested, options, ExternalPolicyMode.OFF);
    }

    private HostRulesReconciler reconciler(FirewallMode requested, RuleOptions options, ExternalPolicyMode hooks) {
        HostRulesReconciler made = new HostRulesReconciler(tools, ofIpv6, requested, options, hooks, () -> facts);
        reconciler = Optional.of(made);
        return made;
    }

    @AfterEach
    void end() {
        reconciler.ifPresent(HostRulesReconciler::close);
    }

    @Test
    void modeOffIsRecordedUntilTheNextAgent(@TempDir Path folder) {
        String prefix = folder.resolve("new/weave").toString();

        HostRulesReconciler.recordMode(prefix, FirewallMode.OFF);
        HostRulesReconciler.recordMode(prefix, FirewallMode.OFF);
        assertThat(HostRulesReconciler.isOff(prefix)).isTrue();

        HostRulesReconciler.recordMode(prefix, FirewallMode.AUTO);
        assertThat(HostRulesReconciler.isOff(prefix)).isFalse();
    }

    @Test
    void exposingWaitsForTheRules() throws IOException {
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN);

        facts = SampleRules.state(List.of(EXPOSED), List.of(), false);
        made.changed().toCompletableFuture().join();

        assertThat(legacy.save()).contains("MASQUERADE");
        assertThat(made.status()).isEqualTo(new RulesStatus("iptables-legacy", ""));
    }

    @Test
    void rulesOfIpv6AreThereOnlyWhileContainersHaveIt() {
        Kernel kernel = new Kernel(false);
        ofIpv6.programs = false;
        ofIpv6.kernel = Optional.of(kernel);
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN);
        made.reconcile();
        assertThat(kernel.rules).isEmpty();

        facts = new HostRulesReconciler.State(
                List.of(),
                List.of(),
                false,
                Optional.of(new HostRulesReconciler.Ipv6State(List.of(), List.of(), true)),
                List.of(),
                List.of());
        made.reconcile();
        assertThat(kernel.rules).isPresent();

        facts = SampleRules.state(List.of(), List.of(), false);
        made.reconcile();
        assertThat(kernel.rules).isEmpty();
    }

    @Test
    void aFlushIsRepairedAtTheNextCheck() throws IOException {
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN);
        made.reconcile();
        String before = legacy.save();
        legacy.flushAll();

        Duration delay = made.reconcile();

        assertThat(legacy.save()).isEqualTo(before);
        assertThat(delay).isLessThanOrEqualTo(Duration.ofSeconds(4));
    }

    @Test
    void aCheckOfCorrectRulesWritesNothing() {
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN);
        made.reconcile();
        int before = legacy.restores;

        made.reconcile();

        assertThat(legacy.restores).isEqualTo(before);
    }

    @Test
    void aHeldLockIsReportedAndRetriedSoon() {
        HostRulesReconciler made = reconciler(FirewallMode.LEGACY, PLAIN);
        legacy.locked = true;

        Duration delay = made.reconcile();

        assertThat(made.status().backend()).isEqualTo("iptables-legacy");
        assertThat(made.status().problem()).startsWith("not in place: another program holds the xtables lock");
        assertThat(delay).isEqualTo(Duration.ofSeconds(1));
        legacy.locked = false;
        made.reconcile();
        assertThat(made.status()).isEqualTo(new RulesStatus("iptables-legacy", ""));
    }

    @Test
    void missingProgramsAreReported() {
        tools.programs = false;
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN);

        made.reconcile();

        assertThat(made.status()).asString().startsWith("none (no rules: this host has no iptables");
    }

    @Test
    void aHostWithoutRulesGetsATableOfNftables() {
        Kernel kernel = new Kernel(false);
        tools.kernel = Optional.of(kernel);

        reconciler(FirewallMode.AUTO, PLAIN).reconcile();

        assertThat(kernel.rules).isPresent();
        assertThat(legacy.restores + nft.restores).isZero();
    }

    @Test
    void aKernelThatRefusesItsOwnTablesIsNotAskedAgain() {
        tools.kernel = Optional.of(new Kernel(true));
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN);

        made.reconcile();
        made.reconcile();

        assertThat(made.status()).isEqualTo(new RulesStatus("iptables-legacy", ""));
    }

    @Test
    void rulesMoveToIptablesOnceTheHostUsesIt() {
        Kernel kernel = new Kernel(false);
        tools.kernel = Optional.of(kernel);
        BackendSelector selector = new BackendSelector(tools, IpVersion.IPV4, FirewallMode.AUTO, PLAIN);
        check(selector);
        nft.forwardPolicy = "DROP";
        flush(nft);

        check(selector);

        assertThat(selector.current().map(RuleBackend::name)).contains("iptables-nft");
    }

    private static void check(BackendSelector selector) {
        try {
            selector.scan();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Creates the table. */
    private static void flush(FakeIptables tables) {
        try {
            tables.restore("*filter\nCOMMIT\n");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void leftoversWhereTheRulesAreNotKeptAreRemoved() throws IOException {
        nft.restore(SampleRules.leftovers());
        HostRulesReconciler made = reconciler(FirewallMode.LEGACY, PLAIN);

        made.reconcile();

        assertThat(nft.save()).doesNotContain(":WEAVE -", "WEAVE-CANARY").contains("KUBE-FORWARD");
        assertThat(legacy.save()).contains("WEAVE-CANARY");
    }

    @Test
    void aPolicyControllerInOtherTablesIsNamed() throws IOException {
        nft.restore(SampleRules.leftovers());
        HostRulesReconciler made = reconciler(FirewallMode.LEGACY, SampleRules.POLICY);

        made.reconcile();

        assertThat(made.status()).asString().contains("the policy controller's rules are in iptables-nft");
    }

    @Test
    void aTableThatDropsContainersPacketsIsReportedWithARemedy() {
        tools.droppingTables = List.of("inet firewalld");
        HostRulesReconciler made = reconciler(FirewallMode.LEGACY, PLAIN);

        made.reconcile();

        assertThat(made.status())
                .asString()
                .startsWith("iptables-legacy (table inet firewalld of nftables drops forwarded packets")
                .contains("firewall-cmd --permanent --zone=trusted --add-interface=weave");
    }

    /** The rules that Weave Net's router and policy controller leave on a node. */
    private static final String CONTROLLED = """
            *filter
            :WEAVE-NPC - [0:0]
            :WEAVE-NPC-DEFAULT - [0:0]
            :WEAVE-NPC-EGRESS - [0:0]
            -A INPUT -i weave -j WEAVE-NPC-EGRESS
            -A FORWARD -i weave -m comment --comment "NOTE: this must go before '-j KUBE-FORWARD'" -j WEAVE-NPC-EGRESS
            -A FORWARD -o weave -m comment --comment "NOTE: this must go before '-j KUBE-FORWARD'" -j WEAVE-NPC
            -A FORWARD -o weave -m state --state NEW -j NFLOG --nflog-group 86
            -A FORWARD -o weave -j DROP
            -A WEAVE-NPC -m state --state NEW -j WEAVE-NPC-DEFAULT
            COMMIT
            """;

    @Test
    void hooksOfAControllerStayUntilItsStateIsKnown() throws IOException {
        nft.restore(CONTROLLED);
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN, ExternalPolicyMode.AS_FOUND);
        String before = nft.save();

        made.reconcile();

        assertThat(nft.save()).isEqualTo(before);
        assertThat(legacy.save()).doesNotContain("WEAVE");
        assertThat(made.status().backend()).contains("unchanged until it is known");
        assertThat(made.hasPolicyLeftovers().toCompletableFuture().join()).isTrue();
    }

    @Test
    void afterAControllerEndedItsHooksChainsAndSetsAreRemovedInBothFlavours() throws IOException {
        legacy.restore(CONTROLLED);
        nft.restore(CONTROLLED);
        sets.policySets.addAll(List.of("weave-a", "weave-b"));
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN, ExternalPolicyMode.AS_FOUND);

        assertThat(made.setPolicyController(false).toCompletableFuture().join()).isTrue();
        assertThat(legacy.save()).contains("-A FORWARD -i weave -o weave -j ACCEPT", ":WEAVE-NPC");
        assertThat(made.removeLeftovers().toCompletableFuture().join()).isTrue();

        assertThat(legacy.save() + nft.save()).doesNotContain("NPC", "NFLOG", "-o weave -j DROP");
        assertThat(sets.policySets).isEmpty();
        assertThat(made.hasPolicyLeftovers().toCompletableFuture().join()).isFalse();
        assertThat(made.removeLeftovers().toCompletableFuture().join()).isFalse();
    }

    @Test
    void rulesJumpToAControllerThatIsFoundLater() throws IOException {
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN, ExternalPolicyMode.AS_FOUND);
        made.reconcile();
        assertThat(legacy.save()).doesNotContain("NPC");

        assertThat(made.setPolicyController(true).toCompletableFuture().join()).isTrue();

        assertThat(legacy.save()).contains("-j WEAVE-NPC\n", "-A FORWARD -o weave -j DROP");
    }

    @Test
    void failedRemovalsAreReported() throws IOException {
        legacy.restore(CONTROLLED);
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN, ExternalPolicyMode.AS_FOUND);
        legacy.locked = true;

        assertThat(made.setPolicyController(false).toCompletableFuture().join()).isFalse();

        assertThat(made.removeLeftovers())
                .failsWithin(Duration.ofSeconds(10))
                .withThrowableThat()
                .withMessageContaining("xtables lock");
    }

    @Test
    void hooksOfAControllerStayWhileTheTablesCannotBeRead() throws IOException {
        nft.restore(CONTROLLED);
        nft.unreadable = true;
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN, ExternalPolicyMode.AS_FOUND);

        made.reconcile();

        assertThat(made.status().problem()).contains("iptables-nft-save: killed");
        assertThat(legacy.restores).isZero();
        assertThat(made.hasPolicyLeftovers()).failsWithin(Duration.ofSeconds(10));
    }

    @Test
    void theBackendIsNotGuessed() {
        legacy.unreadable = true;
        HostRulesReconciler made = reconciler(FirewallMode.AUTO, PLAIN);

        made.reconcile();
        assertThat(made.status()).asString().isEqualTo("none (not in place: iptables-legacy-save: killed)");
        assertThat(nft.restores).isZero();

        legacy.unreadable = false;
        made.reconcile();
        assertThat(made.status()).isEqualTo(new RulesStatus("iptables-legacy", ""));
    }

    @Test
    void unreadableTablesOfTheOtherFlavourAreReportedOnly() {
        legacy.unreadable = true;
        HostRulesReconciler made = reconciler(FirewallMode.NFT, PLAIN);

        made.reconcile();

        assertThat(made.status()).isEqualTo(new RulesStatus("iptables-nft", "iptables-legacy-save: killed"));
        assertThat(nft.restores).isPositive();
    }
}
