package io.fastdp.diagnostics.trace;

import static io.fastdp.netlink.IpProtocols.ESP;

import com.google.common.primitives.Ints;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.HeaderLengths;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.packet.ProbePacket;
import io.fastdp.netlink.packet.SocketFilter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Recognises the probe packet that {@code fastdp trace} sent, and the replies to it, among captured frames. It finds a
 * packet that is not encapsulated, is inside VXLAN, or is the first frame in an unencrypted packet of sleeve (the
 * user-space overlay). Immutable.
 *
 * @param probe the packet that was sent
 * @param peer the other node's address, if traffic to it is encrypted
 * @param sleevePort this node's UDP port for sleeve; the other node may use another port, or be behind NAT
 */
record ProbeMatcher(ProbePacket probe, Optional<InetAddress> peer, int sleevePort) {
    private static final int ETHERNET_TYPE = 12;
    private static final int TAG = 0x8100;
    private static final int TAG_BYTES = 4;

    private static final int VXLAN_FLAGS = 0x0800;
    private static final int RESET = 0x04;
    private static final int ECHO_REPLY = 0;
    private static final int ECHO_REQUEST = 8;
    private static final int ECHO_REPLY_V6 = 129;
    private static final int ECHO_REQUEST_V6 = 128;
    private static final int DESTINATION_UNREACHABLE = 3;
    private static final int CODE_HOST = 1;
    private static final int CODE_PORT = 3;
    private static final int DESTINATION_UNREACHABLE_V6 = 1;
    private static final int CODE_ADDRESS_V6 = 3;
    private static final int CODE_PORT_V6 = 4;

    /** The relation of a captured packet to the probe. The JSON output of a trace contains these names. */
    enum Kind {
        THERE,
        ANSWER,
        /** A TCP reset or an ICMP error, from a closed port or a rule that rejects the probe. */
        REFUSAL,
        /** An encrypted packet to the other node. */
        SEALED,
        /** An encrypted packet from the other node. */
        UNSEALED
    }

    /** What an ICMP error says about the probe. */
    enum IcmpError {
        /** The packet is no ICMP error. */
        NONE,
        PORT_UNREACHABLE,
        /** A host on the path could not resolve the next hop's MAC address. */
        HOST_UNREACHABLE,
        OTHER;

        static IcmpError of(boolean isIpv6, int type, int code) {
            if (type != (isIpv6 ? DESTINATION_UNREACHABLE_V6 : DESTINATION_UNREACHABLE)) {
                return OTHER;
            }
            if (code == (isIpv6 ? CODE_PORT_V6 : CODE_PORT)) {
                return PORT_UNREACHABLE;
            }
            return code == (isIpv6 ? CODE_ADDRESS_V6 : CODE_HOST) ? HOST_UNREACHABLE : OTHER;
        }
    }

    /**
     * A captured packet that is related to the probe.
     *
     * @param sender the source address of the innermost packet
     * @param receiver its destination, with port 0 if the protocol has no ports
     */
    record Found(Kind kind, InetAddress sender, InetSocketAddress receiver, IcmpError error) {}

    /** Returns a socket filter that accepts only candidates for such packets. */
    SocketFilter filter() {
        SocketFilterBuilder program = new SocketFilterBuilder();
        peer.ifPresent(address -> {
            IpVersion outer = IpVersion.of(address);
            for (int field : new int[] {outer.sourceOffset(), outer.destinationOffset()}) {
                List<SocketFilterBuilder.Condition> ofPeer = SocketFilterBuilder.is(field, address);
                program.any(SocketFilterBuilder.and(ofPeer, SocketFilterBuilder.octet(outer.protocolOffset(), ESP)));
                program.any(SocketFilterBuilder.and(
                        ofPeer,
                        SocketFilterBuilder.octet(outer.protocolOffset(), IpProtocols.UDP),
                        SocketFilterBuilder.half(
                                outer.headerLength() + (field == outer.sourceOffset() ? 2 : 0), sleevePort)));
            }
        });
        for (int ip : SocketFilterBuilder.innerOffsets(List.of(IpVersion.IPV4, IpVersion.IPV6))) {
            int body = ip + probe.header();
            program.any(
                    SocketFilterBuilder.octet(ip + IpVersion.of(probe.isIpv6()).protocolOffset(), IpProtocols.UDP),
                    SocketFilterBuilder.half(body + 2, probe.sourcePort()));
            program.any(SocketFilterBuilder.word(body + 4, probe.mark()));
            program.any(SocketFilterBuilder.word(body + 8, probe.mark()));
            program.any(SocketFilterBuilder.word(body + 8, probe.mark() + 1));
            int quoted = body + HeaderLengths.UDP_HEADER + probe.header();
            program.any(SocketFilterBuilder.word(quoted + 4, probe.mark()));
            program.any(SocketFilterBuilder.word(quoted + 8, probe.mark()));
        }
        return program.build();
    }

    /** Classifies a frame. Returns empty if it is unrelated to the probe. */
    Optional<Found> find(byte[] frame) {
        try {
            return frame(frame, 0);
        } catch (ArrayIndexOutOfBoundsException e) {
            return Optional.empty(); // the frame ends before the mark
        }
    }

    private Optional<Found> frame(byte[] octets, int at) {
        int type = half(octets, at + ETHERNET_TYPE);
        int header = type == TAG ? HeaderLengths.ETHERNET_HEADER + TAG_BYTES : HeaderLengths.ETHERNET_HEADER;
        type = type == TAG ? half(octets, at + ETHERNET_TYPE + TAG_BYTES) : type;
        return type == EtherTypes.IPV4 || type == EtherTypes.IPV6 ? packet(octets, at + header) : Optional.empty();
    }

    private Optional<Found> packet(byte[] octets, int ip) {
        boolean isIpv6 = (octets[ip] & 0xf0) == 0x60;
        IpVersion version = IpVersion.of(isIpv6);
        int body = ip + (isIpv6 ? version.headerLength() : (octets[ip] & 0xf) * Integer.BYTES);
        InetAddress sender = address(octets, ip + version.sourceOffset(), isIpv6);
        InetAddress receiver = address(octets, ip + version.destinationOffset(), isIpv6);
        int protocol = octets[ip + version.protocolOffset()];
        Optional<Kind> kind = switch (protocol) {
            case IpProtocols.TCP -> tcp(octets, body);
            case IpProtocols.UDP -> udp(octets, body);
            case IpProtocols.ICMP -> icmp(octets, body, ECHO_REQUEST, ECHO_REPLY);
            case IpProtocols.ICMPV6 -> icmp(octets, body, ECHO_REQUEST_V6, ECHO_REPLY_V6);
            default -> Optional.empty();
        };
        if (kind.isPresent()) {
            boolean hasPort = protocol == IpProtocols.TCP || protocol == IpProtocols.UDP;
            int port = hasPort ? half(octets, body + 2) : 0;
            IcmpError error = kind.get() == Kind.REFUSAL && !hasPort
                    ? IcmpError.of(isIpv6, octets[body], octets[body + 1])
                    : IcmpError.NONE;
            return Optional.of(new Found(kind.get(), sender, new InetSocketAddress(receiver, port), error));
        }
        return betweenNodes(octets, protocol, body, sender, receiver);
    }

    private Optional<Found> betweenNodes(
            byte[] octets, int protocol, int body, InetAddress sender, InetAddress receiver) {
        boolean isUdp = protocol == IpProtocols.UDP;
        boolean isFromPeer = peer.filter(sender::equals).isPresent();
        if (peer.isPresent()
                && (protocol == ESP || (isUdp && half(octets, body + (isFromPeer ? 2 : 0)) == sleevePort))) {
            return Optional.of(new Found(
                    isFromPeer ? Kind.UNSEALED : Kind.SEALED,
                    sender,
                    new InetSocketAddress(receiver, 0),
                    IcmpError.NONE));
        }
        if (!isUdp) {
            return Optional.empty();
        }
        // The ports alone do not tell the overlays apart: another node may receive VXLAN on our port of sleeve.
        int payload = body + HeaderLengths.UDP_HEADER;
        Optional<Found> inVxlan = half(octets, payload) == VXLAN_FLAGS
                ? frame(octets, payload + HeaderLengths.VXLAN_HEADER)
                : Optional.empty();
        boolean maybeSleeve = half(octets, body) == sleevePort || half(octets, body + 2) == sleevePort;
        return inVxlan.isEmpty() && maybeSleeve ? frame(octets, payload + SocketFilterBuilder.SLEEVE_HEADER) : inVxlan;
    }

    private Optional<Kind> tcp(byte[] octets, int at) {
        if (word(octets, at + 4) == probe.mark()) {
            return Optional.of(Kind.THERE);
        }
        return word(octets, at + 8) == probe.mark() + 1
                ? Optional.of((octets[at + 13] & RESET) == 0 ? Kind.ANSWER : Kind.REFUSAL)
                : Optional.empty();
    }

    private Optional<Kind> udp(byte[] octets, int at) {
        if (word(octets, at + HeaderLengths.UDP_HEADER) == probe.mark()) {
            return Optional.of(Kind.THERE);
        }
        return probe.protocol() == IpProtocols.UDP && half(octets, at + 2) == probe.sourcePort()
                ? Optional.of(Kind.ANSWER)
                : Optional.empty();
    }

    private Optional<Kind> icmp(byte[] octets, int at, int request, int reply) {
        int type = octets[at] & 0xff;
        if (type == request || type == reply) {
            return word(octets, at + HeaderLengths.UDP_HEADER) == probe.mark()
                    ? Optional.of(type == reply ? Kind.ANSWER : Kind.THERE)
                    : Optional.empty();
        }
        // An ICMP error quotes the packet that caused it.
        return packet(octets, at + HeaderLengths.UDP_HEADER)
                .filter(quoted -> quoted.kind() == Kind.THERE)
                .map(quoted -> Kind.REFUSAL);
    }

    private static InetAddress address(byte[] octets, int at, boolean isIpv6) {
        return isIpv6
                ? IpAddresses.of(Arrays.copyOfRange(octets, at, at + 16))
                : InetSocketName.toAddress(word(octets, at));
    }

    private static int half(byte[] octets, int at) {
        return (octets[at] & 0xff) << Byte.SIZE | (octets[at + 1] & 0xff);
    }

    private static int word(byte[] octets, int at) {
        return Ints.fromBytes(octets[at], octets[at + 1], octets[at + 2], octets[at + 3]);
    }
}
