package io.fastdp.netlink.log;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Encodes and decodes NFLOG netlink messages (linux/netfilter/nfnetlink_log.h). Stateless. */
final class LogCodec {
    private static final int NFNL_SUBSYS_ULOG = 4;
    static final int PACKET = NetfilterMessage.type(NFNL_SUBSYS_ULOG, 0);
    static final int CONFIG = NetfilterMessage.type(NFNL_SUBSYS_ULOG, 1);

    static final int NFULA_CFG_CMD = 1;
    static final int NFULA_CFG_MODE = 2;
    static final int NFULA_CFG_TIMEOUT = 4;
    static final int NFULA_CFG_QTHRESH = 5;
    static final int NFULA_CFG_FLAGS = 6;
    static final int NFULNL_CFG_CMD_BIND = 1;
    static final int NFULNL_COPY_PACKET = 2;
    static final int NFULNL_CFG_F_SEQ = 1;

    private static final int NFULA_PACKET_HDR = 1;
    private static final int NFULA_MARK = 2;
    private static final int NFULA_IFINDEX_INDEV = 4;
    private static final int NFULA_IFINDEX_OUTDEV = 5;
    private static final int NFULA_IFINDEX_PHYSINDEV = 6;
    private static final int NFULA_IFINDEX_PHYSOUTDEV = 7;
    private static final int NFULA_PAYLOAD = 9;
    private static final int NFULA_PREFIX = 10;
    private static final int NFULA_SEQ = 12;

    /** {@code struct nfulnl_msg_packet_hdr}: the EtherType in two octets, and the hook in one. */
    private static final int PACKET_HDR = 4;

    private LogCodec() {}

    /** A packet and its number in the group. */
    record Numbered(int number, LoggedPacket packet) {}

    static Numbered read(ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        String prefix = "";
        int etherType = 0;
        Optional<NftHook> hook = Optional.empty();
        LinkIndex[] links = {LinkIndex.NONE, LinkIndex.NONE, LinkIndex.NONE, LinkIndex.NONE};
        int mark = 0;
        int number = 0;
        ByteBuffer octets = ByteBuffer.allocate(0);
        while (from.next()) {
            switch (from.type()) {
                case NFULA_PACKET_HDR -> {
                    ByteBuffer header = header(from.bytes());
                    etherType = Short.toUnsignedInt(header.getShort(0));
                    hook = NftHook.of(header.get(2));
                }
                case NFULA_MARK -> mark = from.be32();
                case NFULA_IFINDEX_INDEV, NFULA_IFINDEX_OUTDEV, NFULA_IFINDEX_PHYSINDEV, NFULA_IFINDEX_PHYSOUTDEV ->
                    links[from.type() - NFULA_IFINDEX_INDEV] = link(from.be32());
                case NFULA_PAYLOAD -> octets = ByteBuffer.wrap(from.bytes());
                case NFULA_PREFIX -> prefix = from.string();
                case NFULA_SEQ -> number = from.be32();
                default -> {
                    // hardware addresses, users, time
                }
            }
        }
        return new Numbered(
                number,
                new LoggedPacket(prefix, hook, etherType, links[0], links[1], links[2], links[3], mark, octets));
    }

    private static ByteBuffer header(byte[] octets) {
        if (octets.length != PACKET_HDR) {
            throw new MalformedMessageException(0, "nfulnl_msg_packet_hdr", octets.length + " bytes");
        }
        return ByteBuffer.wrap(octets);
    }

    private static LinkIndex link(int index) {
        if (index < 0) {
            throw new MalformedMessageException(0, "NFULA_IFINDEX", "impossible: " + index);
        }
        return new LinkIndex(index);
    }
}
