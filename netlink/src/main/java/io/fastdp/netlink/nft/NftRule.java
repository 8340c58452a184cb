package io.fastdp.netlink.nft;

import static io.fastdp.netlink.IpProtocols.TCP;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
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
        return NftSequences.newDestination(expressions);
    }

    /** A builder without conditions. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Builds a rule condition by condition; the verdict comes last. The methods with a boolean are for callers that compute
     * the negation, and others use the named forms, such as {@link #is} and {@link #isNot}. Not thread-safe.
     */
    public static final class Builder {

        private static final int RTN_LOCAL = 2; // linux/rtnetlink.h
        /** Bits of NF_CT_STATE_BIT, linux/netfilter/nf_conntrack_common.h. */
        private static final int ESTABLISHED_OR_RELATED = 2 | 4;

        private static final int NEW = 8;

        private final List<NftExpression> expressions = new ArrayList<>();
        private String comment = "";

        private Builder() {}

        /** Matches packets in which a field has this value. */
        public Builder is(PacketField field, FieldValue value) {
            return equal(field, value, true);
        }

        public Builder isNot(PacketField field, FieldValue value) {
            return equal(field, value, false);
        }

        /** Matches packets in which a big-endian field is within this inclusive range. */
        public Builder isBetween(PacketField field, FieldValue first, FieldValue last) {
            return between(field, first, last, true);
        }

        /** Matches packets whose concatenated fields are in a set of this table. */
        public Builder isIn(String set, PacketField... fields) {
            return in(set, true, fields);
        }

        public Builder isNotIn(String set, PacketField... fields) {
            return in(set, false, fields);
        }

        public Builder hasAnyBit(PacketField field, FieldValue bits) {
            return anyBit(field, bits, true);
        }

        public Builder hasNoBit(PacketField field, FieldValue bits) {
            return anyBit(field, bits, false);
        }

        public Builder incomingIs(String device) {
            return incoming(device, true);
        }

        public Builder incomingIsNot(String device) {
            return incoming(device, false);
        }

        public Builder outgoingIs(String device) {
            return outgoing(device, true);
        }

        public Builder outgoingIsNot(String device) {
            return outgoing(device, false);
        }

        /** The packet must have the IP version of the network. */
        public Builder sourceIn(IpPrefix network) {
            return source(network, true);
        }

        public Builder sourceNotIn(IpPrefix network) {
            return source(network, false);
        }

        /** The packet must have the IP version of the network. */
        public Builder destinationIn(IpPrefix network) {
            return destination(network, true);
        }

        public Builder destinationNotIn(IpPrefix network) {
            return destination(network, false);
        }

        /** Sets bits of the packet's mark; the others stay. */
        public Builder setMark(int bits) {
            return mark(bits, true);
        }

        /** Matches packets that open a connection. */
        public Builder opensConnection() {
            return isNew(true);
        }

        public Builder setConnectionMark(int bits) {
            return markConnection(bits, true);
        }

        public Builder clearConnectionMark(int bits) {
            return markConnection(bits, false);
        }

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
                    NftExpression.compare(is, FieldValue.name(device).octets()));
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
            return add(NftSequences.inNetwork(offset, network, is));
        }

        /** The destination is in a set of this table. */
        public Builder destinationIn(String set) {
            return add(NftSequences.destinationIn(set));
        }

        /**
         * The packet is of this protocol and goes to this port.
         *
         * @param protocol the IANA protocol number: 6 = TCP, 17 = UDP
         */
        public Builder destinationPort(int protocol, int port) {
            return add(NftSequences.destinationPort(protocol, port));
        }

        /** Matches packets whose source is not an address of this host. */
        public Builder sourceIsNotLocal() {
            return add(NftExpression.sourceType(), NftExpression.compare(false, NftSequences.host(RTN_LOCAL)));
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
            return add(NftSequences.inState(bits, is));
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

        private Builder load(PacketField... fields) {
            expressions.addAll(PacketField.concatenation(fields));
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
            return add(NftSequences.markPacket(mask, value));
        }

        /** Sets bits of the connection's mark, or clears them; the others stay. */
        public Builder markConnection(int bits, boolean set) {
            return add(NftSequences.markConnection(bits, set));
        }

        /** Readdresses a frame to this host. It is valid only in the prerouting hook of the family {@code bridge}. */
        public Builder toHost(MacAddress bridge) {
            return add(NftSequences.toHost(bridge));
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

        /** Like {@link #renew}, and counts the packet in the element. Since Linux 5.7, {@link #isIn} counts it too. */
        public Builder renewAndCount(String set, PacketField... fields) {
            return load(fields).add(NftExpression.renew(set, NftExpression.counter()));
        }

        /** Like {@link #limit}, but for each value of a field. The expiring set keeps the token buckets. */
        public Builder limitEach(String set, PacketField field, int perSecond, int burst) {
            return load(field).add(NftExpression.renew(set, NftExpression.limit(perSecond, burst)));
        }

        /** Matches packets whose concatenated fields are in a map of counters, and counts each in its counter. */
        public Builder countIn(String map, PacketField... fields) {
            return load(fields).add(NftExpression.counterFrom(map));
        }

        /** Sets or clears bits of the IPv4 type of service; the other bits are unchanged. */
        public Builder serviceBits(int bits, boolean set) {
            return add(NftSequences.serviceBits(bits, set));
        }

        /** Sets or clears bits of the IPv6 traffic class, which spans two octets. */
        public Builder trafficClassBits(int bits, boolean set) {
            return add(NftSequences.trafficClassBits(bits, set));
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
            return add(NftSequences.index(link)).end(NftExpression.forward());
        }

        /** Masquerades the connection behind an address of this host; valid only in a chain of type nat. */
        public NftRule masquerade() {
            return end(NftExpression.masquerade());
        }

        /** Translates the destination to an address of the incoming device; valid only in a chain of type nat. */
        public NftRule redirect() {
            return end(NftExpression.redirect());
        }

        /**
         * Binds the connection to its own source address, so that no later NAT rule translates it. It is valid only in
         * a chain of type nat.
         */
        public NftRule keepSource(IpVersion version) {
            return load(PacketField.source(version)).end(NftExpression.nat(Nft.NFT_NAT_SNAT, NftFamily.of(version)));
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
            // Without the protocol, the program nft cannot load its listing of the original port.
            return is(PacketField.PROTOCOL, FieldValue.u8(TCP))
                    .add(NftSequences.restoreDestination(ipv4))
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
