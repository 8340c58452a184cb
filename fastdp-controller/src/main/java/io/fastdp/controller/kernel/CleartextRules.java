package io.fastdp.controller.kernel;

import static io.fastdp.netlink.HeaderLengths.ICMP_HEADER;
import static io.fastdp.netlink.IpProtocols.UDP;
import static io.fastdp.netlink.nft.FieldValue.address;
import static io.fastdp.netlink.nft.FieldValue.be16;
import static io.fastdp.netlink.nft.FieldValue.u8;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.forwarding.plan.CleartextGuardPlan;
import io.fastdp.controller.kernel.EspTranslations.Translation;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Builds the table {@code fastdp-ipsec} for one IP version. Pure. For IPv4 and the default port, the filter is:
 *
 * <pre>
 * chain output        udp → goto udp-packets; icmp → goto icmp-packets
 * chain forward       decrypted udp → goto udp-packets
 * chain udp-packets   rt ipsec exists → accept; the port is or was 6784 → goto cleartext
 * chain icmp-packets  an error that quotes a packet to port 6784, or ESP in which that port is readable → goto cleartext
 * chain cleartext     to lo, vethwe-wg or a trusted subnet → accept; count and drop
 * </pre>
 *
 * <p>On a kernel without IPsec, no policy refuses incoming cleartext, so these chains replace {@code forward}:
 *
 * <pre>
 * chain input         udp to port 6784 → goto senders
 * chain senders       from a trusted subnet → accept; count and drop
 * </pre>
 *
 * <p>Four NAT chains precede those of the host. They bind protected VXLAN to its own addresses, and ESP to those that
 * {@link EspTranslations} has found. The kernel consults no further NAT chain for a connection that is bound.
 */
final class CleartextRules {

    private static final NftChain OUTPUT = HookPriority.CLEARTEXT.chain(NftHook.OUTPUT);
    private static final NftChain FORWARD = HookPriority.CLEARTEXT.chain(NftHook.FORWARD);

    private static final String UDP_CHAIN = "udp-packets";
    private static final String ICMP_CHAIN = "icmp-packets";
    private static final String CLEARTEXT = "cleartext";
    private static final String REFUSED = "refused";
    private static final String SENDERS = "senders";
    private static final String FORGED = "forged";

    /** The SPI, the sequence number, and the initialisation vector of AES-GCM. */
    private static final int ESP_HEADER = 16;

    private static final FieldValue YES = u8(1);
    private static final PacketField ICMP_TYPE = PacketField.transport(0, 1);

    private final CleartextGuardPlan plan;
    private final IpVersion version;
    private final NftSet sources;
    private final NftSet destinations;

    CleartextRules(CleartextGuardPlan plan, IpVersion version) {
        this.plan = plan;
        this.version = version;
        FieldType type = FieldType.address(version);
        this.sources = NftSet.of("esp-sources", type, type);
        this.destinations = NftSet.of("esp-destinations", type, type);
    }

    /** The filter alone, for a kernel whose nftables has no NAT or no access to conntrack. */
    TableContent withoutNat() {
        return filter(List.of(PacketField.DESTINATION_PORT));
    }

    /** The table for a kernel without IPsec, which may refuse the rules that ask whether a packet is encrypted. */
    TableContent withoutIpsec() {
        List<NftRule> senders = new ArrayList<>();
        trusted()
                .forEach(
                        prefix -> senders.add(NftRule.builder().sourceIn(prefix).accept()));
        senders.add(NftRule.builder().count(FORGED).drop());
        List<NftRule> input = new ArrayList<>();
        plan.udpPorts()
                .forEach(port ->
                        input.add(NftRule.builder().destinationPort(UDP, port).goTo(SENDERS)));
        if (version == IpVersion.IPV6) {
            input.addAll(SenderFilter.fragmentRules(FORGED));
        }
        return output(List.of(), List.of(PacketField.DESTINATION_PORT))
                .counter(FORGED)
                .chain(NftChain.of(SENDERS), senders)
                .chain(HookPriority.CLEARTEXT.chain(NftHook.INPUT), input);
    }

    /** The whole table. Translations of the other IP version are ignored. */
    TableContent with(Collection<Translation> translations) {
        Map<FieldValue, InetAddress> newSources = new HashMap<>();
        Map<FieldValue, InetAddress> newDestinations = new HashMap<>();
        for (Translation each : translations) {
            InetAddress local = each.hosts().local();
            InetAddress remote = each.hosts().remote();
            if (IpVersion.of(local) == version) {
                // In both directions, the kernel translates the destination first.
                newDestinations.put(pair(local, remote), each.wire().remote());
                newSources.put(pair(local, each.wire().remote()), each.wire().local());
                newDestinations.put(pair(each.wire().remote(), each.wire().local()), local);
                newSources.put(pair(each.wire().remote(), local), remote);
            }
        }
        TableContent table = filter(List.of(PacketField.DESTINATION_PORT, PacketField.ORIGINAL_DESTINATION_PORT));
        addMap(table, sources, newSources);
        addMap(table, destinations, newDestinations);
        for (NftHook hook : List.of(NftHook.OUTPUT, NftHook.POSTROUTING, NftHook.PREROUTING, NftHook.INPUT)) {
            String name = "nat-" + hook.name().toLowerCase(Locale.ROOT);
            table.natChain(HookPriority.IPSEC_NAT.chain(hook, name), natRules(hook));
        }
        if (version == IpVersion.IPV4
                && translations.stream()
                        .anyMatch(each ->
                                !each.wire().remote().equals(each.hosts().remote()))) {
            table.chain(
                    HookPriority.IPSEC_SOURCES.chain(NftHook.PREROUTING),
                    plan.udpPorts().stream().map(this::restoringSource).toList());
        }
        return table;
    }

    /**
     * The ESP offload decrypts a packet before NAT has given it the peer's address that the IPsec policies name. NAT cannot
     * do that afterwards, because the kernel checks the policies against the address from before NAT.
     */
    private NftRule restoringSource(int port) {
        return NftRule.builder()
                .destinationPort(UDP, port)
                .is(PacketField.DECRYPTED, YES)
                .writeFrom(
                        PacketField.IPV4_SOURCE_WITH_CHECKSUMS,
                        sources.name(),
                        PacketField.IPV4_SOURCE,
                        PacketField.IPV4_DESTINATION)
                .accept();
    }

    private static FieldValue pair(InetAddress source, InetAddress destination) {
        return FieldValue.joined(address(source), address(destination));
    }

    private void addMap(TableContent table, NftSet map, Map<FieldValue, InetAddress> entries) {
        table.set(map, (make, set) -> make.addMap(set, FieldType.address(version)))
                .fill(
                        map,
                        () -> entries.entrySet().stream()
                                .map(each -> NftElement.of(each.getKey()).toValue(address(each.getValue()))));
    }

    private TableContent filter(List<PacketField> portFields) {
        return output(List.of(NftRule.builder().is(PacketField.IPSEC_ROUTE, YES).accept()), portFields)
                // The ESP offload decrypts packets before routing, even those for an address that the host has lost.
                .chain(
                        FORWARD,
                        List.of(protocol(UDP).is(PacketField.DECRYPTED, YES).goTo(UDP_CHAIN)));
    }

    /** @param exceptions rules that accept UDP packets before their port is checked */
    private TableContent output(List<NftRule> exceptions, List<PacketField> portFields) {
        List<NftRule> udp = new ArrayList<>(exceptions);
        List<NftRule> icmp = new ArrayList<>();
        for (int port : plan.udpPorts()) {
            for (PacketField field : portFields) {
                udp.add(protocol(UDP).is(field, be16(port)).goTo(CLEARTEXT));
            }
            for (int type : errorTypes()) {
                icmp.add(quotingVxlan(type, UDP, 0, port));
                icmp.add(quotingVxlan(type, IpProtocols.ESP, ESP_HEADER, port));
            }
        }
        return new TableContent()
                .counter(REFUSED)
                .chain(NftChain.of(CLEARTEXT), cleartextRules())
                .chain(NftChain.of(UDP_CHAIN), udp)
                .chain(NftChain.of(ICMP_CHAIN), icmp)
                .chain(
                        OUTPUT,
                        List.of(
                                protocol(UDP).goTo(UDP_CHAIN),
                                protocol(version.icmp()).goTo(ICMP_CHAIN)));
    }

    private static NftRule.Builder protocol(int number) {
        return NftRule.builder().is(PacketField.PROTOCOL, u8(number));
    }

    /** Destination unreachable, time exceeded, parameter problem, and redirect or packet too big (RFC 792, 4443). */
    private List<Integer> errorTypes() {
        return version == IpVersion.IPV4 ? List.of(3, 5, 11, 12) : List.of(1, 2, 3, 4);
    }

    /**
     * If this host rejects a decrypted packet, its ICMP error carries the start of the frame back in cleartext. So does an
     * error about ESP that cannot be sent, because the ESP offload encrypts only after neighbour resolution.
     *
     * @param udpOffset where the UDP header starts in the payload of the quoted IP packet
     */
    private NftRule quotingVxlan(int icmpType, int protocol, int udpOffset, int port) {
        int portOffset = ICMP_HEADER + version.headerLength() + udpOffset + Short.BYTES;
        return NftRule.builder()
                .is(ICMP_TYPE, u8(icmpType))
                .is(PacketField.transport(ICMP_HEADER + version.protocolOffset(), 1), u8(protocol))
                .is(PacketField.transport(portOffset, 2), be16(port))
                .goTo(CLEARTEXT);
    }

    private List<NftRule> cleartextRules() {
        List<NftRule> rules = new ArrayList<>();
        rules.add(NftRule.builder().outgoingIs("lo").accept());
        rules.add(NftRule.builder().outgoingIs(DeviceNames.WIREGUARD).accept());
        trusted()
                .forEach(prefix ->
                        rules.add(NftRule.builder().destinationIn(prefix).accept()));
        rules.add(NftRule.builder().count(REFUSED).drop());
        return rules;
    }

    private List<IpPrefix> trusted() {
        return plan.trusted().stream()
                .filter(each -> IpVersion.of(each.first()) == version)
                .map(each -> new IpPrefix(each.first(), each.prefixLength()))
                .toList();
    }

    private List<NftRule> natRules(NftHook hook) {
        boolean outbound = hook == NftHook.OUTPUT || hook == NftHook.POSTROUTING;
        boolean ofSource = hook == NftHook.POSTROUTING || hook == NftHook.INPUT;
        List<NftRule> rules = new ArrayList<>();
        for (int port : plan.udpPorts()) {
            Supplier<NftRule.Builder> vxlan = () -> NftRule.builder().destinationPort(UDP, port);
            for (NftRule.Builder rule : outbound
                    ? List.of(
                            vxlan.get().is(PacketField.IPSEC_ROUTE, YES),
                            vxlan.get().outgoingIs(DeviceNames.WIREGUARD))
                    : List.of(
                            vxlan.get().is(PacketField.DECRYPTED, YES),
                            vxlan.get().incomingIs(DeviceNames.WIREGUARD))) {
                rules.add(ofSource ? rule.keepSource(version) : rule.keepDestination(version));
            }
        }
        NftRule.Builder esp = protocol(IpProtocols.ESP);
        rules.add(
                ofSource ? esp.sourceFrom(sources.name(), version) : esp.destinationFrom(destinations.name(), version));
        return rules;
    }
}
