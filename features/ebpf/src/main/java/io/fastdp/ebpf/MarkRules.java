package io.fastdp.ebpf;

import static io.fastdp.netlink.IpProtocols.TCP;
import static io.fastdp.netlink.nft.FieldValue.u32;
import static io.fastdp.netlink.nft.FieldValue.u8;
import static io.fastdp.netlink.nft.PacketField.CONNECTION_STATE;
import static io.fastdp.netlink.nft.PacketField.CONNECTION_STATUS;
import static io.fastdp.netlink.nft.PacketField.PROTOCOL;
import static io.fastdp.netlink.nft.PacketField.TCP_FLAGS;

import com.google.common.primitives.Longs;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.AgentMark;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import java.util.List;
import java.util.Set;

/**
 * The rules of the cache. The table {@code inet fastdp-ebpf} marks the bridged packets of established connections that the host's rules
 * have accepted, so that the programs learn from them. It also drops the notices of {@code resets.h}, and the copies of {@code
 * closes.h}. Pure.
 *
 * <pre>
 * chain prerouting        a copy → drop
 * chain forward           a notice → goto drop-notice
 *                         bridged and established, without source NAT or a helper → goto mark-established
 * chain mark-established  a reset → clear the connection's mark and accept; DNS → accept; TCP → mark the connection
 *                         no destination NAT → mark as established; other TCP → mark as established and translated
 * chain drop-notice       mark the connection; drop
 * </pre>
 */
final class MarkRules {
    static final int ESTABLISHED = AgentMark.CACHE_ESTABLISHED.bits();
    static final int TRANSLATED = AgentMark.CACHE_TRANSLATED.bits();
    static final int CONNECTION = AgentMark.CACHED_CONNECTION.bits();

    private static final int STATE_ESTABLISHED = 2;
    /** {@code IPS_SEQ_ADJUST} and {@code IPS_HELPER}: conntrack must see every packet of such a connection. */
    private static final int INSPECTED = 1 << 6 | 1 << 13;

    private static final int RST = 4;
    private static final FieldValue DNS_PORT = FieldValue.be16(53);
    private static final PacketField TCP_NUMBERS = PacketField.transport(4, 8);
    private static final FieldValue NOTICE_NUMBERS = FieldValue.of(Longs.toByteArray(0x6661_7374_6470_2121L));
    private static final String NOTICE = "drop-notice";
    private static final String MARK = "mark-established";

    private MarkRules() {}

    static TableContent of(String bridge) {
        NftRule selects = NftRule.builder()
                .incomingIs(bridge)
                .outgoingIs(bridge)
                .hasAnyBit(CONNECTION_STATE, u32(STATE_ESTABLISHED))
                .hasNoBit(CONNECTION_STATUS, u32(TrackedConnection.SOURCE_NAT | INSPECTED))
                .goTo(MARK);
        List<NftRule> marks = List.of(
                tcp().hasAnyBit(TCP_FLAGS, u8(RST))
                        .clearConnectionMark(CONNECTION)
                        .accept(),
                skipDns(PacketField.SOURCE_PORT),
                skipDns(PacketField.DESTINATION_PORT),
                // A DNS Service may lead to another port of its pods. UDP to a Service is never marked.
                tcp().is(PacketField.ORIGINAL_DESTINATION_PORT, DNS_PORT).accept(),
                tcp().setConnectionMark(CONNECTION).goOn(),
                NftRule.builder()
                        .hasNoBit(CONNECTION_STATUS, u32(TrackedConnection.DESTINATION_NAT))
                        .markBits(ESTABLISHED | TRANSLATED, ESTABLISHED)
                        .accept(),
                tcp().setMark(ESTABLISHED | TRANSLATED).accept());
        NftRule notices = tcp().is(TCP_NUMBERS, NOTICE_NUMBERS).goTo(NOTICE);
        // A reset clears the connection's mark, so that its entry expires. The notice of a stray reset restores it.
        NftRule restores = NftRule.builder().setConnectionMark(CONNECTION).goOn();
        NftRule copies = NftRule.builder()
                .is(PacketField.MARK, u32(AgentMark.CLOSING_COPY.bits()))
                .drop();
        return new TableContent()
                .chain(HookPriority.EBPF_COPIES.chain(NftHook.PREROUTING), List.of(copies))
                .chain(NftChain.of(NOTICE), List.of(restores, NftRule.builder().drop()))
                .chain(NftChain.of(MARK), marks)
                .chain(HookPriority.EBPF.chain(NftHook.FORWARD), List.of(notices, selects));
    }

    /**
     * The table {@code bridge fastdp-ebpf}, for IP versions whose bridged packets bypass the IP firewall. They meet neither
     * conntrack nor NAT, so the programs may learn from all of them.
     *
     * <pre>
     * chain forward           of such a version, and from one of the agent's ports → goto mark-established
     * chain mark-established  a notice → drop; DNS → accept; mark as established
     * </pre>
     */
    static TableContent untracked(Set<IpVersion> versions) {
        List<NftRule> selects = versions.stream()
                .map(version -> NftRule.builder()
                        .is(PacketField.ETHER_TYPE, FieldValue.be16(version.etherType()))
                        .incomingWithPrefix(DeviceNames.PORT_PREFIX)
                        .goTo(MARK))
                .toList();
        List<NftRule> marks = List.of(
                tcp().is(TCP_NUMBERS, NOTICE_NUMBERS).drop(),
                skipDns(PacketField.SOURCE_PORT),
                skipDns(PacketField.DESTINATION_PORT),
                NftRule.builder().setMark(ESTABLISHED).accept());
        return new TableContent()
                .chain(NftChain.of(MARK), marks)
                .chain(HookPriority.EBPF_ON_BRIDGE.chain(NftHook.FORWARD), selects);
    }

    /** Rules with domainNames must see every DNS answer. */
    private static NftRule skipDns(PacketField port) {
        return NftRule.builder().is(port, DNS_PORT).accept();
    }

    private static NftRule.Builder tcp() {
        return NftRule.builder().is(PROTOCOL, u8(TCP));
    }
}
