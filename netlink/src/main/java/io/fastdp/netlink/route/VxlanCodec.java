package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.AF_BRIDGE;
import static io.fastdp.netlink.route.Rtnetlink.IFLA_VXLAN_COLLECT_METADATA;
import static io.fastdp.netlink.route.Rtnetlink.IFLA_VXLAN_ID;
import static io.fastdp.netlink.route.Rtnetlink.IFLA_VXLAN_LEARNING;
import static io.fastdp.netlink.route.Rtnetlink.IFLA_VXLAN_PORT;
import static io.fastdp.netlink.route.Rtnetlink.IFLA_VXLAN_UDP_ZERO_CSUM6_RX;
import static io.fastdp.netlink.route.Rtnetlink.NDA_DST;
import static io.fastdp.netlink.route.Rtnetlink.NDA_LLADDR;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.VxlanDevice.Remote;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes and decodes the rtnetlink messages for VXLAN devices and their remotes ({@code linux/if_link.h},
 * {@code linux/neighbour.h}).
 */
final class VxlanCodec {
    private static final String KIND = "vxlan";
    private static final int NDMSG = 12;
    private static final int IFLA_VXLAN_LINK = 3;
    private static final int IFLA_VXLAN_LOCAL = 4;
    private static final int IFLA_VXLAN_TTL = 5;
    private static final int IFLA_VXLAN_LOCAL6 = 17;
    private static final int IFLA_VXLAN_UDP_CSUM = 18;
    private static final int IFLA_VXLAN_DF = 29;
    private static final int NDA_VNI = 7;
    private static final int NTF_SELF = 2;
    private static final int TTL = 64;

    private VxlanCodec() {}

    static AttributeWriter create(String name, int vni, InetAddress local, int udpPort, LinkIndex parent) {
        return LinkWriter.withKind(
                LinkWriter.byName(name),
                KIND,
                data -> data.u32(IFLA_VXLAN_ID, vni)
                        .u32(IFLA_VXLAN_LINK, parent.value())
                        .ip(local instanceof Inet4Address ? IFLA_VXLAN_LOCAL : IFLA_VXLAN_LOCAL6, local)
                        .be16(IFLA_VXLAN_PORT, udpPort)
                        .u8(IFLA_VXLAN_LEARNING, 0)
                        .u8(IFLA_VXLAN_TTL, TTL)
                        .u8(IFLA_VXLAN_UDP_CSUM, 0)
                        .u8(IFLA_VXLAN_DF, 1));
    }

    static AttributeWriter createExternal(String name, int udpPort, LinkIndex parent) {
        return LinkWriter.withKind(
                LinkWriter.byName(name), KIND, data -> external(data, udpPort).u32(IFLA_VXLAN_LINK, parent.value()));
    }

    /** Writes the settings that openvswitch gives the device of a vport of type {@code vxlan}. */
    static AttributeWriter external(AttributeWriter data, int udpPort) {
        return data.u32(IFLA_VXLAN_ID, 0)
                .u8(IFLA_VXLAN_LEARNING, 0)
                .be16(IFLA_VXLAN_PORT, udpPort)
                .u8(IFLA_VXLAN_COLLECT_METADATA, 1)
                .u8(IFLA_VXLAN_UDP_ZERO_CSUM6_RX, 1);
    }

    /** Empty for all other links. */
    static Optional<ExternalVxlanDevice> readExternal(ByteBuffer payload) {
        boolean external = LinkReader.kindData(payload, KIND)
                .filter(data -> data.seek(IFLA_VXLAN_COLLECT_METADATA) && data.u8() != 0)
                .isPresent();
        return LinkReader.kindData(payload, KIND)
                .filter(data -> external && data.seek(IFLA_VXLAN_PORT))
                .map(data -> new ExternalVxlanDevice(LinkReader.read(payload), data.be16()));
    }

    static AttributeWriter list() {
        return LinkWriter.withKind(LinkWriter.byIndex(LinkIndex.NONE), KIND);
    }

    /** Empty for other links, which old kernels list, too. */
    static Optional<VxlanDevice> read(ByteBuffer payload) {
        Optional<AttributeReader> settings = LinkReader.kindData(payload, KIND);
        if (settings.isEmpty()) {
            return Optional.empty();
        }
        Link link = LinkReader.read(payload);
        int vni = 0;
        int udpPort = 0;
        InetAddress local = null;
        for (AttributeReader data = settings.get(); data.next(); ) {
            switch (data.type()) {
                case IFLA_VXLAN_ID -> vni = data.u32();
                case IFLA_VXLAN_PORT -> udpPort = data.be16();
                case IFLA_VXLAN_LOCAL, IFLA_VXLAN_LOCAL6 -> local = data.ip();
                default -> {
                    // Settings that are the same on all of our devices.
                }
            }
        }
        return local != null
                ? Optional.of(new VxlanDevice(link, vni, local, udpPort, sent(LinkReader.attributes(payload))))
                : Optional.empty();
    }

    /** The second number of {@code struct rtnl_link_stats64}. */
    private static long sent(AttributeReader all) {
        return all.seek(Rtnetlink.IFLA_STATS64) && all.length() >= 2 * Long.BYTES
                ? all.buffer().order(ByteOrder.nativeOrder()).getLong(Long.BYTES)
                : 0;
    }

    /** Encodes the device's all-zeros forwarding entry, which applies to all frames without an entry of their own. */
    static AttributeWriter write(LinkIndex device, Remote remote) {
        return write(new VxlanEntry(device, MacAddress.ZERO, remote));
    }

    static AttributeWriter write(VxlanEntry entry) {
        return NeighbourCodec.header(AF_BRIDGE, entry.device(), FdbEntry.LOCAL | FdbEntry.STATIC, NTF_SELF)
                .mac(NDA_LLADDR, entry.mac())
                .ip(NDA_DST, entry.remote().address())
                .u32(NDA_VNI, entry.remote().vni());
    }

    /** Empty for all other forwarding entries. */
    static Optional<Map.Entry<LinkIndex, Remote>> readRemote(ByteBuffer payload) {
        return readEntry(payload)
                .filter(entry -> entry.mac().isZero())
                .map(entry -> Map.entry(entry.device(), entry.remote()));
    }

    /** Empty for the bridge's entries. */
    static Optional<VxlanEntry> readEntry(ByteBuffer payload) {
        FixedHeader fixed = new FixedHeader(payload, NDMSG, "ndmsg");
        MacAddress mac = null;
        int vni = Remote.OWN_VNI;
        InetAddress remote = null;
        for (AttributeReader all = fixed.attributes(); all.next(); ) {
            switch (all.type()) {
                case NDA_LLADDR -> mac = all.length() == MacAddress.BYTES ? all.mac() : null;
                case NDA_DST -> remote = all.ip();
                case NDA_VNI -> vni = all.u32();
                default -> {
                    // Cache times, and the bridge.
                }
            }
        }
        return mac != null && remote != null
                ? Optional.of(new VxlanEntry(fixed.index(4), mac, new Remote(remote, vni)))
                : Optional.empty();
    }
}
