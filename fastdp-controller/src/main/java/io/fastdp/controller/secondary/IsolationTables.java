package io.fastdp.controller.secondary;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nftables tables that keep a secondary network's packets out of the host's IP stack, its connection tracking and
 * its NAT rules. They stay when the agent exits. Broadcasts and multicasts still reach the bridge device, and so the
 * agent's packet sockets, before they are dropped. Confined to one thread; blocks on the kernel.
 */
public final class IsolationTables implements Closeable {
    private static final String NAME = "fastdp-secondary";
    private static final TableName PACKETS = new TableName(NftFamily.INET, NAME);
    private static final TableName FRAMES = new TableName(NftFamily.BRIDGE, NAME);
    private static final List<TableName> TABLES = List.of(PACKETS, FRAMES);

    /** Before reassembly (-400), connection tracking (-200) and the rules of other programs. */
    private static final int PRIORITY = -500;

    /** After the rules of other programs. */
    private static final int LAST_PRIORITY = 10_000;

    private static final int PACKET_HOST = 0; // linux/if_packet.h

    /** A bridge passes frames for these addresses of IEEE 802.1D to the host as if the port had no bridge. */
    private static final FieldValue FIRST_RESERVED = FieldValue.mac(MacAddress.parse("01:80:c2:00:00:00"));

    private static final FieldValue LAST_RESERVED = FieldValue.mac(MacAddress.parse("01:80:c2:00:00:0f"));

    private final NftNetlink nft;
    private final List<Chain> wanted;

    /** The tables as the kernel reported them after the last write; empty if that is unknown. */
    private List<Content> installed = List.of();

    private int generation;

    private record Chain(TableName table, NftChain definition, List<NftRule> rules) {
        Chain(TableName table, NftHook hook, String name, NftRule... rules) {
            this(table, NftChain.at(hook, PRIORITY, false, name), List.of(rules));
        }
    }

    private record Content(List<NftChain> chains, Map<String, List<NftRule>> rules) {}

    IsolationTables(NftNetlink nft, String bridge) {
        this.nft = nft;
        this.wanted = Stream.concat(chains(bridge).stream(), lastChains(bridge).stream())
                .toList();
    }

    /** With {@code bridge-nf-call-iptables}, the IP hooks also see bridged frames, from the bridge to the bridge. */
    private static List<Chain> chains(String bridge) {
        return List.of(
                new Chain(
                        PACKETS,
                        NftHook.PREROUTING,
                        "prerouting",
                        FirewallHook.PREROUTING4.countEntered(bridge),
                        FirewallHook.PREROUTING6.countEntered(bridge),
                        // NAT applies only to tracked packets.
                        NftRule.builder()
                                .incoming(bridge, true)
                                .untracked()
                                .markBits(~0, ReturnRoutes.MARK)
                                .accept(),
                        // A port that another program has taken out of the bridge.
                        fromOwnLink().drop()),
                new Chain(
                        PACKETS,
                        NftHook.INPUT,
                        "input",
                        NftRule.builder().incoming(bridge, true).drop()),
                new Chain(
                        PACKETS,
                        NftHook.FORWARD,
                        "forward",
                        NftRule.builder()
                                .incoming(bridge, true)
                                .outgoing(bridge, false)
                                .drop(),
                        NftRule.builder()
                                .outgoing(bridge, true)
                                .incoming(bridge, false)
                                .drop(),
                        FirewallHook.FORWARD4.countEntered(bridge),
                        FirewallHook.FORWARD6.countEntered(bridge)),
                new Chain(
                        FRAMES,
                        NftHook.INPUT,
                        "input",
                        // Routing could answer these with ICMP errors before the forward chain sees them.
                        fromOwnLink()
                                .equal(PacketField.PACKET_TYPE, FieldValue.u8(PACKET_HOST), true)
                                .drop(),
                        fromOwnLink()
                                .between(PacketField.link(0, MacAddress.BYTES), FIRST_RESERVED, LAST_RESERVED, true)
                                .drop()));
    }

    /** The chains that see what the host's firewall has let through. */
    private static List<Chain> lastChains(String bridge) {
        return List.of(
                new Chain(
                        PACKETS,
                        NftChain.at(NftHook.PREROUTING, LAST_PRIORITY, false, "after-prerouting"),
                        List.of(
                                FirewallHook.PREROUTING4.countPassed(bridge),
                                FirewallHook.PREROUTING6.countPassed(bridge),
                                NftRule.builder()
                                        .incoming(bridge, true)
                                        .markBits(~0, 0)
                                        .goOn())),
                new Chain(
                        PACKETS,
                        NftChain.at(NftHook.FORWARD, LAST_PRIORITY, false, "after-forward"),
                        List.of(FirewallHook.FORWARD4.countPassed(bridge), FirewallHook.FORWARD6.countPassed(bridge))));
    }

    /** A value without the terminating NUL matches all names that begin with it. */
    private static NftRule.Builder fromOwnLink() {
        FieldValue prefix = FieldValue.of(DeviceNames.PREFIX.getBytes(StandardCharsets.US_ASCII));
        return NftRule.builder().equal(PacketField.INCOMING_NAME, prefix, true);
    }

    /** Writes the tables unless they are as this object last wrote them. Returns whether it wrote them. */
    boolean ensure() throws NetlinkException {
        int now = nft.generation(); // read first, so that the next call notices a change during this one
        boolean isIntact = !installed.isEmpty() && (now == generation || read().equals(installed));
        if (!isIntact) {
            installed = List.of();
            write();
            // Another program may remove rules between the write and the read.
            List<Content> found = read();
            installed = incomplete(found).isEmpty() ? found : List.of();
        }
        generation = now;
        return !isIntact;
    }

    /** The packets in each counter of the {@link FirewallHook}s, by its name. */
    Map<String, Long> counters() throws NetlinkException {
        return nft.counters(PACKETS).stream().collect(Collectors.toMap(NftCounter::name, NftCounter::packets));
    }

    private void write() throws NetlinkException {
        try {
            nft.commit(changes(false));
        } catch (RefusedChangeException e) {
            // A packet in flight can miss a table that is replaced (ADR 40), so this is only for chains of another
            // type.
            nft.commit(changes(true));
        }
    }

    private List<NftChange> changes(boolean replace) {
        List<NftChange> changes = new ArrayList<>();
        for (TableName table : TABLES) {
            TableChanges make = new TableChanges(table);
            changes.addAll(replace ? make.emptyTable() : List.of(make.addTable()));
        }
        for (FirewallHook hook : FirewallHook.values()) {
            TableChanges make = new TableChanges(PACKETS);
            changes.addAll(List.of(make.addCounter(hook.entered()), make.addCounter(hook.passed())));
        }
        for (Chain chain : wanted) {
            TableChanges make = new TableChanges(chain.table());
            String name = chain.definition().name();
            changes.addAll(List.of(make.addChain(chain.definition()), make.flushChain(name)));
            chain.rules().forEach(rule -> changes.add(make.appendRule(name, rule)));
        }
        return changes;
    }

    private List<Content> read() throws NetlinkException {
        List<Content> found = new ArrayList<>();
        for (TableName table : TABLES) {
            found.add(new Content(nft.chains(table), nft.rules(table)));
        }
        return found;
    }

    /** The tables in which a chain has another number of rules than it should. */
    private List<TableName> incomplete(List<Content> found) {
        return wanted.stream()
                .filter(chain -> chain.rules().size()
                        != found.get(TABLES.indexOf(chain.table()))
                                .rules()
                                .getOrDefault(chain.definition().name(), List.of())
                                .size())
                .map(Chain::table)
                .distinct()
                .toList();
    }

    /** The tables that this host lacks, or from which rules were removed. */
    public static List<TableName> missing(NetlinkKernel kernel, String bridge) throws NetlinkException {
        try (IsolationTables tables = new IsolationTables(NftNetlink.open(kernel), bridge)) {
            return tables.incomplete(tables.read());
        }
    }

    /** Whether this host has one of the tables. */
    static boolean exist(NetlinkKernel kernel) throws NetlinkException {
        return !present(kernel).isEmpty();
    }

    /** Removes the tables; returns what was removed, for the operator. The bridge must be gone by then. */
    public static List<String> remove(NetlinkKernel kernel) throws NetlinkException {
        List<TableName> present = present(kernel);
        if (!present.isEmpty()) {
            try (NftNetlink nft = NftNetlink.open(kernel)) {
                nft.commit(present.stream()
                        .map(table -> new TableChanges(table).deleteTable())
                        .toList());
            }
        }
        return present.stream().map(table -> "table " + table).toList();
    }

    private static List<TableName> present(NetlinkKernel kernel) throws NetlinkException {
        List<TableName> present = new ArrayList<>();
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            for (TableName table : TABLES) {
                if (!nft.chains(table).isEmpty()) {
                    present.add(table);
                }
            }
        } catch (NetlinkException e) {
            if (!NftErrors.isUnsupported(e)) {
                throw e;
            }
        }
        return present;
    }

    @Override
    public void close() {
        nft.close();
    }
}
