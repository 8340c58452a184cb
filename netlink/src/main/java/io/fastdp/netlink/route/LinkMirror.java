package io.fastdp.netlink.route;

import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSubscription;
import java.io.Closeable;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps long lists of links, and reads only those again that may have changed. The kernel's time for a dump grows with the
 * square of the number of veths, because it searches all namespace ids for each one.
 *
 * <p>The kernel queues a notification before the changing call returns, so a list is as current as a dump. It does not
 * announce all changes of a link that is not running, nor that a veth's peer has left this namespace. Such links are
 * always read. Thread-safe.
 */
final class LinkMirror implements Closeable {
    /** A shorter list is dumped every time, which costs about a millisecond. */
    static final int MIN_LINKS = 50;

    /** After this time a list is dumped again, in case the kernel has changed a link without a notification. */
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    private final NetlinkSubscription subscription;

    /** By the kind of their links; empty stands for all kinds. */
    private final Map<Optional<String>, Copy> copies = new HashMap<>();

    private record Copy(Map<LinkIndex, Link> links, Set<LinkIndex> outdated, long dumpedAtNanos) {
        void put(Link link) {
            links.put(link.index(), link);
            if (!link.isRunning()
                    || (link.isOfKind("veth")
                            && link.details().peerNamespaceId().isEmpty())) {
                outdated.add(link.index());
            }
        }

        /** A dump is cheaper than a request for each link. */
        boolean needsDump() {
            return outdated.size() > links.size() / 2 || System.nanoTime() - dumpedAtNanos > MAX_AGE.toNanos();
        }
    }

    LinkMirror(NetlinkKernel kernel) throws NetlinkException {
        subscription = NetlinkSubscription.open(kernel, NetlinkProtocol.ROUTE, RouteGroup.LINK.number());
    }

    /** Returns what the dump would return. */
    synchronized List<Link> list(Optional<String> kind, Links links, NetlinkCalls.Call<List<Link>> dump)
            throws NetlinkException {
        readNotifications();
        Copy copy = copies.remove(kind); // A failure must not leave a copy that is partly updated.
        if (copy == null) {
            List<Link> all = dump.run();
            if (all.size() >= MIN_LINKS) {
                copy = new Copy(
                        new TreeMap<>(Comparator.comparingInt(LinkIndex::value)), new HashSet<>(), System.nanoTime());
                all.forEach(copy::put);
                copies.put(kind, copy);
            }
            return all;
        }
        List<LinkIndex> outdated = List.copyOf(copy.outdated());
        copy.outdated().clear();
        for (LinkIndex index : outdated) {
            copy.links().remove(index);
            links.get(index)
                    .filter(link -> kind.map(link::isOfKind).orElse(true))
                    .ifPresent(copy::put);
        }
        copies.put(kind, copy);
        return List.copyOf(copy.links().values());
    }

    private void readNotifications() throws NetlinkException {
        List<LinkIndex> changed;
        do {
            changed = subscription.receive(
                    Duration.ZERO, message -> Optional.of(LinkReader.index(message.payload())), LinkIndex.NONE);
            if (changed.contains(LinkIndex.NONE)) {
                copies.clear();
            }
            for (Copy each : copies.values()) {
                each.outdated().addAll(changed);
            }
            copies.values().removeIf(Copy::needsDump);
        } while (!changed.isEmpty());
    }

    @Override
    public void close() {
        subscription.close();
    }
}
