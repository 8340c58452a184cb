package io.fastdp.controller.datapath.vxlan;

import com.google.common.collect.Maps;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.SocketFilter;
import io.fastdp.netlink.route.LinkIndex;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The packet sockets of a {@link TunnelReader}. A socket's filter runs for every frame on its link, so each socket is
 * bound to one link. Closing a packet socket takes the kernel tens of milliseconds, which would add up when the agent
 * exits. More than {@link #MAX_SOCKETS} links therefore share one socket on all links. Confined to one thread.
 */
final class TunnelSockets implements AutoCloseable {
    static final int MAX_SOCKETS = 31;

    private static final int RECEIVE_BYTES = 4 << 20;
    private static final int MAX_LISTED_LINKS = 200;

    /** By link; {@link LinkIndex#NONE} stands for all links. */
    private final Map<LinkIndex, FrameSocket> sockets = new HashMap<>();

    private final Map<LinkIndex, SocketFilter> filters = new HashMap<>();

    /** A kind of frame that the agent reads from a link. */
    enum Frames {
        /** Those whose MAC addresses are zero. */
        HEARTBEATS,
        /** Broadcasts and multicasts. */
        GROUPS,
        ALL
    }

    /** Opens, changes and closes sockets, so that these frames are captured. */
    void capture(Map<LinkIndex, Set<Frames>> links) throws NetlinkException {
        Map<LinkIndex, SocketFilter> wanted = new HashMap<>();
        if (links.size() > MAX_SOCKETS) {
            wanted.put(LinkIndex.NONE, filter(links));
        } else {
            links.forEach((link, frames) -> wanted.put(link, filter(Map.of(link, frames))));
        }
        for (LinkIndex link : List.copyOf(sockets.keySet())) {
            if (!wanted.containsKey(link)) {
                close(link);
            }
        }
        for (Map.Entry<LinkIndex, SocketFilter> each : wanted.entrySet()) {
            if (!each.getValue().equals(filters.get(each.getKey()))) {
                listen(each.getKey(), each.getValue());
            }
        }
    }

    private void listen(LinkIndex link, SocketFilter filter) throws NetlinkException {
        try {
            FrameSocket socket = sockets.get(link);
            if (socket != null) {
                socket.filter(filter);
            } else if (link.equals(LinkIndex.NONE)) {
                sockets.put(link, FrameSocket.openOnAll(filter, RECEIVE_BYTES));
            } else {
                sockets.put(link, FrameSocket.openFiltered(link, "link " + link, filter, RECEIVE_BYTES));
            }
            filters.put(link, filter);
        } catch (NetlinkException e) {
            // After a failure the socket has no filter, and would get every frame.
            close(link);
            if (!e.is(Errno.ENODEV)) {
                throw e;
            }
        }
    }

    /** Rejects most frames by the first test of their destination address. */
    private static SocketFilter filter(Map<LinkIndex, Set<Frames>> links) {
        SocketFilter.Writer program = new SocketFilter.Writer().drop();
        int dropped = program.here();
        acceptOn(program, having(links, Frames.HEARTBEATS))
                .requireHalf(Integer.BYTES, 0, dropped)
                .requireWord(0, 0, dropped);
        int unicast = program.here();
        acceptOn(program.drop(), having(links, Frames.GROUPS)).requireBit(0, 1, unicast);
        return program.acceptOn(having(links, Frames.ALL)).done();
    }

    /** The kernel limits a filter's size, so with many links this test accepts these rare frames from all links. */
    private static SocketFilter.Writer acceptOn(SocketFilter.Writer program, List<LinkIndex> links) {
        return links.size() > MAX_LISTED_LINKS ? program.accept() : program.acceptOn(links);
    }

    private static List<LinkIndex> having(Map<LinkIndex, Set<Frames>> links, Frames frames) {
        return Maps.filterValues(links, each -> each.contains(frames)).keySet().stream()
                .sorted(Comparator.comparingInt(LinkIndex::value))
                .toList();
    }

    List<FrameSocket> all() {
        return List.copyOf(sockets.values());
    }

    private void close(LinkIndex link) {
        filters.remove(link);
        FrameSocket socket = sockets.remove(link);
        if (socket != null) {
            socket.close();
        }
    }

    @Override
    public void close() {
        List.copyOf(sockets.keySet()).forEach(this::close);
    }
}
