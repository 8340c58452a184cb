package io.fastdp.diagnostics.drops;

import static io.fastdp.netlink.nft.PacketField.TCP_FLAGS;

import com.google.common.collect.Iterables;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.SavedDeviceChains;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.conntrack.TrackedConnection;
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
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds a temporary nftables table that flags a sample of the watched packets for the trace. It drops nothing, and the kernel
 * deletes it with the socket that has committed it. Each instance builds one table.
 *
 * <p>Every packet of the node passes the base chains, so they have few rules, and these compare addresses first. The kernel does
 * that inline, whereas it calls a function for a protocol or a device.
 *
 * <p>The table of an IP family on the node has the most chains. If a port is watched, {@code ports} precedes {@code sample}.
 *
 * <pre>
 * chain PREROUTING, OUTPUT  a watched packet → goto sample; from or to the peer → goto tunnel
 * chain FORWARD             a translated connection → goto after-nat
 * chain after-nat           a watched packet → goto sample
 * chain tunnel              VXLAN, sleeve or ESP, within the rate limit → trace
 * chain ports               from or to the watched port → goto sample
 * chain sample              TCP → goto sample-tcp; within the rate limit → trace; count as skipped
 * chain sample-tcp          SYN within its rate limit → trace; within the rate limit → trace; count as skipped
 * </pre>
 */
final class SamplingTable {
    /** The counter of the container's packets that exceeded the rate limit. */
    private static final String SKIPPED = "skipped";

    /** Each flagged packet causes dozens of messages. */
    private static final int PER_SECOND = 10;

    private static final int BURST = 20;

    private static final String SAMPLE = "sample";
    private static final String SAMPLE_TCP = "sample-tcp";
    private static final String PORTS = "ports";
    private static final String TUNNEL = "tunnel";
    private static final String AFTER_NAT = "after-nat";
    private static final int SYN = 2;
    private static final FieldValue TRANSLATED =
            FieldValue.u32(TrackedConnection.SOURCE_NAT | TrackedConnection.DESTINATION_NAT);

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
        NftRule skip = NftRule.builder().count(SKIPPED).goOn();
        add(
                NftChain.of(SAMPLE_TCP),
                List.of(
                        flag(protocol(IpProtocols.TCP).hasAnyBit(TCP_FLAGS, FieldValue.u8(SYN))),
                        flag(NftRule.builder()),
                        skip));
        add(NftChain.of(SAMPLE), List.of(protocol(IpProtocols.TCP).goTo(SAMPLE_TCP), flag(NftRule.builder()), skip));
        if (traffic.protocol() != 0) {
            add(
                    NftChain.of(PORTS),
                    Stream.of(PacketField.DESTINATION_PORT, PacketField.SOURCE_PORT)
                            .map(field -> protocol(traffic.protocol())
                                    .is(field, FieldValue.be16(traffic.port()))
                                    .goTo(SAMPLE))
                            .toList());
        }
    }

    /** For the family {@code netdev}: flags what the container sends, whichever source address it uses. */
    List<NftChange> atPorts(SavedDeviceChains saved) {
        NftRule arp = flag(ofType(NftRule.builder(), EtherTypes.ARP));
        List<NftRule> rules = traffic.other()
                .map(other -> List.of(
                        sample(ofVersion(with(NftRule.builder(), PacketField::destination, other), other)), arp))
                .orElseGet(() -> List.of(arp, sample(NftRule.builder())));
        for (ContainerDevice each : traffic.interfaces()) {
            changes.add(table.addIngressChain(each.port(), each.port(), HookPriority.SAMPLING));
            saved.loadable(rules, /* isEgress= */ false)
                    .forEach(rule -> changes.add(table.appendRule(each.port(), rule)));
        }
        return changes;
    }

    /** For the family {@code bridge}: flags what the container is sent, and optionally what it sends. */
    List<NftChange> onBridge(boolean includesSent) {
        add(NftHook.PREROUTING, sample(includesSent ? bothWays() : received()));
        return changes;
    }

    /** For an IP family in the container. */
    List<NftChange> inContainer() {
        add(NftHook.PREROUTING, sample(received()));
        add(NftHook.OUTPUT, sample(sent()));
        return changes;
    }

    /**
     * For an IP family on the node. Packets that another table has sampled are left out.
     *
     * @param sampledBridge the bridge, if its packets have been sampled
     * @param mayTranslate whether conntrack is in use; a rule that refers to it would otherwise turn it on
     */
    List<NftChange> onNode(Optional<String> sampledBridge, boolean mayTranslate) {
        // A packet loses its flag when it is encapsulated.
        add(
                NftChain.of(TUNNEL),
                List.of(
                        flag(protocol(IpProtocols.UDP)
                                .isBetween(
                                        PacketField.DESTINATION_PORT,
                                        FieldValue.be16(traffic.meshPort()),
                                        FieldValue.be16(traffic.meshPort() + 1))),
                        flag(protocol(IpProtocols.ESP))));
        add(
                NftHook.PREROUTING,
                Iterables.concat(
                        sample(sampledBridge
                                .map(bridge -> received().map(rule -> rule.incomingIsNot(bridge)))
                                .orElseGet(this::bothWays)),
                        tunnel(PacketField::source)));
        // Only here does a packet of a Service or a masqueraded reply have the addresses of both ends.
        add(NftChain.of(AFTER_NAT), sample(bothWays()));
        add(
                NftHook.FORWARD,
                mayTranslate
                        ? List.of(NftRule.builder()
                                .hasAnyBit(PacketField.CONNECTION_STATUS, TRANSLATED)
                                .goTo(AFTER_NAT))
                        : List.of());
        add(NftHook.OUTPUT, Iterables.concat(sample(received()), tunnel(PacketField::destination)));
        return changes;
    }

    private List<NftRule> tunnel(Function<IpVersion, PacketField> peerField) {
        List<InetAddress> peers = traffic.peers().stream()
                .filter(peer -> NftFamily.of(IpVersion.of(peer)) == family)
                .toList();
        if (peers.isEmpty()) {
            return List.of();
        }
        NftRule.Builder packets =
                peers.size() == 1 ? with(NftRule.builder(), peerField, peers.get(0)) : NftRule.builder();
        return List.of(packets.goTo(TUNNEL));
    }

    private Stream<NftRule.Builder> received() {
        return between(PacketField::destination, PacketField::source);
    }

    private Stream<NftRule.Builder> sent() {
        return between(PacketField::source, PacketField::destination);
    }

    private Stream<NftRule.Builder> bothWays() {
        return Stream.concat(received(), sent());
    }

    private Stream<NftRule.Builder> between(
            Function<IpVersion, PacketField> ownField, Function<IpVersion, PacketField> otherField) {
        return traffic.addresses().stream()
                .filter(own -> seesFrames() || family == NftFamily.of(IpVersion.of(own)))
                .filter(own -> IpVersion.of(traffic.other().orElse(own)) == IpVersion.of(own))
                .map(own -> {
                    NftRule.Builder rule = with(NftRule.builder(), ownField, own);
                    return ofVersion(
                            traffic.other()
                                    .map(other -> with(rule, otherField, other))
                                    .orElse(rule),
                            own);
                });
    }

    private boolean seesFrames() {
        return family == NftFamily.BRIDGE || family == NftFamily.NETDEV;
    }

    private NftRule.Builder ofVersion(NftRule.Builder rule, InetAddress address) {
        return seesFrames() ? ofType(rule, IpVersion.of(address).etherType()) : rule;
    }

    private static NftRule.Builder with(
            NftRule.Builder rule, Function<IpVersion, PacketField> field, InetAddress address) {
        return rule.is(field.apply(IpVersion.of(address)), FieldValue.address(address));
    }

    private static NftRule.Builder ofType(NftRule.Builder rule, int etherType) {
        return rule.is(PacketField.ETHER_TYPE, FieldValue.be16(etherType));
    }

    private static NftRule.Builder protocol(int number) {
        return NftRule.builder().is(PacketField.PROTOCOL, FieldValue.u8(number));
    }

    private List<NftRule> sample(Stream<NftRule.Builder> selections) {
        return selections.map(this::sample).toList();
    }

    private NftRule sample(NftRule.Builder packets) {
        return packets.goTo(traffic.protocol() == 0 ? SAMPLE : PORTS);
    }

    private static NftRule flag(NftRule.Builder packets) {
        return packets.limit(PER_SECOND, BURST).trace().accept();
    }

    private void add(NftHook hook, Iterable<NftRule> rules) {
        add(NftChain.accepting(hook, HookPriority.SAMPLING, hook.name()), rules);
    }

    private void add(NftChain chain, Iterable<NftRule> rules) {
        changes.add(table.addChain(chain));
        rules.forEach(rule -> changes.add(table.appendRule(chain.name(), rule)));
    }

    /** Whether an event of such a table shows that the container has sent or received a watched packet. */
    static boolean showsTraffic(NftTrace.Event event) {
        return event.chain().equals(SAMPLE) || event.chain().equals(SAMPLE_TCP);
    }
}
