package io.fastdp.netlink.route;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Encodes the header of traffic control (tc) messages ({@code struct tcmsg}), and lists the filters of a link. */
final class TrafficControl {
    static final int RTM_NEWQDISC = 36;
    static final int RTM_NEWTFILTER = 44;
    static final int TCMSG = 20;
    static final int TCA_KIND = 1;
    static final int TCA_OPTIONS = 2;

    /** {@code TC_H_CLSACT} with {@code TC_H_MIN_INGRESS} or {@code TC_H_MIN_EGRESS}. */
    static final int INGRESS = 0xffff_fff2;

    static final int EGRESS = 0xffff_fff3;

    private static final int RTM_GETTFILTER = 46;

    private TrafficControl() {}

    static AttributeWriter header(LinkIndex link, int handle, int parent, int info) {
        return new AttributeWriter()
                .putU32(0)
                .putU32(link.value())
                .putU32(handle)
                .putU32(parent)
                .putU32(info);
    }

    /** @param parent {@link #INGRESS} or {@link #EGRESS} */
    static <T> List<T> filters(
            TableSocket socket, String operation, LinkIndex link, int parent, Function<ByteBuffer, Optional<T>> reader)
            throws NetlinkException {
        var query = new TableSocket.Query<>(operation, RTM_GETTFILTER, RTM_NEWTFILTER, reader);
        Errno[] noFilters = {Errno.EINVAL, Errno.ENOENT, Errno.EOPNOTSUPP}; // in this kernel, or on this link
        return socket.dump(query, header(link, 0, parent, 0), noFilters);
    }

    static boolean hasIngressFilter(TableSocket socket, String operation, LinkIndex link) throws NetlinkException {
        return !filters(socket, operation, link, INGRESS, _ -> Optional.of(link))
                .isEmpty();
    }
}
