package io.fastdp.tests.e2e.host;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.GuardHooks;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SavedRuleset;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.guest.LauncherCluster;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Loads a listing of each registered nftables table as at boot, and then damages the tables in turn. The kernel must refuse the change or the agent must undo it, and
 * {@code fastdp reset} must leave no table. The repair times are printed, but not judged.
 */
@RunsIn(Configuration.VXLAN)
@Thorough
class AgentTablesIT {
    /** Longer than any audit interval, so that the tables have their final content when it passes without a change. */
    private static final Duration SETTLING = Duration.ofSeconds(5);

    /** No single node has all tables. */
    private enum Setup {
        PRIMARY,
        SECONDARY,
        KUBERNETES,
        PASSWORD,
        GUESTS,
        /** Only older kernels or releases have the table. {@code DirectKernelKernelTest} saves and damages the one in use. */
        NONE,
        /** The table needs WireGuard. {@code TwoHomesIT} saves and deletes it. */
        WIREGUARD,
        /** The table exists only while a container exceeds its share, and ends with the agent. {@code ContainerSharesIT} causes that. */
        CROWDED,
        /** Only a relay has the table. {@code BroadcastLoopIT} saves it, and tries to delete it. */
        RELAY
    }

    private enum Damage {
        FLUSH_CHAINS,
        FLUSH_SETS,
        DELETE_CHAINS_AND_SETS,
        DELETE_TABLE
    }

    /** A new entry of the registry does not compile until it is listed here, and fails unless the node has its tables. */
    private static Setup setupOf(AgentTable table) {
        return switch (table) {
            case VXLAN,
                    REFLECTED,
                    PROBES,
                    DIRECT,
                    SOURCES,
                    MULTICAST,
                    EBPF,
                    EBPF_ON_BRIDGE,
                    FLOWS,
                    SUBNETS,
                    PORTS,
                    HOST_ONLY,
                    ROUTED_RANGE,
                    HOST_RULES -> Setup.PRIMARY;
            case SECONDARY -> Setup.SECONDARY;
            case IPSEC, OFFLOAD -> Setup.PASSWORD;
            case POLICY -> Setup.KUBERNETES;
            case JOINED, STANDBY, GUEST_MTU, GATEWAY, ROUTED -> Setup.GUESTS;
            case DIRECT_ON_BRIDGE -> Setup.NONE;
            case SPLIT_HORIZON -> Setup.RELAY;
            case CONNTRACK, SHARES -> Setup.CROWDED;
            case WIREGUARD -> Setup.WIREGUARD;
        };
    }

    @Test
    void tablesOfAPrimaryNetworkAreDefended() throws IOException {
        try (DirectCluster cluster = DirectCluster.start(
                2,
                "--no-openvswitch",
                "--host-rules=nftables",
                "--no-masq-local",
                "--multicast-snooping",
                "--ebpf",
                "--flows",
                "--isolate-subnets",
                "--fixed-range=10.47.0.0/24",
                "--no-masq-fixed",
                "--ipalloc-range6=" + Lab.IPV6_RANGE)) {
            cluster.await(DIRECT);
            cluster.await(
                    DIRECT,
                    cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE),
                    cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE));
            cluster.node(1)
                    .run("sysctl", "-eqw", "net.bridge.bridge-nf-call-ip6tables=0")
                    .orFail();
            cluster.node(1).pod("member", "10.32.9.1/24");
            cluster.node(1).fastdp("expose", "--host-only", "192.168.77.1/24").orFail();
            GuardHooks.awaitIngress(cluster.node(1));
            awaitBridgeTable(cluster.node(1), cluster.agent(1), "fastdp-flows");

            damageEach(Setup.PRIMARY, cluster.node(1), cluster.agent(1));

            cluster.await(DIRECT);
            assertNoTableAfter(cluster.node(1), "reset");
            assertNoTableAfter(cluster.node(2), "hand-back");
        }
    }

    @Test
    void tablesOfASecondaryNetworkAreDefended() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(
                    List.of(), "--secondary", "--ipalloc-range=198.18.0.0/16", "--ipalloc-init=consensus=1");
            agent.awaitReady();

            damageEach(Setup.SECONDARY, node, agent);

            assertNoTableAfter(node, "reset", "--force");
        }
    }

    @Test
    void tablesOfEncryptionAreDefended() throws IOException {
        try (Cluster cluster = Cluster.start(Lab.open(Lab.Underlay.IPV6), 2, SharedPair.PASSWORD, "--esp-offload")) {
            damageEach(Setup.PASSWORD, cluster.node(1), cluster.agent(1));

            assertNoTableAfter(cluster.node(1), "reset");
            assertNoTableAfter(cluster.node(2), "hand-back");
        }
    }

    @Test
    void tablesOfNetworkPoliciesAreDefended() throws IOException {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes.allow("db", "web");
            Agent agent = kubernetes.launch();
            kubernetes.awaitEnforced();
            kubernetes.run("web-0").awaitPing(kubernetes.run("db-0"), agent::log);

            damageEach(Setup.KUBERNETES, kubernetes.node(), agent);

            agent.kill();
            kubernetes.node().run("nft", "flush table inet fastdp-policy").orFail();
            assertThat(kubernetes.node().fastdp("doctor").output())
                    .contains("table inet fastdp-policy was flushed")
                    .containsOnlyOnce("was flushed");
            String state = "--db-prefix="
                    + kubernetes.lab().directory(kubernetes.node().name()).resolve("weave");
            assertNoTableAfter(kubernetes.node(), "reset", "--force", state);
        }
    }

    @Test
    void tablesOfGuestsAreDefended() throws IOException {
        try (LauncherCluster cluster = new LauncherCluster()) {
            cluster.start("IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
            cluster.launch(1);
            cluster.launch(2);
            Node node = cluster.node(2).node();
            Lab.ipIn(node.name(), "link add vmbr up type bridge");
            node.fastdp("attach-bridge", "vmbr").orFail();
            awaitBridgeTable(node, cluster.node(2).agent(), "fastdp-guest-mtu");
            damageEach(Setup.GUESTS, node, cluster.node(2).agent());
            cluster.node(2).agent().stop();
            assertNoTableAfter(
                    node,
                    "reset",
                    "--force",
                    "--db-prefix=" + cluster.lab().directory(node.name()).resolve("weave"));
        }
    }

    /** Waits for a table that the agent creates at its next periodic check. */
    private static void awaitBridgeTable(Node node, Agent agent, String name) {
        Await.until(
                "the table " + name,
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> node.run("nft", "list", "table", "bridge", name).succeeded());
    }

    private static void assertNoTableAfter(Node node, String... command) {
        node.fastdp(command).orFail();
        assertThat(node.run("nft", "list", "tables").orFail().output()).doesNotContain("fastdp");
    }

    private static void damageEach(Setup setup, Node node, Agent agent) throws IOException {
        try (NftNetlink nft = node.inside(() -> NftNetlink.open(NetlinkKernel.host()))) {
            boolean hasTcx = new Tcx().isSupported();
            List<TableName> tables = Stream.of(AgentTable.values())
                    .filter(table -> setupOf(table) == setup && (table != AgentTable.VXLAN || hasPersistentOwners(nft)))
                    .filter(table -> (table != AgentTable.EBPF && table != AgentTable.EBPF_ON_BRIDGE) || hasTcx)
                    .flatMap(table -> table.names().stream())
                    .toList();
            Map<TableName, List<String>> intact = new HashMap<>();
            Await.until("settled tables", Lab.COMMAND_LIMIT, agent::log, () -> {
                tables.forEach(table -> intact.put(table, read(node, nft, table)));
                Await.pause(SETTLING);
                return tables.stream().allMatch(table -> read(node, nft, table).equals(intact.get(table)));
            });
            assertThat(nft.tables()).containsAll(tables);
            SavedRuleset.assertLoadsAtBoot(node);
            for (Damage damage : Damage.values()) {
                for (TableName table : tables) {
                    String what = damage + " of " + table;
                    try {
                        nft.commit(changes(damage, nft, table));
                        Duration time = Await.until(
                                "the repair after " + what,
                                Lab.COMMAND_LIMIT,
                                () -> intact.get(table) + "\n" + read(node, nft, table) + "\n" + agent.log(),
                                () -> read(node, nft, table).equals(intact.get(table)));
                        System.out.println(what + ": intact after " + time.toMillis() + " ms");
                    } catch (RefusedChangeException e) {
                        assertThat(e.errno()).as("%s: %s", what, e).isEqualTo(Errno.EPERM);
                        System.out.println(what + ": refused");
                    }
                }
            }
        }
    }

    /** On other kernels, IPsec policies take the place of {@link AgentTable#VXLAN}. */
    private static boolean hasPersistentOwners(NftNetlink nft) {
        TableChanges trial = new TableChanges(new TableName(NftFamily.IP, "trial"));
        try {
            nft.commit(List.of(trial.addOwnedTable(), trial.deleteTable()));
            return true;
        } catch (NetlinkException e) {
            assertThat(e).matches(any -> NftErrors.isUnsupported(e));
            return false;
        }
    }

    private static List<NftChange> changes(Damage damage, NftNetlink nft, TableName table) throws IOException {
        TableChanges make = new TableChanges(table);
        List<String> chains = Lists.transform(nft.chains(table), NftChain::name);
        List<String> sets = Lists.transform(nft.sets(table), NftSet::name);
        return switch (damage) {
            case FLUSH_CHAINS -> Lists.transform(chains, make::flushChain);
            case FLUSH_SETS -> Lists.transform(sets, make::flushSet);
            case DELETE_CHAINS_AND_SETS ->
                Stream.of(
                                Lists.transform(chains, make::flushChain),
                                Lists.transform(sets, make::deleteSet),
                                Lists.transform(chains, make::deleteChain))
                        .flatMap(List::stream)
                        .toList();
            case DELETE_TABLE -> List.of(make.deleteTable());
        };
    }

    /** The table's chains, sets and counters, in a fixed order and without the counters' values. */
    private static List<String> read(Node node, NftNetlink nft, TableName table) {
        String listing =
                node.run("nft", "--stateless", "--terse", "list table " + table).output();
        List<String> parts = new ArrayList<>();
        Pattern.compile("(?ms)^\t\\w.*?^\t}").matcher(listing).results().forEach(part -> parts.add(part.group()));
        try {
            for (NftSet set : nft.sets(table)) {
                // The elements of the flow history are counters too.
                parts.add(
                        set.name() + " " + (AgentTable.FLOWS.names().contains(table) ? "" : nft.elements(table, set)));
            }
        } catch (NetlinkException e) {
            throw new UncheckedIOException(e);
        }
        return parts.stream().sorted().toList();
    }
}
