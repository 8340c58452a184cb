package io.fastdp.flows.naming;

import com.google.common.collect.Iterables;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.history.FlowEnd;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The leases of this node's containers, which it also serves to other nodes. Thread-safe; never blocks. */
public final class LocalLeases {
    public static final RpcKind<Request, Changes> KIND =
            RpcKind.of("flow-leases", RpcKind.Access.MEMBERS_IN_BURSTS, Request.class, Changes.class);

    /** The number of leases in a response. This many fit even if each has the largest possible size. */
    private static final int PAGE = 64;

    private final String epoch = UUID.randomUUID().toString();
    private final Map<Long, Lease> leases = new LinkedHashMap<>();
    private long version;

    /**
     * Asks for the leases that have changed after a version. The epoch identifies one run of the agent. If it is not
     * the current one, the response starts with the first lease.
     */
    public record Request(String epoch, long version) implements JsonRecord {}

    /** The changed leases in the order of their versions. {@code now} is the time on the sender's monotonic clock. */
    public record Changes(String epoch, long now, List<Lease> leases, boolean hasMore) implements JsonRecord {}

    private record Holding(String container, InetAddress address) {}

    static String keyOf(Attachment container) {
        return container.hostLink() + "#" + container.hostIndex().value();
    }

    /**
     * Opens and ends leases to match the attached containers.
     *
     * @param unseen the interval within which the containers have changed. Leases end at its start, and new ones begin
     *     at its end.
     * @return whether a lease has ended
     */
    public synchronized boolean update(List<Attachment> attached, Interval unseen) {
        Set<Holding> added = new HashSet<>();
        attached.forEach(each -> each.addressesWithGuest().stream()
                .filter(address -> !address.isLinkLocalAddress())
                .limit(PAGE)
                .forEach(address -> added.add(new Holding(keyOf(each), address))));
        long before = version;
        leases.replaceAll((id, lease) -> !lease.isOpen()
                        || added.remove(new Holding(lease.container(), lease.address()))
                ? lease
                : lease.changed(++version, new Interval(lease.period().start(), unseen.start()), lease.holder()));
        boolean hasEnded = version > before;
        leases.values().removeIf(lease -> lease.isExpired(unseen.end()));
        for (Holding each : Iterables.limit(added, Lease.MAX_PER_NODE - leases.size())) {
            long id = ++version;
            var period = new Interval(unseen.end(), Lease.OPEN);
            leases.put(id, new Lease(id, id, each.address(), period, each.container(), Optional.empty()));
        }
        return hasEnded;
    }

    /**
     * Sets the holder of a container's leases. If it is empty, a lease keeps its holder, or else gets an unknown one.
     */
    synchronized void name(String container, Optional<FlowEnd> holder) {
        leases.replaceAll((id, lease) -> {
            if (!lease.container().equals(container)) {
                return lease;
            }
            Optional<FlowEnd> next = holder.or(lease::holder)
                    .or(() -> Optional.of(FlowEnd.at(FlowEnd.Kind.UNKNOWN, "", lease.address())));
            return next.equals(lease.holder()) ? lease : lease.changed(++version, lease.period(), next);
        });
    }

    /** Returns the last time at which a container released one of these addresses, or 0 if none has. */
    public synchronized long releasedAt(Set<InetAddress> addresses) {
        return leases.values().stream()
                .filter(each -> !each.isOpen() && addresses.contains(each.address()))
                .mapToLong(each -> each.period().end())
                .max()
                .orElse(0);
    }

    public synchronized List<Lease> all() {
        return List.copyOf(leases.values());
    }

    /** Adds a lease that the previous agent has saved. */
    public synchronized void restore(Lease saved) {
        leases.put(saved.id(), saved);
        version = Math.max(version, saved.version());
    }

    public synchronized Changes changes(Request request, long now) {
        long known = request.epoch().equals(epoch) ? request.version() : 0;
        List<Lease> changed = leases.values().stream()
                .filter(each -> each.version() > known)
                .sorted(Comparator.comparingLong(Lease::version))
                .toList();
        return new Changes(epoch, now, changed.subList(0, Math.min(PAGE, changed.size())), changed.size() > PAGE);
    }
}
