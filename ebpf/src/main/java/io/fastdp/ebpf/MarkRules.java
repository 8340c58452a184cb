package io.fastdp.ebpf;

import static io.fastdp.netlink.nft.FieldValue.u32;
import static io.fastdp.netlink.nft.FieldValue.u8;
import static io.fastdp.netlink.nft.PacketField.CONNECTION_STATE;
import static io.fastdp.netlink.nft.PacketField.CONNECTION_STATUS;
import static io.fastdp.netlink.nft.PacketField.PROTOCOL;

import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import java.util.List;

/**
 * The table {@code inet fastdp-ebpf}. It marks the bridged packets of established connections that the host's rules
 * have accepted, so that the programs learn from them. Pure.
 */
final class MarkRules {
    /** The bits of the packet mark, as in {@code cache.h}. */
    static final int ESTABLISHED = 0x0400_0000;

    static final int TRANSLATED = 0x0800_0000;

    /**
     * The bit of the connection mark that tells {@link TrackedEntries} which entries to extend. It is not {@link
     * #ESTABLISHED}, because a host's rule may copy the connection mark to the packet.
     */
    static final int CONNECTION = TRANSLATED;

    /** After the filters. A packet that a later chain drops never reaches the programs. */
    private static final int PRIORITY = 200;

    private static final int STATE_ESTABLISHED = 2;
    /** {@code IPS_SEQ_ADJUST} and {@code IPS_HELPER}: conntrack must see every packet of such a connection. */
    private static final int INSPECTED = 1 << 6 | 1 << 13;

    private static final int TCP = 6;
    private static final PacketField TCP_FLAGS = PacketField.transport(13, 1);
    private static final int FIN_OR_RST = 1 | 4;
    private static final String MARK = "mark-established";

    private MarkRules() {}

    static TableContent of(String bridge) {
        NftRule selects = NftRule.builder()
                .incoming(bridge, true)
                .outgoing(bridge, true)
                .anyBit(CONNECTION_STATE, u32(STATE_ESTABLISHED), true)
                .anyBit(CONNECTION_STATUS, u32(TrackedConnection.SOURCE_NAT | INSPECTED), false)
                .goTo(MARK);
        List<NftRule> marks = List.of(
                tcp().anyBit(TCP_FLAGS, u8(FIN_OR_RST), true)
                        .markConnection(CONNECTION, false)
                        .accept(),
                tcp().markConnection(CONNECTION, true).goOn(),
                NftRule.builder()
                        .anyBit(CONNECTION_STATUS, u32(TrackedConnection.DESTINATION_NAT), false)
                        .markBits(ESTABLISHED | TRANSLATED, ESTABLISHED)
                        .accept(),
                tcp().mark(ESTABLISHED | TRANSLATED, true).accept());
        return new TableContent()
                .chain(NftChain.of(MARK), marks)
                .chain(NftChain.at(NftHook.FORWARD, PRIORITY, false, "forward"), List.of(selects));
    }

    private static NftRule.Builder tcp() {
        return NftRule.builder().equal(PROTOCOL, u8(TCP), true);
    }
}
