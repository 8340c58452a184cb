package io.fastdp.netlink.nft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An nftables rule: match conditions, followed by an action on the packets that satisfy them all. Immutable.
 *
 * @param expressions the match conditions and the action, in that order
 * @param comment a comment that the {@code nft} program shows; blank for none
 */
public record NftRule(List<NftExpression> expressions, String comment) {
    /** Expressions that pass every packet on to the next one. */
    private static final Set<String> EVERY_PACKET = Set.of("counter", "log");

    public NftRule {
        expressions = List.copyOf(expressions);
    }

    /** Whether the rule drops or rejects every packet. */
    public boolean refusesAll() {
        int last = expressions.size() - 1;
        return last >= 0
                && expressions.get(last).refuses()
                && expressions.subList(0, last).stream().allMatch(each -> EVERY_PACKET.contains(each.name()));
    }

    /** The rule's verdict, unless that comes from a map. */
    public Optional<NftVerdict> verdict() {
        return expressions.stream().flatMap(each -> each.verdict().stream()).findFirst();
    }

    /** The map of its table in which it looks up the verdict, if it does. */
    public Optional<String> verdictMap() {
        return expressions.stream().flatMap(each -> each.verdictMap().stream()).findFirst();
    }

    /** The new destination, if the rule performs destination NAT to one address and port. */
    public Optional<InetSocketAddress> newDestination() {
        Map<Integer, byte[]> registers = new HashMap<>();
        for (NftExpression each : expressions) {
            each.loadTo(registers);
            Optional<InetSocketAddress> destination = each.newDestination(registers);
            if (destination.isPresent()) {
                return destination;
            }
        }
        return Optional.empty();
    }

    /** A builder without conditions. */
    public static Builder builder() {
        return new Builder();
    }

    /** Builds a rule condition by condition; the verdict comes last. Not thread-safe. */
    public static final class Builder {
        private static final int IFNAMSIZ = 16; // linux/if.h
        private static final int DESTINATION = 16; // RFC 791
        private static final int ADDRESS = 4;
        private static final int IP_CHECKSUM = 10;
        private static final int DESTINATION6 = 24; // RFC 8200
        private static final int ADDRESS6 = 16;
        private static final int TCP_CHECKSUM = 16; // RFC 793
        private static final int PORT = 2; // RFC 793, 768: of the destination, and how long
        private static final int RTN_LOCAL = 2; // linux/rtnetlink.h
        private static final byte PACKET_HOST = 0; // linux/if_packet.h
        /** Bits of NF_CT_STATE_BIT, linux/netfilter/nf_conntrack_common.h. */
        private static final int INVALID = 1;

        private static final int ESTABLISHED_OR_RELATED = 2 | 4;

        private static final int NEW = 8;

        private final List<NftExpression> expressions = new ArrayList<>();
        private String comment = "";

        private Builder() {}

        /** Matches packets that arrived on this device, or those that did not. */
        public Builder incoming(String device, boolean is) {
            return device(Nft.NFT_META_IIFNAME, device, is);
        }

        /** Matches packets that arrived on a device whose name begins with this text. */
        public Builder incomingWithPrefix(String prefix) {
            return add(NftExpression.meta(Nft.NFT_META_IIFNAME), NftExpression.compare(true, prefix.getBytes(UTF_8)));
        }

        /** Matches packets that leave through this device, or those that do not. */
        public Builder outgoing(String device, boolean is) {
            return device(Nft.NFT_META_OIFNAME, device, is);
        }

        private Builder device(int key, String device, boolean is) {
            return add(
                    NftExpression.meta(key),
                    NftExpression.compare(is, Arrays.copyOf(device.getBytes(UTF_8), IFNAMSIZ)));
        }

        /**
         * Matches packets whose source is in the network, or those whose source is not.
         *
         * @deprecated It is limited to IPv4. Use {@link #source(IpPrefix, boolean)}.
         */
        @Deprecated
        @SuppressWarnings("InlineMeSuggester")
        public Builder source(Inet4Address network, int prefixLength, boolean is) {
            return source(new IpPrefix(network, prefixLength), is);
        }

        /**
         * Matches packets whose destination is in the network, or those whose destination is not.
         *
         * @deprecated It is limited to IPv4. Use {@link #destination(IpPrefix, boolean)}.
         */
        @Deprecated
        @SuppressWarnings("InlineMeSuggester")
        public Builder destination(Inet4Address network, int prefixLength, boolean is) {
            return destination(new IpPrefix(network, prefixLength), is);
        }

        /** Matches the source against a network of either IP version, which the packet must have. */
        public Builder source(IpPrefix network, boolean is) {
            return network(IpVersion.of(network.address()).sourceOffset(), network, is);
        }

        /** Matches the destination against a network of either IP version, which the packet must have. */
        public Builder destination(IpPrefix network, boolean is) {
            return network(IpVersion.of(network.address()).destinationOffset(), network, is);
        }

        private Builder network(int offset, IpPrefix network, boolean is) {
            byte[] value = network.network().getAddress();
            byte[] mask = network.last().getAddress();
            for (int i = 0; i < mask.length; i++) {
                mask[i] = (byte) ~(mask[i] ^ value[i]);
            }
            return add(
                    NftExpression.payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, offset, value.length),
                    NftExpression.and(mask),
                    NftExpression.compare(is, value));
        }

        /** The destination is in a set of this table. */
        public Builder destinationIn(String set) {
            return add(
                    NftExpression.payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, DESTINATION, ADDRESS), NftExpression.in(set));
        }

        /**
         * The packet is of this protocol and goes to this port.
         *
         * @param protocol the IANA protocol number: 6 = TCP, 17 = UDP
         */
        public Builder destinationPort(int protocol, int port) {
            return add(
                    NftExpression.meta(Nft.NFT_META_L4PROTO),
                    NftExpression.compare(true, new byte[] {(byte) protocol}),
                    NftExpression.payload(Nft.NFT_PAYLOAD_TRANSPORT_HEADER, PORT, PORT),
                    NftExpression.compare(true, new byte[] {(byte) (port >>> 8), (byte) port}));
        }

        /** Matches packets whose source is not an address of this host. */
        public Builder sourceIsNotLocal() {
            return add(NftExpression.sourceType(), NftExpression.compare(false, host(RTN_LOCAL)));
        }

        /** Matches packets of established or related connections, or all others. */
        public Builder established(boolean is) {
            return state(ESTABLISHED_OR_RELATED, is);
        }

        /** Matches packets that open a connection, or all others. */
        public Builder isNew(boolean is) {
            return state(NEW, is);
        }

        private Builder state(int bits, boolean is) {
            return add(
                    NftExpression.connectionState(),
                    NftExpression.and(host(bits)),
                    NftExpression.compare(!is, new byte[Integer.BYTES]));
        }

        private static byte[] host(int value) {
            return ByteBuffer.allocate(Integer.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .putInt(value)
                    .array();
        }

        /** Matches packets that conntrack considers invalid, or all others. */
        public Builder invalid(boolean is) {
            return state(INVALID, is);
        }

        /** Matches packets in which a field has this value, or those in which it does not. */
        public Builder equal(PacketField field, FieldValue value, boolean is) {
            return load(field).add(NftExpression.compare(is, value.octets()));
        }

        /** Matches packets in which a big-endian field is within this inclusive range, or outside it. */
        public Builder between(PacketField field, FieldValue first, FieldValue last, boolean is) {
            return load(field).add(NftExpression.between(is, first.octets(), last.octets()));
        }

        /** Matches packets in which any of these bits of a field is set, or none. */
        public Builder anyBit(PacketField field, FieldValue bits, boolean is) {
            return load(field)
                    .add(NftExpression.and(bits.octets()), NftExpression.compare(!is, new byte[bits.length()]));
        }

        /** Matches packets in which the bits of a field that the mask selects have this value. */
        public Builder masked(PacketField field, FieldValue mask, FieldValue value) {
            return load(field).add(NftExpression.and(mask.octets()), NftExpression.compare(true, value.octets()));
        }

        /** Matches packets whose concatenated fields are in a set of this table, or those whose fields are not. */
        public Builder in(String set, boolean is, PacketField... fields) {
            return load(fields).add(is ? NftExpression.in(set) : NftExpression.notIn(set));
        }

        /** Each field is loaded into the register after the previous one. */
        private Builder load(PacketField... fields) {
            int register = Nft.NFT_REG32_00;
            for (PacketField field : fields) {
                expressions.addAll(field.load(register));
                register += field.registers();
            }
            return this;
        }

        /**
         * Matches up to this many packets per second, with a burst of {@code burst}; for other packets the rule ends.
         */
        public Builder limit(int perSecond, int burst) {
            return add(NftExpression.limit(perSecond, burst));
        }

        /** Matches up to this many octets per second; for other packets the rule ends. */
        public Builder limitOctets(int perSecond) {
            return add(NftExpression.limitOctets(perSecond));
        }

        /** Sets bits of the packet's mark, or clears them; the others stay. */
        public Builder mark(int bits, boolean set) {
            return markBits(bits, set ? bits : 0);
        }

        /** Replaces the bits of the packet's mark that the mask selects. */
        public Builder markBits(int mask, int value) {
            return add(
                    NftExpression.meta(Nft.NFT_META_MARK),
                    NftExpression.andThenXor(host(~mask), host(value & mask)),
                    NftExpression.setMeta(Nft.NFT_META_MARK));
        }

        /** Sets bits of the connection's mark, or clears them; the others stay. */
        public Builder markConnection(int bits, boolean set) {
            return add(
                    NftExpression.connection(Nft.NFT_CT_MARK, Nft.NFT_REG_1),
                    NftExpression.andThenXor(host(~bits), host(set ? bits : 0)),
                    NftExpression.setConnection(Nft.NFT_CT_MARK));
        }

        /** Readdresses a frame to this host. It is valid only in the prerouting hook of the family {@code bridge}. */
        public Builder toHost(MacAddress bridge) {
            return add(
                    NftExpression.constant(new byte[] {PACKET_HOST}),
                    NftExpression.setMeta(Nft.NFT_META_PKTTYPE),
                    NftExpression.constant(FieldValue.mac(bridge).octets()),
                    NftExpression.write(Nft.NFT_PAYLOAD_LL_HEADER, 0, MacAddress.BYTES, 0, false));
        }

        /** Overwrites a header field. No checksum is corrected. */
        public Builder write(PacketField field, FieldValue value) {
            return add(NftExpression.constant(value.octets()), field.store());
        }

        /**
         * Overwrites a header field with the value that a map has for the concatenated key fields. No checksum is
         * corrected. The rule ends if the map has no such key.
         */
        public Builder writeFrom(PacketField field, String map, PacketField... key) {
            return load(key).add(NftExpression.valueFrom(map), field.store());
        }

        /** Has the kernel report the packet's further path to {@link NftTrace}. */
        public Builder trace() {
            return add(NftExpression.constant(new byte[] {1}), NftExpression.setMeta(Nft.NFT_META_NFTRACE));
        }

        /** Exempts the packet from connection tracking. The chain must run before conntrack does. */
        public Builder untracked() {
            return add(NftExpression.notrack());
        }

        /**
         * Adds the concatenated fields to a set that {@link TableChanges#addExpiringSet} made, or restarts the timeout
         * of their element. The rule ends if the set is full.
         */
        public Builder renew(String set, PacketField... fields) {
            return load(fields).add(NftExpression.renew(set));
        }

        /** Matches packets whose concatenated fields are in a map of counters, and counts each in its counter. */
        public Builder countIn(String map, PacketField... fields) {
            return load(fields).add(NftExpression.counterFrom(map));
        }

        /** Sets or clears bits of the IPv4 type of service; the other bits are unchanged. */
        public Builder serviceBits(int bits, boolean set) {
            // The preceding octet is included, since the checksum is computed over 16-bit words.
            return add(
                    NftExpression.payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, 0, 2),
                    NftExpression.andThenXor(
                            new byte[] {(byte) 0xff, (byte) ~bits}, new byte[] {0, (byte) (set ? bits : 0)}),
                    NftExpression.write(Nft.NFT_PAYLOAD_NETWORK_HEADER, 0, 2, IP_CHECKSUM, false));
        }

        /** Sets or clears bits of the IPv6 traffic class, which spans two octets. */
        public Builder trafficClassBits(int bits, boolean set) {
            byte[] kept = {(byte) ~(bits >>> 4), (byte) ~(bits << 4)};
            byte[] turned = set ? new byte[] {(byte) (bits >>> 4), (byte) (bits << 4)} : new byte[2];
            return add(
                    NftExpression.payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, 0, 2),
                    NftExpression.andThenXor(kept, turned),
                    NftExpression.write(Nft.NFT_PAYLOAD_NETWORK_HEADER, 0, 2, 0, false));
        }

        /** Counts the packet in the rule itself, where the program nft shows it. */
        public Builder count() {
            return add(NftExpression.counter());
        }

        /** Counts the packet in a counter of this table. */
        public Builder count(String counter) {
            return add(NftExpression.counter(counter));
        }

        /** At most 253 octets in UTF-8. */
        public Builder comment(String text) {
            comment = text;
            return this;
        }

        /** Logs the packet to an NFLOG group; evaluation continues. */
        public Builder log(int group) {
            return add(NftExpression.log(group));
        }

        /**
         * Logs the first octets of the packet; evaluation continues.
         *
         * @param snapLength how many of them at most, from the IP header on
         * @param prefix a text that goes with them, at most 127 octets
         */
        public Builder log(int group, int snapLength, String prefix) {
            return add(NftExpression.log(group, snapLength, prefix));
        }

        public NftRule accept() {
            return verdict(NftVerdict.ACCEPT);
        }

        public NftRule drop() {
            return verdict(NftVerdict.DROP);
        }

        /** Returns to the rule after the jump to this chain; in a base chain applies its policy. */
        public NftRule goBack() {
            return verdict(NftVerdict.RETURN);
        }

        /** Jumps to a chain of this table, and continues after this rule. */
        public NftRule jump(String chain) {
            return verdict(NftVerdict.jump(chain));
        }

        /** Goes to a chain of this table, which then returns to the caller of this one. */
        public NftRule goTo(String chain) {
            return verdict(NftVerdict.goTo(chain));
        }

        public NftRule verdict(NftVerdict verdict) {
            return end(NftExpression.verdict(verdict));
        }

        /** Looks up the verdict for these fields in a map of this table; goes on to the next rule if there is none. */
        public NftRule verdictFrom(String map, PacketField... fields) {
            return load(fields).end(NftExpression.verdictFrom(map));
        }

        /**
         * Sends the packet to an NFQUEUE, which drops it if the queue has no reader.
         *
         * @param byTarget whether to use the target of iptables, for a kernel without {@code CONFIG_NFT_QUEUE}
         */
        public NftRule queue(int number, boolean byTarget) {
            return end(byTarget ? NftExpression.queueTarget(number) : NftExpression.queue(number));
        }

        /** Sends the frame unchanged through a link; valid only in the family {@code netdev}. */
        public NftRule forwardTo(LinkIndex link) {
            return add(NftExpression.constant(host(link.value()))).end(NftExpression.forward());
        }

        /** Masquerades the connection behind an address of this host; valid only in a chain of type nat. */
        public NftRule masquerade() {
            return end(NftExpression.masquerade());
        }

        /**
         * Binds the connection to its own source address, so that no later NAT rule translates it. It is valid only in
         * a chain of type nat.
         */
        public NftRule keepSource(boolean ipv6) {
            return load(ipv6 ? PacketField.IPV6_SOURCE : PacketField.IPV4_SOURCE)
                    .end(NftExpression.nat(Nft.NFT_NAT_SNAT, ipv6 ? NftFamily.IP6 : NftFamily.IP));
        }

        /** Like {@link #keepSource}, for the destination's address and port. */
        public NftRule keepDestination(IpVersion version) {
            return load(PacketField.destination(version))
                    .end(NftExpression.nat(Nft.NFT_NAT_DNAT, NftFamily.of(version)));
        }

        /** Translates the source to the address that a map has for the packet's source and destination, if it has one. */
        public NftRule sourceFrom(String map, IpVersion version) {
            return translate(Nft.NFT_NAT_SNAT, map, version);
        }

        /** Like {@link #sourceFrom}, but translates the destination. */
        public NftRule destinationFrom(String map, IpVersion version) {
            return translate(Nft.NFT_NAT_DNAT, map, version);
        }

        private NftRule translate(int type, String map, IpVersion version) {
            load(PacketField.source(version), PacketField.destination(version)).add(NftExpression.valueFrom(map));
            return end(NftExpression.nat(type, NftFamily.of(version)));
        }

        /**
         * Drops a TCP segment, and answers it with a reset from the address and port that the sender used. It applies
         * to the family {@code inet}, and to packets of one IP version.
         */
        public NftRule resetTcp(boolean ipv4) {
            // The kernel answers a frame of a bridge directly: it does not translate the source back.
            return add(
                            NftExpression.original(ipv4 ? Nft.NFT_CT_DST_IP : Nft.NFT_CT_DST_IP6),
                            ipv4
                                    ? NftExpression.write(
                                            Nft.NFT_PAYLOAD_NETWORK_HEADER, DESTINATION, ADDRESS, IP_CHECKSUM, true)
                                    : NftExpression.write(
                                            Nft.NFT_PAYLOAD_NETWORK_HEADER, DESTINATION6, ADDRESS6, 0, true),
                            NftExpression.original(Nft.NFT_CT_PROTO_DST),
                            NftExpression.write(Nft.NFT_PAYLOAD_TRANSPORT_HEADER, PORT, PORT, TCP_CHECKSUM, false))
                    .end(NftExpression.resetTcp());
        }

        /** Ends the rule without a verdict, so that evaluation continues with the next rule. */
        public NftRule goOn() {
            return new NftRule(expressions, comment);
        }

        private NftRule end(NftExpression verdict) {
            return add(verdict).goOn();
        }

        private Builder add(NftExpression... more) {
            expressions.addAll(List.of(more));
            return this;
        }
    }
}
