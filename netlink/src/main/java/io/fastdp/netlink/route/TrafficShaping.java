package io.fastdp.netlink.route;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Creates and finds the devices and queueing disciplines that limit bandwidth. Thread-safe; see {@link RouteNetlink}. */
public final class TrafficShaping {
    private static final int RTM_GETQDISC = 38;
    private static final int TC_H_ROOT = 0xffff_ffff;
    private static final int TC_H_INGRESS = 0xffff_fff1;
    private static final int TCA_STATS = 3;
    private static final int TCA_TBF_PARMS = 1;
    private static final int TCA_TBF_BURST = 6;
    private static final int TC_LINKLAYER_ETHERNET = 1;

    private final TableSocket socket;

    TrafficShaping(TableSocket socket) {
        this.socket = socket;
    }

    /**
     * Creates an intermediate functional block, a device that queues the frames that are redirected to it.
     *
     * @throws NetlinkException EOPNOTSUPP if the kernel lacks {@code ifb}
     */
    public void createIfb(String name) throws NetlinkException {
        socket.create("create ifb " + name, Rtnetlink.RTM_NEWLINK, LinkWriter.withKind(LinkWriter.byName(name), "ifb"));
    }

    /**
     * Limits what a link sends with a token bucket filter, whose queue holds one burst.
     *
     * @throws NetlinkException ENOENT if the kernel lacks {@code sch_tbf}
     */
    public void addTokenBucket(LinkIndex link, int bytesPerSecond, int burstBytes) throws NetlinkException {
        // struct tc_tbf_qopt: the rate, the peak rate, the queue's limit, and two times that the kernel derives
        ByteBuffer parameters = rate(rate(new AttributeWriter(), bytesPerSecond), 0)
                .putU32(burstBytes)
                .putU32(0)
                .putU32(0)
                .toByteBuffer();
        socket.create(
                "add qdisc tbf to link " + link,
                TrafficControl.RTM_NEWQDISC,
                TrafficControl.header(link, 0, TC_H_ROOT, 0)
                        .string(TrafficControl.TCA_KIND, "tbf")
                        .nest(
                                TrafficControl.TCA_OPTIONS,
                                options ->
                                        options.bytes(TCA_TBF_PARMS, parameters).u32(TCA_TBF_BURST, burstBytes)));
    }

    /** The links that have a queueing discipline other than {@code noqueue}. Those for tc filters count too. */
    public Set<LinkIndex> linksWithQdisc() throws NetlinkException {
        return Set.copyOf(qdiscs(TrafficShaping::linkWithQdisc));
    }

    /**
     * The packets that a link's queueing discipline has dropped, including those of its children.
     *
     * @param holdsFilters whether it is {@code ingress} or {@code clsact}, which drop only what a tc filter tells them to
     */
    public record QdiscDrops(LinkIndex link, String kind, boolean holdsFilters, long packets) {}

    /** Reads the drop counters of all links' queueing disciplines. */
    public List<QdiscDrops> drops() throws NetlinkException {
        return qdiscs(TrafficShaping::readDrops);
    }

    private <T> List<T> qdiscs(Function<ByteBuffer, Optional<T>> reader) throws NetlinkException {
        var query = new TableSocket.Query<>("list qdiscs", RTM_GETQDISC, TrafficControl.RTM_NEWQDISC, reader);
        return socket.dump(query, new AttributeWriter().putBytes(ByteBuffer.allocate(TrafficControl.TCMSG)));
    }

    private static Optional<QdiscDrops> readDrops(ByteBuffer payload) {
        FixedHeader header = new FixedHeader(payload, TrafficControl.TCMSG, "tcmsg");
        int parent = header.i32(12);
        AttributeReader kind = header.attributes();
        AttributeReader stats = header.attributes();
        if ((parent != TC_H_ROOT && parent != TC_H_INGRESS)
                || !kind.seek(TrafficControl.TCA_KIND)
                || !stats.seek(TCA_STATS)) {
            return Optional.empty();
        }
        int drops = new FixedHeader(stats.buffer(), 16, "tc_stats").i32(12);
        return Optional.of(
                new QdiscDrops(header.index(4), kind.string(), parent == TC_H_INGRESS, Integer.toUnsignedLong(drops)));
    }

    /** Whether a link has a tc filter of any kind for the frames that it receives. */
    public boolean hasIngressFilter(LinkIndex link) throws NetlinkException {
        return TrafficControl.hasIngressFilter(socket, "list the tc filters of link " + link, link);
    }

    private static Optional<LinkIndex> linkWithQdisc(ByteBuffer payload) {
        FixedHeader header = new FixedHeader(payload, TrafficControl.TCMSG, "tcmsg");
        AttributeReader attributes = header.attributes();
        return attributes.seek(TrafficControl.TCA_KIND) && attributes.string().equals("noqueue")
                ? Optional.empty()
                : Optional.of(header.index(4));
    }

    /** {@code struct tc_ratespec}. */
    private static AttributeWriter rate(AttributeWriter to, int bytesPerSecond) {
        return to.putU8(0).putU8(TC_LINKLAYER_ETHERNET).putU16(0).putU32(0).putU32(bytesPerSecond);
    }
}
