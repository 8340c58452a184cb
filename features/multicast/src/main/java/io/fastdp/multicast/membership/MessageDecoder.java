package io.fastdp.multicast.membership;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static io.fastdp.netlink.HeaderLengths.IPV4_HEADER;
import static io.fastdp.netlink.HeaderLengths.IPV6_HEADER;
import static io.fastdp.netlink.IpProtocols.HOP_BY_HOP;
import static io.fastdp.netlink.IpProtocols.ICMPV6;
import static io.fastdp.netlink.IpProtocols.IGMP;

import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.membership.Message.GroupRecord;
import io.fastdp.multicast.membership.Message.QuerierSeen;
import io.fastdp.multicast.membership.Message.Report;
import io.fastdp.multicast.membership.Message.RouterSeen;
import io.fastdp.multicast.membership.Message.State;
import io.fastdp.multicast.membership.Message.Version;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpAddresses;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Decodes IGMP (RFC 1112, 2236 and 3376), MLD (RFC 2710 and 3810) and the messages by which multicast routers show
 * themselves. The frames are untrusted, and no input makes the decoder throw.
 *
 * <p>The decoder is lenient, because a report that is wrongly refused costs datagrams, and one that is wrongly accepted
 * costs only traffic. It checks neither checksums nor the router alert, and keeps the complete records of a truncated
 * report.
 */
public final class MessageDecoder {
    private static final int ETHER_TYPE = 12;
    private static final int IP = ETHERNET_HEADER;
    private static final int FRAGMENT_OFFSET_BITS = 0x1fff;

    private static final int PIM = 103;
    /** Version 2 and type 0. */
    private static final int PIM_HELLO = 0x20;

    private static final int IGMP_QUERY = 0x11;
    private static final int IGMP_V1_REPORT = 0x12;
    private static final int DVMRP = 0x13;
    private static final int PIM_V1 = 0x14;
    private static final int IGMP_V2_REPORT = 0x16;
    private static final int IGMP_LEAVE = 0x17;
    private static final int IGMP_V3_REPORT = 0x22;
    private static final int IGMP_ROUTER_ADVERTISEMENT = 0x30;

    private static final int MLD_QUERY = 130;
    private static final int MLD_V1_REPORT = 131;
    private static final int MLD_DONE = 132;
    private static final int MLD_V2_REPORT = 143;
    private static final int MLD_ROUTER_ADVERTISEMENT = 151;

    /** The length of the shortest message, and of the header of a report with records. */
    private static final int HEADER = 8;

    private static final int IGMP_V3_QUERY_BYTES = 12;
    private static final int MLD_V1_BYTES = 24;
    private static final int MLD_V2_QUERY_BYTES = 28;

    private static final int MODE_IS_INCLUDE = 1;
    private static final int MODE_IS_EXCLUDE = 2;
    private static final int CHANGE_TO_INCLUDE = 3;
    private static final int CHANGE_TO_EXCLUDE = 4;
    private static final int ALLOW_NEW_SOURCES = 5;
    private static final int BLOCK_OLD_SOURCES = 6;

    private final byte[] frame;
    private final int addressBytes;
    /** Where the IP packet ends; padding may follow. */
    private final int end;

    private final List<GroupRecord> records = new ArrayList<>();
    private boolean fromRouter;

    private MessageDecoder(byte[] frame, int addressBytes, int end) {
        this.frame = frame;
        this.addressBytes = addressBytes;
        this.end = Math.min(end, frame.length);
    }

    /** Returns empty for any other frame, and for a report that is only about groups that are always flooded. */
    public static Optional<Message> decode(byte[] frame) {
        if (frame.length >= IP + IPV4_HEADER && half(frame, ETHER_TYPE) == EtherTypes.IPV4) {
            return new MessageDecoder(frame, 4, IP + half(frame, IP + 2)).ipv4();
        }
        if (frame.length >= IP + IPV6_HEADER && half(frame, ETHER_TYPE) == EtherTypes.IPV6) {
            return new MessageDecoder(frame, 16, IP + IPV6_HEADER + half(frame, IP + 4)).ipv6();
        }
        return frame.length >= IP && half(frame, ETHER_TYPE) == EtherTypes.RARP
                ? Optional.of(new Message.GuestArrived())
                : Optional.empty();
    }

    private Optional<Message> ipv4() {
        int at = IP + (octet(IP) & 0x0f) * Integer.BYTES;
        if (at < IP + IPV4_HEADER || at >= end || (half(frame, IP + 6) & FRAGMENT_OFFSET_BITS) != 0) {
            return Optional.empty();
        }
        int protocol = octet(IP + 9);
        return protocol == IGMP && at + HEADER <= end ? igmp(at) : pim(protocol, at);
    }

    private Optional<Message> ipv6() {
        int protocol = octet(IP + 6);
        int at = IP + IPV6_HEADER;
        if (protocol == HOP_BY_HOP && at + 2 <= end) {
            protocol = octet(at);
            at += (octet(at + 1) + 1) * Long.BYTES;
        }
        if (at >= end) {
            return Optional.empty();
        }
        return protocol == ICMPV6 && at + HEADER <= end ? mld(at) : pim(protocol, at);
    }

    private Optional<Message> pim(int protocol, int at) {
        return protocol == PIM && octet(at) == PIM_HELLO ? Optional.of(new RouterSeen()) : Optional.empty();
    }

    private Optional<Message> igmp(int at) {
        return switch (octet(at)) {
            case IGMP_QUERY -> Optional.of(new QuerierSeen(igmpQueryVersion(at), true));
            case IGMP_V1_REPORT -> single(Version.IGMP_V1, at + 4, State.JOINED);
            case IGMP_V2_REPORT -> single(Version.IGMP_V2_MLD_V1, at + 4, State.JOINED);
            case IGMP_LEAVE -> single(Version.IGMP_V2_MLD_V1, at + 4, State.LEFT);
            case IGMP_V3_REPORT -> records(at);
            case DVMRP, PIM_V1, IGMP_ROUTER_ADVERTISEMENT -> Optional.of(new RouterSeen());
            default -> Optional.empty();
        };
    }

    /** RFC 3376, section 7.1. */
    private Version igmpQueryVersion(int at) {
        if (end - at >= IGMP_V3_QUERY_BYTES) {
            return Version.IGMP_V3_MLD_V2;
        }
        return octet(at + 1) == 0 ? Version.IGMP_V1 : Version.IGMP_V2_MLD_V1;
    }

    private Optional<Message> mld(int at) {
        Version queried = end - at >= MLD_V2_QUERY_BYTES ? Version.IGMP_V3_MLD_V2 : Version.IGMP_V2_MLD_V1;
        return switch (octet(at)) {
            case MLD_QUERY ->
                end - at >= MLD_V1_BYTES ? Optional.of(new QuerierSeen(queried, false)) : Optional.empty();
            case MLD_V1_REPORT -> single(Version.IGMP_V2_MLD_V1, at + HEADER, State.JOINED);
            case MLD_DONE -> single(Version.IGMP_V2_MLD_V1, at + HEADER, State.LEFT);
            case MLD_V2_REPORT -> records(at);
            case MLD_ROUTER_ADVERTISEMENT -> Optional.of(new RouterSeen());
            default -> Optional.empty();
        };
    }

    private Optional<Message> single(Version version, int address, State state) {
        if (address + addressBytes <= end) {
            add(address, state);
        }
        return report(version);
    }

    /** IGMPv3 and MLDv2 differ only in the length of addresses. */
    private Optional<Message> records(int report) {
        int at = report + HEADER;
        for (int left = half(frame, report + 6); left > 0 && at + 4 + addressBytes <= end; left--) {
            int address = at + 4;
            int sources = half(frame, at + 2);
            state(octet(at), sources > 0).ifPresent(state -> add(address, state));
            at = address + (1 + sources) * addressBytes + octet(at + 1) * Integer.BYTES;
        }
        return report(Version.IGMP_V3_MLD_V2);
    }

    /** Frames are not filtered by source, so every source filter but "include none" is a membership. */
    private static Optional<State> state(int recordType, boolean hasSources) {
        return switch (recordType) {
            case MODE_IS_INCLUDE -> Optional.of(hasSources ? State.CONFIRMED : State.LEFT);
            case MODE_IS_EXCLUDE -> Optional.of(State.CONFIRMED);
            case CHANGE_TO_INCLUDE -> Optional.of(hasSources ? State.JOINED : State.LEFT);
            case CHANGE_TO_EXCLUDE -> Optional.of(State.JOINED);
            case ALLOW_NEW_SOURCES -> hasSources ? Optional.of(State.JOINED) : Optional.empty();
            case BLOCK_OLD_SOURCES -> Optional.of(State.BLOCKED);
            default -> Optional.empty();
        };
    }

    private void add(int at, State state) {
        // Java would turn an IPv4-mapped address into an IPv4 group.
        if (addressBytes > Integer.BYTES && octet(at) != 0xff) {
            return;
        }
        InetAddress address = IpAddresses.of(Arrays.copyOfRange(frame, at, at + addressBytes));
        Group.of(address).ifPresent(group -> records.add(new GroupRecord(group, state)));
        fromRouter |= (state == State.JOINED || state == State.CONFIRMED) && Report.isRouterGroup(address);
    }

    private Optional<Message> report(Version version) {
        return records.isEmpty() && !fromRouter
                ? Optional.empty()
                : Optional.of(new Report(version, records, fromRouter));
    }

    private int octet(int at) {
        return frame[at] & 0xff;
    }

    private static int half(byte[] bytes, int at) {
        return (bytes[at] & 0xff) << Byte.SIZE | (bytes[at + 1] & 0xff);
    }
}
