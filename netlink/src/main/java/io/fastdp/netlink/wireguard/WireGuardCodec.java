package io.fastdp.netlink.wireguard;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.generic.GenericMessage;
import io.fastdp.netlink.generic.GenericRequest;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.wireguard.WireGuardDevice.PeerState;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Encodes and decodes the messages of the family {@code wireguard}. It never reads a private or preshared key. */
final class WireGuardCodec {
    private static final String FAMILY = "wireguard";
    private static final int VERSION = 1;
    private static final int WG_CMD_GET_DEVICE = 0;
    private static final int WG_CMD_SET_DEVICE = 1;

    private static final int WGDEVICE_A_IFINDEX = 1;
    private static final int WGDEVICE_A_PRIVATE_KEY = 3;
    private static final int WGDEVICE_A_PUBLIC_KEY = 4;
    private static final int WGDEVICE_A_LISTEN_PORT = 6;
    private static final int WGDEVICE_A_PEERS = 8;

    private static final int WGPEER_A_PUBLIC_KEY = 1;
    private static final int WGPEER_A_FLAGS = 3;
    private static final int WGPEER_A_ENDPOINT = 4;
    private static final int WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL = 5;
    private static final int WGPEER_A_LAST_HANDSHAKE_TIME = 6;
    private static final int WGPEER_A_RX_BYTES = 7;
    private static final int WGPEER_A_ALLOWEDIPS = 9;
    private static final int WGPEER_F_REMOVE_ME = 1;
    private static final int WGPEER_F_REPLACE_ALLOWEDIPS = 2;

    private static final int WGALLOWEDIP_A_FAMILY = 1;
    private static final int WGALLOWEDIP_A_IPADDR = 2;
    private static final int WGALLOWEDIP_A_CIDR_MASK = 3;

    private static final int SOCKADDR_IN = 16;
    private static final int SOCKADDR_IN6 = 28;

    private WireGuardCodec() {}

    static GenericRequest get(LinkIndex link) {
        return GenericRequest.of(
                FAMILY, WG_CMD_GET_DEVICE, VERSION, 0, body -> body.u32(WGDEVICE_A_IFINDEX, link.value()));
    }

    private static GenericRequest set(LinkIndex link, Consumer<AttributeWriter> settings) {
        return GenericRequest.of(
                FAMILY,
                WG_CMD_SET_DEVICE,
                VERSION,
                0,
                body -> settings.accept(body.u32(WGDEVICE_A_IFINDEX, link.value())));
    }

    static GenericRequest setPrivateKey(LinkIndex link, byte[] key) {
        return set(link, body -> body.bytes(WGDEVICE_A_PRIVATE_KEY, key));
    }

    static GenericRequest setPort(LinkIndex link, int port) {
        return set(link, body -> body.u16(WGDEVICE_A_LISTEN_PORT, port));
    }

    private static GenericRequest setPeer(LinkIndex link, WireGuardKey key, Consumer<AttributeWriter> settings) {
        return set(
                link,
                body -> body.nestFlagged(
                        WGDEVICE_A_PEERS,
                        peers -> peers.nestFlagged(
                                0, peer -> settings.accept(peer.bytes(WGPEER_A_PUBLIC_KEY, key.bytes())))));
    }

    static GenericRequest remove(LinkIndex link, WireGuardKey key) {
        return setPeer(link, key, peer -> peer.u32(WGPEER_A_FLAGS, WGPEER_F_REMOVE_ME));
    }

    static GenericRequest put(LinkIndex link, WireGuardPeer wanted) {
        return setPeer(link, wanted.key(), peer -> {
            peer.u32(WGPEER_A_FLAGS, WGPEER_F_REPLACE_ALLOWEDIPS);
            wanted.endpoint().ifPresent(endpoint -> peer.bytes(WGPEER_A_ENDPOINT, socketAddress(endpoint)));
            peer.u16(
                    WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL,
                    Math.toIntExact(wanted.keepalive().toSeconds()));
            peer.nestFlagged(WGPEER_A_ALLOWEDIPS, all -> wanted.allowed().forEach(prefix -> allow(all, prefix)));
        });
    }

    private static void allow(AttributeWriter all, IpPrefix prefix) {
        all.nestFlagged(
                0,
                one -> one.u16(WGALLOWEDIP_A_FAMILY, prefix.isIpv6() ? LibC.AF_INET6 : LibC.AF_INET)
                        .ip(WGALLOWEDIP_A_IPADDR, prefix.network())
                        .u8(WGALLOWEDIP_A_CIDR_MASK, prefix.length()));
    }

    private static byte[] socketAddress(InetSocketAddress endpoint) {
        boolean ipv4 = endpoint.getAddress() instanceof Inet4Address;
        return ByteBuffer.allocate(ipv4 ? SOCKADDR_IN : SOCKADDR_IN6)
                .order(ByteOrder.nativeOrder())
                .putShort((short) (ipv4 ? LibC.AF_INET : LibC.AF_INET6))
                .order(ByteOrder.BIG_ENDIAN)
                .putShort((short) endpoint.getPort())
                .put(ipv4 ? 4 : 8, endpoint.getAddress().getAddress())
                .array();
    }

    private static InetSocketAddress readEndpoint(AttributeReader attribute) {
        boolean ipv4 = attribute.length() == SOCKADDR_IN;
        if (!ipv4 && attribute.length() != SOCKADDR_IN6) {
            throw new MalformedMessageException(0, "WGPEER_A_ENDPOINT", attribute.length() + " bytes");
        }
        ByteBuffer name = ByteBuffer.wrap(attribute.bytes());
        byte[] address = new byte[ipv4 ? 4 : 16];
        name.get(ipv4 ? 4 : 8, address);
        return new InetSocketAddress(IpAddresses.of(address), Short.toUnsignedInt(name.getShort(2)));
    }

    private static WireGuardKey readKey(AttributeReader attribute) {
        if (attribute.length() != WireGuardKey.BYTES) {
            throw new MalformedMessageException(0, "public key", attribute.length() + " bytes");
        }
        return WireGuardKey.of(attribute.bytes());
    }

    /** The kernel spreads a large device over several messages, and may continue a peer's addresses in the next. */
    static WireGuardDevice readDevice(List<GenericMessage> dump) {
        Optional<WireGuardKey> publicKey = Optional.empty();
        int port = 0;
        Map<WireGuardKey, PeerState> peers = new HashMap<>();
        for (GenericMessage message : dump) {
            AttributeReader attributes = message.attributes(0);
            while (attributes.next()) {
                switch (attributes.type()) {
                    case WGDEVICE_A_PUBLIC_KEY -> publicKey = Optional.of(readKey(attributes));
                    case WGDEVICE_A_LISTEN_PORT -> port = attributes.u16();
                    case WGDEVICE_A_PEERS -> {
                        for (AttributeReader all = attributes.nested(); all.next(); ) {
                            PeerState peer = readPeer(all.nested());
                            peers.merge(peer.settings().key(), peer, WireGuardCodec::continued);
                        }
                    }
                    default -> {}
                }
            }
        }
        return new WireGuardDevice(publicKey, port, peers);
    }

    private static PeerState continued(PeerState first, PeerState rest) {
        WireGuardPeer settings = first.settings();
        List<IpPrefix> allowed = new ArrayList<>(settings.allowed());
        allowed.addAll(rest.settings().allowed());
        return new PeerState(
                new WireGuardPeer(settings.key(), allowed, settings.endpoint(), settings.keepalive()),
                first.hasHandshake(),
                first.receivedBytes());
    }

    private static PeerState readPeer(AttributeReader attributes) {
        WireGuardKey key = null;
        List<IpPrefix> allowed = new ArrayList<>();
        Optional<InetSocketAddress> endpoint = Optional.empty();
        int keepalive = 0;
        boolean hasHandshake = false;
        long received = 0;
        while (attributes.next()) {
            switch (attributes.type()) {
                case WGPEER_A_PUBLIC_KEY -> key = readKey(attributes);
                case WGPEER_A_ENDPOINT -> endpoint = Optional.of(readEndpoint(attributes));
                case WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL -> keepalive = attributes.u16();
                case WGPEER_A_LAST_HANDSHAKE_TIME ->
                    hasHandshake = !attributes.buffer().equals(ByteBuffer.allocate(attributes.length()));
                case WGPEER_A_RX_BYTES -> received = attributes.u64();
                case WGPEER_A_ALLOWEDIPS -> {
                    for (AttributeReader all = attributes.nested(); all.next(); ) {
                        allowed.add(readPrefix(all.nested()));
                    }
                }
                default -> {}
            }
        }
        if (key == null) {
            throw new MalformedMessageException(0, "WGPEER_A_PUBLIC_KEY", "a peer without a key");
        }
        return new PeerState(
                new WireGuardPeer(key, allowed, endpoint, Duration.ofSeconds(keepalive)), hasHandshake, received);
    }

    private static IpPrefix readPrefix(AttributeReader attributes) {
        InetAddress address = null;
        int length = -1;
        while (attributes.next()) {
            if (attributes.type() == WGALLOWEDIP_A_IPADDR) {
                address = attributes.ip();
            } else if (attributes.type() == WGALLOWEDIP_A_CIDR_MASK) {
                length = attributes.u8();
            }
        }
        if (address == null || length < 0 || length > address.getAddress().length * Byte.SIZE) {
            throw new MalformedMessageException(0, "WGPEER_A_ALLOWEDIPS", "no valid prefix");
        }
        return new IpPrefix(address, length);
    }
}
