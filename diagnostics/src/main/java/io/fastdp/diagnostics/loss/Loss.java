package io.fastdp.diagnostics.loss;

import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Abridged;
import io.fastdp.netlink.IpProtocols;
import java.util.Comparator;
import java.util.List;

/**
 * Packets that one container or node has dropped for one cause. Immutable.
 *
 * @param place the name of that container or node
 * @param detail the rule, device or counter, if the cause has one
 * @param ports the ports of the sockets concerned, as far as the kernel tells
 * @param nodeWide whether the packets may be those of any container on the node
 */
public record Loss(
        @JsonCode(ifUnknown = "OTHER") LossCause cause,
        String place,
        String detail,
        List<Integer> ports,
        long packets,
        boolean nodeWide)
        implements JsonRecord {
    /** Puts the likeliest explanation of a container's trouble first. */
    public static final Comparator<Loss> BY_RELEVANCE = Comparator.comparing(Loss::nodeWide)
            .thenComparingLong(loss -> -loss.packets())
            .thenComparing(Loss::cause);

    private static final int MAX_PORTS = 3;

    /** Returns a sentence without a full stop. */
    public String what() {
        if (cause.protocol() == 0) {
            return cause.what(place, detail);
        }
        String port = cause.protocol() == IpProtocols.TCP ? "TCP port" : "UDP port";
        return cause.what(place, ports.isEmpty() ? "a " + port : port + " " + Abridged.join(ports, MAX_PORTS));
    }

    public String remedy() {
        return cause.remedy(detail);
    }

    /** Whether these can be packets to a port. The protocol 0 stands for any packet. */
    public boolean mayConcern(int protocol, int port) {
        return protocol == 0
                || nodeWide
                || cause.protocol() == 0
                || (cause.protocol() == protocol && (ports.isEmpty() || ports.contains(port)));
    }

    public Loss withPackets(long count) {
        return new Loss(cause, place, detail, ports, count, nodeWide);
    }
}
