package io.fastdp.controller.ports;

import static io.fastdp.netlink.nft.FieldValue.be16;
import static io.fastdp.netlink.nft.FieldValue.u32;
import static io.fastdp.netlink.nft.FieldValue.u8;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * A condition of a rule, in the form of each backend. Immutable.
 *
 * @param iptables the arguments of one rule for each alternative; none if iptables lacks the condition
 */
record Match(Consumer<NftRule.Builder> nftables, List<String> iptables) {
    private static final int OFFSET_BITS = 0xfff8; // RFC 8200, section 4.5

    static final Match ACK = of(rule -> rule.hasAnyBit(PacketField.TCP_FLAGS, u8(0x10)), "-m tcp --tcp-flags ACK ACK");

    static final Match FIRST_FRAGMENT =
            of(rule -> rule.hasNoBit(PacketField.IPV6_FRAGMENT, be16(OFFSET_BITS)), "-m frag --fragfirst");

    /** The packet contains the start of its transport header. iptables drops a packet in which it misses the ports. */
    static final Match HAS_PORTS = new Match(
            rule -> rule.isBetween(PacketField.DESTINATION_PORT, be16(0), be16(0xffff)),
            List.of("-p tcp", "-p udp", "-p sctp", "-p esp", "-p icmpv6", "-p gre", "-p 4", "-p 41"));

    /** The packet belongs to an open socket of this network namespace whose user is not root. */
    static final Match OTHER_USER =
            of(rule -> rule.isNot(PacketField.SOCKET_USER, u32(0)), "-m owner --uid-owner 1-4294967294");

    static final Match HAS_INCOMING_DEVICE =
            new Match(rule -> rule.isNot(PacketField.INCOMING_LINK, FieldValue.link(LinkIndex.NONE)), List.of());

    static final Match NOT_LOOPBACK = of(rule -> rule.incomingIsNot("lo"), "! -i lo");

    static final Match LOCAL_SOURCE =
            of(rule -> rule.is(PacketField.SOURCE_TYPE, AddressType.LOCAL.value), "-m addrtype --src-type LOCAL");

    static final Match FOREIGN_SOURCE = of(NftRule.Builder::sourceIsNotLocal, "-m addrtype ! --src-type LOCAL");

    enum Protocol {
        TCP(6),
        UDP(17);

        private final int number;

        Protocol(int number) {
            this.number = number;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** {@code RTN_} of linux/rtnetlink.h. */
    enum AddressType {
        LOCAL(2),
        BROADCAST(3),
        ANYCAST(4),
        MULTICAST(5);

        @SuppressWarnings("ImmutableEnumChecker") // FieldValue copies its octets.
        private final FieldValue value;

        AddressType(int number) {
            this.value = u32(number);
        }
    }

    private static Match of(Consumer<NftRule.Builder> nftables, String iptables) {
        return new Match(nftables, List.of(iptables));
    }

    static Match protocol(Protocol protocol) {
        return of(rule -> rule.is(PacketField.PROTOCOL, u8(protocol.number)), "-p " + protocol);
    }

    /** The port is compared first, because nftables does that without a function call. */
    static Match port(Protocol protocol, int port) {
        return of(port(port).nftables().andThen(protocol(protocol).nftables()), "-p " + protocol + " --dport " + port);
    }

    /** The destination port of any protocol. */
    static Match port(int port) {
        return new Match(rule -> rule.is(PacketField.DESTINATION_PORT, be16(port)), List.of());
    }

    /** The connection was opened to this port, before any DNAT. It must follow {@link #protocol}. */
    static Match originalPort(int port) {
        return of(
                rule -> rule.is(PacketField.ORIGINAL_DESTINATION_PORT, be16(port)),
                "-m conntrack --ctorigdstport " + port);
    }

    /** Conntrack knows the packet, and it is no reply. */
    static Match originalDirection() {
        return of(rule -> rule.is(PacketField.CONNECTION_DIRECTION, u8(0)), "-m conntrack --ctdir ORIGINAL");
    }

    static Match user(int id) {
        return of(rule -> rule.is(PacketField.SOCKET_USER, u32(id)), "-m owner --uid-owner " + id);
    }

    /** For iptables, a name that it could misread matches no device. */
    static Match incoming(String device) {
        boolean isPlain = device.matches("\\w[\\w.@=,-]*");
        return new Match(rule -> rule.incomingIs(device), isPlain ? List.of("-i " + device) : List.of());
    }

    static Match incomingPrefix(String prefix) {
        return of(rule -> rule.incomingWithPrefix(prefix), "-i " + prefix + "+");
    }

    static Match incomingKind(String kind) {
        return new Match(rule -> rule.is(PacketField.INCOMING_KIND, FieldValue.name(kind)), List.of());
    }

    static Match from(IpPrefix network) {
        return of(rule -> rule.sourceIn(network), "-s " + network);
    }

    static Match to(IpPrefix network) {
        return of(rule -> rule.destinationIn(network), "-d " + network);
    }

    static Match notTo(IpPrefix network) {
        return of(rule -> rule.destinationNotIn(network), "! -d " + network);
    }

    static Match to(AddressType type) {
        return of(rule -> rule.is(PacketField.DESTINATION_TYPE, type.value), "-m addrtype --dst-type " + type);
    }

    static Match from(String set, IpVersion version, Collection<InetAddress> addresses) {
        return new Match(rule -> rule.isIn(set, PacketField.source(version)), each("-s ", addresses));
    }

    static Match to(String set, IpVersion version, Collection<InetAddress> addresses) {
        return new Match(rule -> rule.isIn(set, PacketField.destination(version)), each("-d ", addresses));
    }

    private static List<String> each(String option, Collection<InetAddress> addresses) {
        return addresses.stream()
                .map(address -> option + IpPrefix.host(address))
                .sorted()
                .toList();
    }
}
