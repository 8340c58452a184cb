package io.fastdp.firewall.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.testing.ForwardingTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes a table on the real kernel, and changes it with the program {@code nft}. */
class ManagedTableKernelTest {
    private static final NftSet PORTS = NftSet.of("ports", FieldType.PORT);

    private TestNamespace host;
    private NftNetlink nft;
    private ManagedTable table;

    @BeforeEach
    void install() throws IOException {
        host = TestNamespace.create();
        nft = host.nftables();
        table = new ManagedTable(nft, AgentTable.SECONDARY, NftFamily.INET);
        table.write(content(1, 2));
    }

    @AfterEach
    void close() {
        if (table != null) {
            nft.close();
            host.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flush table TABLE",
                "flush set TABLE ports",
                "add element TABLE ports { 9 }",
                "insert rule TABLE input accept",
                "flush chain TABLE input; add rule TABLE input tcp dport { 7, 8 } accept",
                "add chain TABLE input { policy drop; }",
                "add chain TABLE more { type filter hook output priority 0; policy drop; }",
                "delete chain TABLE input; add chain TABLE input"
            })
    void foreignChangeIsUndoneInPlace(String change) throws IOException {
        run("add counter TABLE witness");

        assertUndone(change);
    }

    @ParameterizedTest
    @ValueSource(strings = {"flush ruleset", "flush ruleset; add table TABLE; add set TABLE ports { type ipv4_addr; }"})
    void missingOrIncompatibleTableIsCreatedAnew(String change) throws IOException {
        assertUndone(change);
    }

    @Test
    void nothingIsCommittedWhileTheTableIsCorrect() throws IOException {
        table.write(content(2, 3));
        run("add table inet other");
        int generation = nft.generation();

        table.write(content(2, 3));

        assertThat(table.repair()).isFalse();
        assertThat(nft.generation()).isEqualTo(generation);
    }

    @ParameterizedTest
    @ValueSource(strings = {"flush set TABLE ports", "flush chain TABLE input; add rule TABLE input accept"})
    void foreignChangeBetweenOwnCommitsIsUndone(String change) throws IOException {
        assertThat(table.repair()).isFalse();
        table.write(withOtherRule(content(1, 2)));
        assertThat(table.repair()).isFalse();
        table.write(withOtherRule(content(1, 2, 3)));

        run(change);
        table.write(withOtherRule(content(1, 2, 3, 4)));

        assertThat(table.repair()).isTrue();
    }

    @Test
    void commitsOfTheAgentsTablesCostAnAuditOneRequestUntilTheTableIsReadOnce() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        NetlinkKernel kernel = protocol -> new ForwardingTransport(host.kernel().open(protocol)) {
            @Override
            public void send(ByteBuffer datagram) throws NetlinkException {
                requests.incrementAndGet();
                super.send(datagram);
            }
        };
        try (ManagedTable one = new ManagedTable(kernel, AgentTable.SECONDARY, NftFamily.INET);
                ManagedTable other = new ManagedTable(kernel, AgentTable.REFLECTED, NftFamily.BRIDGE)) {
            one.write(content(1));
            assertThat(one.repair()).isFalse();
            other.write(content(1));
            one.write(content(1, 2));
            requests.set(0);

            assertThat(one.repair()).isFalse();
            assertThat(requests).hasValue(1);

            for (int audit = 1; audit < ManagedTable.MAX_TRUSTING_AUDITS; audit++) {
                assertThat(one.repair()).isFalse();
            }
            assertThat(requests).hasValue(ManagedTable.MAX_TRUSTING_AUDITS);
            assertThat(one.repair()).isFalse();
            assertThat(requests.getAndSet(0)).isGreaterThan(ManagedTable.MAX_TRUSTING_AUDITS + 1);
            assertThat(one.repair()).isFalse();
            assertThat(requests).hasValue(1);
        }
    }

    /** A restarted agent rewrites all chains, and may want other hooks than its predecessor. */
    @Test
    void noPacketIsLostWhenAHookGoesAndItsTargetIsRewritten() throws IOException {
        TableContent unhooked = new TableContent()
                .chain(NftChain.of("check"), List.of(NftRule.builder().accept()));
        TableContent hooked = unhooked.copy()
                .chain(
                        NftChain.accepting(NftHook.INPUT, 0, "input"),
                        List.of(NftRule.builder().goTo("check")));

        host.repeatWithoutLoss(50, () -> {
            table.reconcile(hooked);
            table.reconcile(unhooked);
        });

        assertThat(run("list table TABLE")).contains("chain check").doesNotContain("chain input");
    }

    @Test
    void countedPacketsAreNoChange() throws IOException {
        table.write(new TableContent()
                .chain(
                        NftChain.at(NftHook.INPUT, 0, false, "input"),
                        List.of(NftRule.builder().count().accept())));
        assertThat(table.repair()).isFalse();

        host.run("sh", "-c", "ip link set lo up && ping -c1 127.0.0.1");
        run("add table inet other");

        assertThat(run("list table TABLE")).contains("counter packets 2");
        assertThat(table.repair()).isFalse();
    }

    @Test
    void writeSucceedsAfterAnUnnoticedFlush() throws IOException {
        run("flush ruleset");

        table.write(content(2, 3));

        assertThat(run("list ruleset")).contains("{ 2, 3 }", "@ports drop");
    }

    @Test
    void listingOfDeviceChainsLoadsWithoutTheDeviceAndARepairAttachesThemAgain() throws IOException {
        host.run("ip", "link", "add", "port", "type", "veth");
        NftSet links = NftSet.of("links", FieldType.INTERFACE_INDEX);
        // The second index would be negative if nft swapped its octets.
        Set<LinkIndex> indexes = Set.of(new LinkIndex(3), new LinkIndex(128));
        NftRule rule =
                NftRule.builder().isIn(links.name(), PacketField.INCOMING_LINK).forwardTo(new LinkIndex(3));
        ManagedTable devices = new ManagedTable(nft, AgentTable.OFFLOAD, NftFamily.NETDEV);
        devices.forgoOwner();
        devices.write(new TableContent()
                .fill(links, SetContent.of(indexes, FieldValue::link))
                .chain(new PortChain("full", "port", HookPriority.OFFLOAD, List.of(rule)))
                .chain(new PortChain("empty", "port", HookPriority.OFFLOAD, List.of())));
        assertThat(devices.repair()).isFalse();

        host.run(
                "sh",
                "-ec",
                "saved=$(nft list ruleset); echo \"$saved\" | unshare --net nft -f -; nft flush ruleset; echo \"$saved\" | nft -f -");
        devices.repair();

        assertThat(nft.chainsOn(AgentTable.OFFLOAD.in(NftFamily.NETDEV), "port"))
                .hasSize(2);
    }

    private record PortChain(String chainName, String device, HookPriority hook, List<NftRule> rules)
            implements TableContent.OnDevice {}

    @Test
    void teardownRemovesTheTablesOfItsScopesEvenIfTheyAreEmpty() throws IOException {
        run("add table inet other");
        for (AgentTable each : AgentTable.values()) {
            nft.commit(each.names().stream()
                    .map(name -> new TableChanges(name).addTable())
                    .toList());
        }

        AgentTable.removeAll(host.kernel(), AgentTable.Scope.DATA_PATH, AgentTable.Scope.FIREWALL);
        assertThat(nft.tables()).map(TableName::name).containsOnly("other", "fastdp-secondary");

        AgentTable.removeAll(host.kernel(), AgentTable.Scope.ISOLATION);
        assertThat(nft.tables()).map(TableName::name).containsOnly("other");
    }

    private void assertUndone(String change) throws IOException {
        String before = run("list ruleset");
        run(change);

        assertThat(table.repair()).isTrue();

        assertThat(run("list ruleset")).isEqualTo(before);
        assertThat(table.repair()).isFalse();
    }

    private String run(String command) throws IOException {
        return host.run("nft", command.replace("TABLE", "inet fastdp-secondary"));
    }

    private static TableContent withOtherRule(TableContent content) {
        return content.chain(
                NftChain.at(NftHook.INPUT, 0, false, "input"),
                List.of(NftRule.builder().drop()));
    }

    private static TableContent content(Integer... ports) {
        NftRule rule = NftRule.builder()
                .in(PORTS.name(), true, PacketField.DESTINATION_PORT)
                .drop();
        return new TableContent()
                .fill(PORTS, SetContent.of(Set.of(ports), FieldValue::be16))
                .chain(NftChain.at(NftHook.INPUT, 0, false, "input"), List.of(rule));
    }
}
