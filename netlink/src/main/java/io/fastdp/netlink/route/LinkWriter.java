package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.*;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/** Encodes the rtnetlink requests that create, change and query network interfaces. */
final class LinkWriter {
    private LinkWriter() {}

    static AttributeWriter create(LinkSpec spec) {
        AttributeWriter body = new AttributeWriter();
        describe(body, spec);
        String kind = spec.kind().kernelName();
        return switch (spec.kind()) {
            case LinkKind.Plain _ -> withKind(body, kind);
            case LinkKind.Veth(LinkSpec peer) ->
                withKind(body, kind, data -> data.nest(VETH_INFO_PEER, nest -> describe(nest, peer)));
            case LinkKind.Vxlan(int udpPort) -> withKind(body, kind, data -> VxlanCodec.external(data, udpPort));
        };
    }

    private static void describe(AttributeWriter body, LinkSpec spec) {
        int up = spec.up() ? IFF_UP : 0;
        ifinfomsg(body, AF_UNSPEC, LinkIndex.NONE, up, up).string(IFLA_IFNAME, spec.name());
        spec.mtu().ifPresent(mtu -> body.u32(IFLA_MTU, mtu));
        spec.master().ifPresent(master -> body.u32(IFLA_MASTER, master.value()));
        spec.mac().ifPresent(mac -> body.mac(IFLA_ADDRESS, mac));
        spec.namespace().ifPresent(namespace -> body.u32(IFLA_NET_NS_FD, namespace.fd()));
    }

    static AttributeWriter withKind(AttributeWriter body, String kind) {
        return body.nest(IFLA_LINKINFO, info -> info.string(IFLA_INFO_KIND, kind));
    }

    /** Adds the link's kind, and the attributes that are specific to it. */
    static AttributeWriter withKind(AttributeWriter body, String kind, Consumer<AttributeWriter> data) {
        return body.nest(
                IFLA_LINKINFO, info -> info.string(IFLA_INFO_KIND, kind).nest(IFLA_INFO_DATA, data));
    }

    static AttributeWriter byIndex(LinkIndex link) {
        return header(AF_UNSPEC, link, 0, 0);
    }

    static AttributeWriter byIndexIn(int namespaceId, LinkIndex link) {
        return byIndex(link)
                .u32(Rtnetlink.IFLA_TARGET_NETNSID, namespaceId)
                .u32(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
    }

    static AttributeWriter byName(String name) {
        return header(AF_UNSPEC, LinkIndex.NONE, 0, 0).string(IFLA_IFNAME, name);
    }

    static AttributeWriter list() {
        return listWithStatistics().u32(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
    }

    static AttributeWriter listWithStatistics() {
        return header(AF_UNSPEC, LinkIndex.NONE, 0, 0);
    }

    static AttributeWriter listOfKind(String kind) {
        return withKind(list(), kind);
    }

    static AttributeWriter listOfMaster(LinkIndex master) {
        return list().u32(IFLA_MASTER, master.value());
    }

    static AttributeWriter flags(LinkIndex link, boolean up) {
        return header(AF_UNSPEC, link, up ? IFF_UP : 0, IFF_UP);
    }

    static AttributeWriter mtu(LinkIndex link, int mtu) {
        return byIndex(link).u32(IFLA_MTU, mtu);
    }

    static AttributeWriter mac(LinkIndex link, MacAddress mac) {
        return byIndex(link).mac(IFLA_ADDRESS, mac);
    }

    static AttributeWriter master(LinkIndex link, LinkIndex master) {
        return byIndex(link).u32(IFLA_MASTER, master.value());
    }

    static AttributeWriter alias(LinkIndex link, String alias) {
        return byIndex(link).string(IFLA_IFALIAS, alias);
    }

    static AttributeWriter move(LinkIndex link, NetworkNamespace target, String name) {
        return byIndex(link).u32(IFLA_NET_NS_FD, target.fd()).string(IFLA_IFNAME, name);
    }

    /** The nest must carry {@code NLA_F_NESTED}: the kernel answers EINVAL without. */
    static AttributeWriter port(LinkIndex port, Map<BridgePortOption, Boolean> options) {
        return header(AF_BRIDGE, port, 0, 0)
                .nestFlagged(
                        IFLA_PROTINFO,
                        info -> new EnumMap<>(options)
                                .forEach((option, on) -> info.u8(option.attribute(), on ? 1 : 0)));
    }

    static AttributeWriter flush(LinkIndex port) {
        return header(AF_BRIDGE, port, 0, 0).nestFlagged(IFLA_PROTINFO, info -> info.flag(Rtnetlink.IFLA_BRPORT_FLUSH));
    }

    private static AttributeWriter header(int family, LinkIndex link, int flags, int change) {
        return ifinfomsg(new AttributeWriter(), family, link, flags, change);
    }

    private static AttributeWriter ifinfomsg(
            AttributeWriter writer, int family, LinkIndex link, int flags, int change) {
        return writer.putU8(family)
                .putU8(0)
                .putU16(0)
                .putU32(link.value())
                .putU32(flags)
                .putU32(change);
    }
}
