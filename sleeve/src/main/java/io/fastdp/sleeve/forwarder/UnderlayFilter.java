package io.fastdp.sleeve.forwarder;

import com.google.common.collect.Comparators;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.SocketFilter;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.sleeve.path.PathSources;
import io.fastdp.sleeve.path.SleevePath;
import io.fastdp.sleeve.path.UdpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a BPF filter on the UDP socket of sleeve, the user-space UDP overlay. The filter drops packets from unknown
 * peers or unexpected addresses in the kernel, before {@link ReceivedPacketHandler} would drop them in user space. A
 * flood of such packets then costs little and does not fill the socket buffer. Only the thread of the sleeve event loop
 * may use it.
 */
final class UnderlayFilter {
    private static final Logger LOG = LoggerFactory.getLogger(UnderlayFilter.class);

    private static final int UDP_SOURCE_PORT = 0;
    /** Offset of the sender's name, after the UDP header. */
    private static final int NAME = 8;

    private static final int NAME_END = NAME + Integer.BYTES;

    /**
     * The maximum number of peers in the filter program; one with IPv6 counts twice. With more, all packets are
     * accepted.
     */
    private static final int MAX_NAMES = SocketFilter.MOST / 24;

    private static final SocketFilter ACCEPT_ALL =
            new SocketFilter.Writer().accept().done();

    /**
     * The accepted packets of one sender.
     *
     * @param addresses permitted addresses; empty for all
     */
    record AllowedSender(long name, List<UdpAddress> addresses) {}

    private final UdpSocket socket;
    private @Nullable SocketFilter current;
    private Duration nextUpdate = Duration.ZERO;
    private boolean works = true;

    UnderlayFilter(UdpSocket socket) {
        this.socket = socket;
    }

    /** When {@link #update} is due even if no path changes. */
    Duration nextUpdate() {
        return nextUpdate;
    }

    /** Updates the filter; to be called after connections or paths have changed, and at {@link #nextUpdate}. */
    void update(SleeveLinks links, Duration now) {
        nextUpdate = SleevePath.NEVER;
        if (links.all().size() > MAX_NAMES) {
            attach(ACCEPT_ALL);
            return;
        }
        List<AllowedSender> wanted = new ArrayList<>();
        for (SleeveLink link : links.all()) {
            if (links.from(link.peer()) == link) {
                wanted.add(wanted(link, now));
            }
        }
        attach(program(wanted));
    }

    private AllowedSender wanted(SleeveLink link, Duration now) {
        PathSources sources = link.path().sources();
        if (sources.until().compareTo(now) <= 0) {
            return new AllowedSender(link.peer(), List.of());
        }
        nextUpdate = Comparators.min(nextUpdate, sources.until());
        return new AllowedSender(
                link.peer(),
                Stream.of(sources.current(), sources.first()).distinct().toList());
    }

    static SocketFilter program(List<AllowedSender> wanted) {
        long ofIpv6 = wanted.stream()
                .filter(peer -> peer.addresses().stream().anyMatch(UdpAddress::isIpv6))
                .count();
        if (wanted.size() + ofIpv6 > MAX_NAMES) {
            return ACCEPT_ALL;
        }
        SocketFilter.Writer program = new SocketFilter.Writer();
        int nextName = program.drop().here();
        for (AllowedSender peer : wanted) {
            if (peer.addresses().isEmpty()) {
                program.accept();
            } else {
                int nextAddress = program.drop().here();
                for (UdpAddress address : peer.addresses()) {
                    nextAddress = program.accept()
                            .requireHalf(UDP_SOURCE_PORT, address.port(), nextAddress)
                            .requireSource(address.host(), nextAddress)
                            .here();
                }
            }
            nextName = program.requireHalf(NAME_END, (int) peer.name() & 0xffff, nextName)
                    .requireWord(NAME, (int) (peer.name() >>> Short.SIZE), nextName)
                    .here();
        }
        return program.done();
    }

    private void attach(SocketFilter filter) {
        if (works && !filter.equals(current)) {
            current = filter;
            try {
                socket.filter(filter);
            } catch (NetlinkException e) {
                works = false;
                LOG.info(
                        "Packets from unknown senders are dropped in user space, not by the kernel: {}",
                        e.getMessage());
            }
        }
    }
}
