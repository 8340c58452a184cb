package io.fastdp.flows.naming;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.count.Observation;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowEnd.Kind;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.policy.AttemptedConnection;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Attributes observed connections to the workloads that held their addresses at the time. An observation stays pending
 * until the leases of both ends are certain. After {@link #MAX_WAIT}, an uncertain end counts as unknown. Not
 * thread-safe.
 */
public final class Attribution {
    /** How long an observation stays pending. It covers the time for which an upgrade stops another node's agent. */
    static final Duration MAX_WAIT = Duration.ofMinutes(5);

    /**
     * How long another node's leases are kept without its confirmation. It is shorter than {@link #MAX_WAIT}, so that
     * the leases of a dead node are gone before an address that has moved from there would count as unknown.
     */
    private static final Duration COPY_LIFETIME = Duration.ofMinutes(4);

    private static final int MAX_PENDING = 32_768;

    private final Addresses addresses;
    private final LocalLeases local;
    private final RemoteLeases.Transport transport;
    private final Supplier<Duration> clock;
    private final Map<PeerName, RemoteLeases> remote = new HashMap<>();
    private final Set<PeerName> outdated = new HashSet<>();
    private List<Waiting> pending = new ArrayList<>();

    /** What the rest of the agent knows about addresses. */
    public interface Addresses {
        /** Finds out where addresses are now. The result omits those outside the network. */
        Map<InetAddress, Place> locate(Set<InetAddress> wanted);

        /** Whether an address is that of a multicast group, or a broadcast address. */
        default boolean isGroup(InetAddress address) {
            return address.isMulticastAddress();
        }
    }

    /**
     * Where an address is.
     *
     * @param node the remote node that announces the address, or else the one that owns its range; empty for this node
     * @param bridgeOf the name of a node, if the address is that of its bridge
     */
    public record Place(Optional<PeerName> node, Optional<String> bridgeOf) {}

    /**
     * An observation whose source and destination have been attributed.
     *
     * @param hasLocalSource whether the source is a container of this node
     */
    public record Named(
            Observation observation,
            FlowEnd source,
            FlowEnd destination,
            FlowRow.SeenBy seenBy,
            boolean hasLocalSource) {
        /**
         * Whether these connections belong in this node's history. The kubelet's probes do not, and neither do connections
         * that another node reports: this host's to a remote container, and a remote container's to a group.
         */
        public boolean isRecorded() {
            boolean isToLocal = seenBy != FlowRow.SeenBy.SENDER;
            return switch (observation.origin()) {
                case NETWORK -> hasLocalSource || destination.kind() != Kind.GROUP;
                case HOST -> isToLocal;
                case POSSIBLE_PROBE ->
                    isToLocal
                            && destination.isAttached()
                            && destination
                                    .template()
                                    .filter(it -> it.probedPorts()
                                            .contains(observation.connection().port()))
                                    .isEmpty();
            };
        }
    }

    private record Waiting(Observation observation, long since) {}

    /** A lease and its node, which is empty for this node. */
    private record Located(Lease lease, Optional<PeerName> node) {}

    public Attribution(
            Addresses addresses, LocalLeases local, RemoteLeases.Transport transport, Supplier<Duration> clock) {
        this.addresses = addresses;
        this.local = local;
        this.transport = transport;
        this.clock = clock;
    }

    public void add(Observation observation) {
        pending.add(new Waiting(observation, clock.get().toMillis()));
    }

    public long pendingConnections() {
        return pending.stream().mapToLong(each -> each.observation().count()).sum();
    }

    /** Fetches the leases of the nodes whose copies were too old in the last {@link #takeAttributed}. */
    public CompletableFuture<?> refresh() {
        return CompletableFuture.allOf(outdated.stream()
                .map(node -> remote.computeIfAbsent(node, it -> new RemoteLeases(it, transport, clock))
                        .refresh())
                .toArray(CompletableFuture[]::new));
    }

    /**
     * Removes and returns the observations whose ends are certain, and those that cannot wait any longer.
     *
     * @param isStopping whether the agent is stopping, so that no observation can wait
     */
    public List<Named> takeAttributed(boolean isStopping) {
        long now = clock.get().toMillis();
        remote.values().removeIf(each -> each.isOlderThan(now - COPY_LIFETIME.toMillis()));
        outdated.clear();
        if (pending.isEmpty()) {
            return List.of();
        }
        Lookup lookup = new Lookup();
        List<Named> named = new ArrayList<>();
        List<Waiting> waiting = new ArrayList<>();
        for (Waiting entry : pending) {
            Observation each = entry.observation();
            AttemptedConnection connection = each.connection();
            Optional<FlowEnd> source = lookup.holder(connection.source(), each);
            Optional<FlowEnd> destination = lookup.holder(connection.destination(), each);
            if ((source.isPresent() && destination.isPresent())
                    || isStopping
                    || now - entry.since() > MAX_WAIT.toMillis()
                    || waiting.size() == MAX_PENDING) {
                named.add(new Named(
                        each,
                        source.orElseGet(() -> unknown(connection.source())),
                        destination.orElseGet(() -> unknown(connection.destination())),
                        lookup.seenBy(each),
                        lookup.isLocal(connection.source(), each)));
            } else {
                waiting.add(entry);
            }
        }
        pending = waiting;
        return Collections.unmodifiableList(named);
    }

    private static FlowEnd unknown(InetAddress address) {
        return FlowEnd.at(Kind.UNKNOWN, "", address);
    }

    /** What is known about the addresses of the pending observations. */
    private final class Lookup {
        private final ListMultimap<InetAddress, Located> leases = ArrayListMultimap.create();
        private final Map<PeerName, Long> confirmedAt = new HashMap<>();
        private final Map<InetAddress, Place> places;

        private Lookup() {
            Set<InetAddress> wanted = pending.stream()
                    .map(each -> each.observation().connection())
                    .flatMap(each -> Stream.of(each.source(), each.destination()))
                    .collect(Collectors.toSet());
            places = addresses.locate(wanted);
            local.all().forEach(each -> leases.put(each.address(), new Located(each, Optional.empty())));
            remote.forEach((node, theirs) -> {
                RemoteLeases.Copy copy = theirs.copy();
                confirmedAt.put(node, copy.confirmedAt());
                copy.leases().stream()
                        .filter(each -> wanted.contains(each.address()))
                        .forEach(each -> leases.put(each.address(), new Located(each, Optional.of(node))));
            });
        }

        private List<Located> during(InetAddress address, Interval period) {
            return leases.get(address).stream()
                    .filter(each -> each.lease().period().overlaps(period))
                    .toList();
        }

        /** Returns who held the address during the observation, or empty if the answer may still change. */
        private Optional<FlowEnd> holder(InetAddress address, Observation seen) {
            List<Located> found = during(address, seen.all());
            if (found.isEmpty() && addresses.isGroup(address)) {
                return Optional.of(FlowEnd.at(Kind.GROUP, "", address));
            }
            Optional<Place> place = Optional.ofNullable(places.get(address));
            if (found.isEmpty() && place.isEmpty()) {
                return Optional.of(FlowEnd.at(Kind.OUTSIDE, "", address));
            }
            if (found.isEmpty() && place.get().bridgeOf().isPresent()) {
                return place.get().bridgeOf().map(node -> FlowEnd.at(Kind.NODE, node, address));
            }
            Set<Optional<FlowEnd>> holders =
                    found.stream().map(each -> each.lease().holder()).collect(Collectors.toSet());
            boolean isUnnamed = holders.contains(Optional.<FlowEnd>empty());
            List<PeerName> late = Stream.concat(
                            place.flatMap(Place::node).stream(), found.stream().flatMap(each -> each.node().stream()))
                    .filter(node -> isUnnamed
                            || confirmedAt.getOrDefault(node, 0L) < seen.all().end())
                    .toList();
            outdated.addAll(late);
            if (isUnnamed || !late.isEmpty()) {
                return Optional.empty();
            }
            return holders.size() == 1 && !during(address, seen.last()).isEmpty()
                    ? holders.iterator().next()
                    : Optional.of(unknown(address));
        }

        private FlowRow.SeenBy seenBy(Observation seen) {
            if (!isLocal(seen.connection().destination(), seen)) {
                return FlowRow.SeenBy.SENDER;
            }
            return isLocal(seen.connection().source(), seen) ? FlowRow.SeenBy.BOTH : FlowRow.SeenBy.RECEIVER;
        }

        private boolean isLocal(InetAddress address, Observation seen) {
            return during(address, seen.all()).stream()
                    .anyMatch(each -> each.node().isEmpty());
        }
    }
}
