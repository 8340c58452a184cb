package io.fastdp.diagnostics.drops;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftTrace;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.packet.ProbePacket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds a temporary nftables table that flags a sample of the watched packets for the trace. It drops nothing, and the kernel
 * deletes it with the socket that has committed it. Each instance builds one table.
 */
final class SamplingTable {
    /** The counter of the container's packets that exceeded the rate limit. */
    private static final String SKIPPED = "skipped";

    /** Each flagged packet causes dozens of messages. */
    private static final int PER_SECOND = 20;

    private static final int BURST = 50;

    /** Before all usual chains, including reassembly (-400). */
    private static final int PRIORITY = -1000;

    private static final String SAMPLE = "sample";
    private static final String PORTS = "ports";
    private static final PacketField TCP_FLAGS = PacketField.transport(13, 1);
    private static final int SYN = 2;

    private final WatchedTraffic traffic;
    private final NftFamily family;
    private final TableChanges table;
    private final List<NftChange> changes = new ArrayList<>();

    SamplingTable(TableName name, WatchedTraffic traffic) {
        this.traffic = traffic;
        this.family = name.family();
        this.table = new TableChanges(name);
        changes.add(table.addTemporaryTable());
        changes.add(table.addCounter(SKIPPED));
        // Separate limits keep a bulk transfer from crowding new connections and datagrams out of the sample.
        add(
                NftChain.of(SAMPLE),
                List.of(
                        flag(protocol(ProbePacket.TCP, false)),
                        flag(protocol(ProbePacket.TCP, true).anyBit(TCP_FLAGS, FieldValue.u8(SYN), true)),
                        flag(protocol(ProbePacket.TCP, true)),
                        NftRule.builder().count(SKIPPED).goOn()));
        if (traffic.protocol() != 0) {
            add(
                    NftChain.of(PORTS),
                    Stream.of(PacketField.DESTINATION_PORT, PacketField.SOURCE_PORT)
                            .map(field -> protocol(traffic.protocol(), true)
                                    .equal(field, FieldValue.be16(traffic.port()), true)
                                    .goTo(SAMPLE))
                            .toList());
        }
    }

    /** For the family {@code netdev}: flags what the container sends, whichever source address it uses. */
    List<NftChange> atPorts() {
        List<NftRule> rules = List.of(
                flag(ofType(EtherTypes.ARP)),
                sample(traffic.other()
                        .map(other -> with(rule(other), PacketField::destination, other))
                        .orElseGet(NftRule::builder)));
        for (ContainerDevice each : traffic.interfaces()) {
            changes.add(table.addIngressChain(each.port(), each.port(), PRIORITY));
            rules.forEach(rule -> changes.add(table.appendRule(each.port(), rule)));
        }
        return changes;
    }

    /**
     * For the other families. Each chain has the name of its hook.
     *
     * @param includesSent whether to flag the container's outgoing packets, too
     * @param includesTunnel whether to flag the packets between nodes, which lose their flag when they are encapsulated
     */
    List<NftChange> at(Set<NftHook> hooks, boolean includesSent, boolean includesTunnel) {
        for (NftHook hook : hooks) {
            List<NftRule> rules = new ArrayList<>(between(PacketField::destination, PacketField::source));
            // A packet to a Service has the other end's address only after the prerouting hook.
            if (includesSent || (traffic.other().isPresent() && hook != NftHook.PREROUTING)) {
                rules.addAll(between(PacketField::source, PacketField::destination));
            }
            if (includesTunnel && (hook == NftHook.PREROUTING || hook == NftHook.OUTPUT)) {
                rules.add(flag(protocol(PacketFlow.ESP, true)));
                rules.add(flag(protocol(ProbePacket.UDP, true)
                        .between(
                                PacketField.DESTINATION_PORT,
                                FieldValue.be16(traffic.meshPort()),
                                FieldValue.be16(traffic.meshPort() + 1),
                                true)));
            }
            add(NftChain.at(hook, PRIORITY, false, hook.name()), rules);
        }
        return changes;
    }

    private List<NftRule> between(
            Function<IpVersion, PacketField> ownField, Function<IpVersion, PacketField> otherField) {
        List<NftRule> rules = new ArrayList<>();
        for (InetAddress own : traffic.addresses()) {
            IpVersion version = IpVersion.of(own);
            if ((seesFrames() || family == NftFamily.of(version))
                    && IpVersion.of(traffic.other().orElse(own)) == version) {
                NftRule.Builder rule = with(rule(own), ownField, own);
                rules.add(sample(traffic.other()
                        .map(other -> with(rule, otherField, other))
                        .orElse(rule)));
            }
        }
        return rules;
    }

    private boolean seesFrames() {
        return family == NftFamily.BRIDGE || family == NftFamily.NETDEV;
    }

    /** Starts a rule for packets of this address's IP version. */
    private NftRule.Builder rule(InetAddress address) {
        return seesFrames() ? ofType(IpVersion.of(address).etherType()) : NftRule.builder();
    }

    private static NftRule.Builder with(
            NftRule.Builder rule, Function<IpVersion, PacketField> field, InetAddress address) {
        return rule.equal(field.apply(IpVersion.of(address)), FieldValue.address(address), true);
    }

    private static NftRule.Builder ofType(int etherType) {
        return NftRule.builder().equal(PacketField.ETHER_TYPE, FieldValue.be16(etherType), true);
    }

    private static NftRule.Builder protocol(int number, boolean is) {
        return NftRule.builder().equal(PacketField.PROTOCOL, FieldValue.u8(number), is);
    }

    private NftRule sample(NftRule.Builder packets) {
        return packets.goTo(traffic.protocol() == 0 ? SAMPLE : PORTS);
    }

    private static NftRule flag(NftRule.Builder packets) {
        return packets.limit(PER_SECOND, BURST).trace().accept();
    }

    private void add(NftChain chain, List<NftRule> rules) {
        changes.add(table.addChain(chain));
        rules.forEach(rule -> changes.add(table.appendRule(chain.name(), rule)));
    }

    /** Whether an event of such a table shows that the container has sent or received a watched packet. */
    static boolean showsTraffic(NftTrace.Event event) {
        return event.chain().equals(SAMPLE);
    }
}
