package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.TrafficControl.INGRESS;
import static io.fastdp.netlink.route.TrafficControl.TCA_KIND;
import static io.fastdp.netlink.route.TrafficControl.TCA_OPTIONS;
import static io.fastdp.netlink.route.TrafficControl.TCMSG;
import static io.fastdp.netlink.route.TrafficControl.header;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Manages tc filters ({@code u32} with {@code mirred}) that redirect or mirror frames from one link to
 * another. They act on incoming frames, unless a method says otherwise. Thread-safe; see {@link RouteNetlink}.
 */
public final class Redirects {
    private static final int RTM_DELTFILTER = 45;
    private static final int TCM_INFO = 16;
    private static final int CLSACT_HANDLE = 0xffff_0000;
    private static final int TC_H_CLSACT = 0xffff_fff1;
    private static final int ETH_P_ALL = 3;
    private static final int TCA_U32_SEL = 5;
    private static final int TCA_U32_ACT = 7;
    private static final int TC_U32_TERMINAL = 1;
    private static final int TCA_MIRRED_PARMS = 2;

    /** {@code struct tc_mirred}: five numbers of every action, then what to do and the link. */
    private static final int MIRRED_BYTES = 28;

    private static final int MIRRED_WHAT = 20;
    private static final int MIRRED_LINK = 24;
    private static final int TCA_EGRESS_REDIR = 1;
    private static final int TCA_EGRESS_MIRROR = 2;
    private static final int TCA_INGRESS_REDIR = 3;
    private static final int TC_ACT_UNSPEC = -1;
    private static final int TC_ACT_STOLEN = 4;

    /** The word that ends with the first two octets of the destination, counted from the end of the Ethernet header. */
    private static final int DESTINATION_WORD = -16;

    private static final int GROUP_BIT = 0x100;

    /** The twelve octets of both MAC addresses. The first key, the end of the destination, excludes nearly all frames. */
    private static final List<Key> ZERO_ADDRESSES = List.of(
            new Key(-12, -1, 0), new Key(DESTINATION_WORD, 0xffff, 0), new Key(-8, -1, 0), new Key(-4, 0xffff_0000, 0));

    private final TableSocket socket;

    /** {@code struct tc_u32_key}: the masked word at an offset from the end of the Ethernet header has this value. */
    private record Key(int offset, int mask, int value) {}

    /**
     * What one filter does.
     *
     * @param to {@link LinkIndex#NONE} if that link is gone
     * @param copiesGroups true to mirror broadcasts and multicasts, which also continue normally; false to redirect all
     *     frames
     */
    public record Redirect(LinkIndex to, boolean copiesGroups) {}

    Redirects(TableSocket socket) {
        this.socket = socket;
    }

    /** Those of a link, by their priorities. */
    public Map<Integer, Redirect> of(LinkIndex link) throws NetlinkException {
        return list(link, INGRESS);
    }

    /** Like {@link #of}, for the frames that a link sends. */
    public Map<Integer, Redirect> ofOutgoing(LinkIndex link) throws NetlinkException {
        return list(link, TrafficControl.EGRESS);
    }

    private Map<Integer, Redirect> list(LinkIndex link, int hook) throws NetlinkException {
        Map<Integer, Redirect> all = new TreeMap<>();
        TrafficControl.filters(socket, "list redirects of link " + link, link, hook, Redirects::read)
                .forEach(each -> all.put(each.getKey(), each.getValue()));
        return all;
    }

    /**
     * Adds one.
     *
     * @param priority 1 to 65535, which no filter of the link has; lower ones run first
     * @throws NetlinkException ENOENT if the kernel lacks {@code sch_ingress}, {@code cls_u32} or {@code act_mirred}
     */
    public void add(LinkIndex link, int priority, Redirect redirect) throws NetlinkException {
        add(link, redirect, write(link, priority, redirect));
    }

    /**
     * Like {@link #add}, but redirects only frames whose source and destination MAC addresses are both zero. {@link #of}
     * lists the filter like one that redirects all frames.
     */
    public void addForZeroAddresses(LinkIndex link, int priority, LinkIndex to) throws NetlinkException {
        Redirect redirect = new Redirect(to, false);
        add(link, redirect, write(filter(link, INGRESS, priority), redirect, ZERO_ADDRESSES));
    }

    /**
     * Like {@link #add}, but the other link receives the frames instead of sending them. {@link #of} lists the filter
     * like any that redirects all frames.
     */
    public void addToIngress(LinkIndex link, int priority, LinkIndex to) throws NetlinkException {
        List<Key> all = List.of(new Key(0, 0, 0));
        add(link, new Redirect(to, false), write(filter(link, INGRESS, priority), TCA_INGRESS_REDIR, to, all));
    }

    /** Like {@link #add}, but redirects the frames that a link sends from one source MAC address. */
    public void addOutgoing(LinkIndex link, int priority, MacAddress source, LinkIndex to) throws NetlinkException {
        Redirect redirect = new Redirect(to, false);
        List<Key> keys = List.of(new Key(-8, -1, (int) (source.toLong() >>> Short.SIZE)), new Key(-4, 0xffff_0000, (int)
                (source.toLong() << Short.SIZE)));
        add(link, redirect, write(filter(link, TrafficControl.EGRESS, priority), redirect, keys));
    }

    private void add(LinkIndex link, Redirect redirect, AttributeWriter filter) throws NetlinkException {
        socket.add(
                "add qdisc clsact to link " + link,
                TrafficControl.RTM_NEWQDISC,
                header(link, CLSACT_HANDLE, TC_H_CLSACT, 0).string(TCA_KIND, "clsact"));
        socket.create("add " + redirect + " to link " + link, TrafficControl.RTM_NEWTFILTER, filter);
    }

    /** Removes the one of a priority, if there is one. */
    public void delete(LinkIndex link, int priority) throws NetlinkException {
        delete(link, INGRESS, priority);
    }

    /** Like {@link #delete}, for the frames that a link sends. */
    public void deleteOutgoing(LinkIndex link, int priority) throws NetlinkException {
        delete(link, TrafficControl.EGRESS, priority);
    }

    private void delete(LinkIndex link, int hook, int priority) throws NetlinkException {
        String operation = "delete filter " + priority + " of link " + link;
        socket.delete(operation, RTM_DELTFILTER, filter(link, hook, priority), Errno.ENOENT);
    }

    static AttributeWriter write(LinkIndex link, int priority, Redirect redirect) {
        Key key = redirect.copiesGroups() ? new Key(DESTINATION_WORD, GROUP_BIT, GROUP_BIT) : new Key(0, 0, 0);
        return write(filter(link, INGRESS, priority), redirect, List.of(key));
    }

    private static AttributeWriter write(AttributeWriter filter, Redirect redirect, List<Key> keys) {
        return write(filter, redirect.copiesGroups() ? TCA_EGRESS_MIRROR : TCA_EGRESS_REDIR, redirect.to(), keys);
    }

    private static AttributeWriter write(AttributeWriter filter, int what, LinkIndex to, List<Key> keys) {
        // struct tc_u32_sel, followed by its keys
        AttributeWriter selector = new AttributeWriter()
                .putU8(TC_U32_TERMINAL)
                .putU8(0)
                .putU8(keys.size())
                .putU8(0)
                .putU32(0)
                .putU32(0)
                .putU32(0);
        keys.forEach(key -> selector.putBe32(key.mask())
                .putBe32(key.value())
                .putU32(key.offset())
                .putU32(0));
        ByteBuffer mirred = new AttributeWriter()
                .putU32(0)
                .putU32(0)
                .putU32(what == TCA_EGRESS_MIRROR ? TC_ACT_UNSPEC : TC_ACT_STOLEN)
                .putU32(0)
                .putU32(0)
                .putU32(what)
                .putU32(to.value())
                .toByteBuffer();
        Consumer<AttributeWriter> action = first ->
                first.string(TCA_KIND, "mirred").nestFlagged(TCA_OPTIONS, it -> it.bytes(TCA_MIRRED_PARMS, mirred));
        return filter.string(TCA_KIND, "u32")
                .nest(
                        TCA_OPTIONS,
                        options -> options.nest(TCA_U32_ACT, list -> list.nest(1, action))
                                .bytes(TCA_U32_SEL, selector.toByteBuffer()));
    }

    private static AttributeWriter filter(LinkIndex link, int hook, int priority) {
        int protocol = ByteBuffer.allocate(Short.BYTES)
                .putShort(0, (short) ETH_P_ALL)
                .order(ByteOrder.nativeOrder())
                .getShort(0);
        return header(link, 0, hook, priority << Short.SIZE | protocol);
    }

    /** Empty for other filters, and for the tables that the kernel lists with those of {@code u32}. */
    static Optional<Map.Entry<Integer, Redirect>> read(ByteBuffer payload) {
        FixedHeader fixed = new FixedHeader(payload, TCMSG, "tcmsg");
        return options(fixed.attributes(), "u32")
                .filter(options -> options.seek(TCA_U32_ACT))
                .map(AttributeReader::nested)
                .filter(AttributeReader::next)
                .flatMap(first -> options(first.nested(), "mirred"))
                .filter(options -> options.seek(TCA_MIRRED_PARMS) && options.length() >= MIRRED_BYTES)
                .map(parameters -> new FixedHeader(parameters.buffer(), MIRRED_BYTES, "tc_mirred"))
                .map(mirred -> Map.entry(
                        fixed.i32(TCM_INFO) >>> Short.SIZE,
                        new Redirect(mirred.index(MIRRED_LINK), mirred.i32(MIRRED_WHAT) == TCA_EGRESS_MIRROR)));
    }

    /** The options of a filter or action of this kind; the kernel sends the kind first. */
    private static Optional<AttributeReader> options(AttributeReader all, String kind) {
        return all.seek(TCA_KIND) && all.string().equals(kind) && all.seek(TCA_OPTIONS)
                ? Optional.of(all.nested())
                : Optional.empty();
    }
}
