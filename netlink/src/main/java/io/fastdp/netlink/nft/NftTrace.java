package io.fastdp.netlink.nft;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSubscription;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Receives the nftables trace of one network namespace: an event for each rule that matches a packet which any program has
 * {@linkplain NftRule.Builder#trace flagged}. The kernel clears the flag in a veth pair and in a tunnel. For one thread.
 */
public final class NftTrace implements Closeable {
    // enum nft_trace_attributes
    private static final int TABLE = 1;
    private static final int CHAIN = 2;
    private static final int RULE_HANDLE = 3;
    private static final int VERDICT = 5;
    private static final int ID = 6;
    private static final int LINK_HEADER = 7;
    private static final int NETWORK_HEADER = 8;
    private static final int TRANSPORT_HEADER = 9;
    private static final int IIF = 10;
    private static final int OIF = 12;
    private static final int POLICY = 16;

    /** The other bits of a verdict hold an errno or a queue number. */
    private static final int VERDICT_MASK = 0xff;

    private final NetlinkSubscription subscription;
    private boolean hasLostEvents;

    /**
     * A rule has matched a packet, or the packet has reached the end of a chain.
     *
     * @param packetId the same in all events of a packet, until it arrives on another device
     * @param handle as in {@link PlacedRule}; 0 at the end of a chain
     * @param drops whether the rule or the chain's policy has dropped or rejected the packet
     * @param packet present only in the first event of each base chain
     */
    public record Event(
            int packetId, TableName table, String chain, long handle, boolean drops, Optional<Packet> packet) {}

    /**
     * The beginning of a packet's headers, and its devices as far as the hook knows them.
     *
     * @param etherType that of a frame in a table of the family {@code bridge} or {@code netdev}, if the kernel reports it
     * @param transport empty for ARP and for later fragments
     */
    public record Packet(
            OptionalInt etherType,
            ByteBuffer network,
            ByteBuffer transport,
            Optional<LinkIndex> in,
            Optional<LinkIndex> out) {}

    private NftTrace(NetlinkSubscription subscription) {
        this.subscription = subscription;
    }

    /** Subscribes. Needs {@code CAP_NET_ADMIN}. */
    public static NftTrace open(NetlinkKernel kernel) throws NetlinkException {
        return new NftTrace(NetlinkSubscription.open(kernel, NetlinkProtocol.NETFILTER, Nft.NFNLGRP_NFTRACE));
    }

    /** Returns the next few events in the kernel's order, or none after the timeout. */
    public List<Event> receive(Duration timeout) throws NetlinkException {
        List<List<Event>> events =
                subscription.receive(timeout, message -> read(message).map(List::of), List.of());
        hasLostEvents |= events.stream().anyMatch(List::isEmpty);
        return events.stream().flatMap(List::stream).toList();
    }

    /** Whether the socket's buffer has ever overflowed. */
    public boolean hasLostEvents() {
        return hasLostEvents;
    }

    private static Optional<Event> read(NetlinkMessage message) {
        Optional<NftFamily> family = NftFamily.of(NetfilterMessage.family(message.payload()));
        if (message.type() != Nft.type(Nft.NFT_MSG_TRACE) || family.isEmpty()) {
            return Optional.empty();
        }
        String table = "";
        String chain = "";
        long handle = 0;
        int id = 0;
        int verdict = Nft.NF_ACCEPT;
        ByteBuffer network = ByteBuffer.allocate(0);
        ByteBuffer transport = network;
        OptionalInt etherType = OptionalInt.empty();
        Optional<LinkIndex> in = Optional.empty();
        Optional<LinkIndex> out = Optional.empty();
        AttributeReader from = NetfilterMessage.attributes(message.payload());
        while (from.next()) {
            switch (from.type()) {
                case TABLE -> table = from.string();
                case CHAIN -> chain = from.string();
                case RULE_HANDLE -> handle = from.be64();
                case VERDICT -> verdict = NftVerdict.read(from.nested()).code();
                case POLICY -> verdict = from.be32();
                case ID -> id = from.be32();
                case LINK_HEADER -> etherType = etherType(family.get(), ByteBuffer.wrap(from.bytes()));
                case NETWORK_HEADER -> network = ByteBuffer.wrap(from.bytes());
                case TRANSPORT_HEADER -> transport = ByteBuffer.wrap(from.bytes());
                case IIF -> in = Optional.of(new LinkIndex(from.be32()));
                case OIF -> out = Optional.of(new LinkIndex(from.be32()));
                default -> {}
            }
        }
        return Optional.of(new Event(
                id,
                new TableName(family.get(), table),
                chain,
                handle,
                (verdict & VERDICT_MASK) == Nft.NF_DROP,
                network.hasRemaining()
                        ? Optional.of(new Packet(etherType, network, transport, in, out))
                        : Optional.empty()));
    }

    /** The type ends the header, also if that has a VLAN tag. */
    private static OptionalInt etherType(NftFamily family, ByteBuffer header) {
        return (family == NftFamily.BRIDGE || family == NftFamily.NETDEV) && header.limit() >= Short.BYTES
                ? OptionalInt.of(header.getChar(header.limit() - Short.BYTES))
                : OptionalInt.empty();
    }

    @Override
    public void close() {
        subscription.close();
    }
}
