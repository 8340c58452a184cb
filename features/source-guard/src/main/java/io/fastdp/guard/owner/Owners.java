package io.fastdp.guard.owner;

import static io.fastdp.guard.owner.RankedAddresses.ABSENT;
import static io.fastdp.guard.owner.RankedAddresses.isAllocated;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.netlink.route.LinkIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the addresses of this node's containers and bridge, and decides which of them each container owns.
 * A container keeps an allocation that another one outranks, and owns the address again when that one is detached. Not
 * thread-safe.
 */
public final class Owners {
    /** Containers choose the addresses that are looked up, so the cache needs a limit. */
    private static final int MAX_CACHED_RANKS = 16_384;

    private final Map<LinkIndex, PortAllocation> allocations = new HashMap<>();

    /** The ports to guard, each with the id of its container's network namespace. They need not have an allocation. */
    private final Map<LinkIndex, OptionalInt> ports = new HashMap<>();

    private final ListMultimap<Integer, LinkIndex> portsByNamespace = ArrayListMultimap.create(16, 1);

    /** The ports whose allocations have each address. */
    private final ListMultimap<Address, LinkIndex> holders = ArrayListMultimap.create(16, 1);

    /** Caches the results of {@link ClusterAddresses#rankOf}, whose cost grows with the number of nodes. */
    private final Map<Address, Long> remoteRanks = new HashMap<>();

    private RankedAddresses bridge = RankedAddresses.EMPTY;
    private ClusterAddresses remote = ClusterAddresses.EMPTY;
    private Reservation reservation = Reservation.NONE;
    private long lastRank;

    private RankedAddresses local = RankedAddresses.EMPTY;

    /** The addresses whose rank in {@link #local} is out of date. */
    private final Set<Address> outdated = new HashSet<>();

    /** The result of {@link #permittedByPort}; null after a change. */
    private @Nullable Map<LinkIndex, Set<Address>> allPermitted;

    /** Caches the results of {@link #permitted}, so that a change costs only the ports that it concerns. */
    private final Map<LinkIndex, ImmutableSet<Address>> permitted = new HashMap<>();

    /** Starts with the allocations that an earlier agent has saved. */
    public Owners(Collection<PortAllocation> saved) {
        saved.forEach(this::put);
    }

    public List<PortAllocation> allocations() {
        return List.copyOf(allocations.values());
    }

    public boolean isRecorded(LinkIndex port) {
        return allocations.containsKey(port);
    }

    public Set<LinkIndex> ports() {
        return permittedByPort().keySet();
    }

    /** The addresses of the other nodes. The same object is returned until they change. */
    public ClusterAddresses remote() {
        return remote;
    }

    /** The addresses of this node, for the other nodes. */
    public RankedAddresses local() {
        if (!outdated.isEmpty()) {
            local = local.with(Maps.asMap(
                    outdated,
                    address -> holders.get(address).stream()
                            .mapToLong(port -> held(port).rankOf(address))
                            .reduce(bridge.rankOf(address), Math::max)));
            outdated.clear();
        }
        return local;
    }

    public void setRemote(ClusterAddresses next) {
        if (next.sharesAllWith(remote)) {
            return;
        }
        next.forEachChangeSince(remote, (address, rank) -> {
            remoteRanks.remove(address);
            onRankChanged(address);
        });
        remote = next;
    }

    public Reservation reservation() {
        return reservation;
    }

    public void setReservation(Reservation next) {
        reservation = next;
    }

    public void setBridge(Collection<Address> addresses) {
        RankedAddresses next = RankedAddresses.of(addresses, RankedAddresses.UNDATED);
        next.changesSince(bridge).keySet().forEach(this::onLocalRankChanged);
        bridge = next;
    }

    /** Guards a port. An allocation under another name is that of an earlier device with the same index. */
    public void putPort(LinkIndex port, String name, OptionalInt namespace) {
        PortAllocation known = allocations.get(port);
        if (known != null && !known.name().equals(name)) {
            removePort(port);
        }
        if (!namespace.equals(ports.get(port))) {
            forgetContainerOf(port);
            leaveNamespace(port, ports.put(port, namespace));
            namespace.ifPresent(id -> portsByNamespace.put(id, port));
            forgetContainerOf(port);
        }
    }

    /** Forgets a port whose device was deleted. */
    public void removePort(LinkIndex port) {
        hold(port, RankedAddresses.EMPTY);
        leaveNamespace(port, ports.remove(port));
        allocations.remove(port);
    }

    private void leaveNamespace(LinkIndex port, @Nullable OptionalInt namespace) {
        if (namespace != null) {
            namespace.ifPresent(id -> portsByNamespace.remove(id, port));
        }
    }

    /** Whether an address was allocated to a port, even if another container owns it now. */
    public boolean wasAllocated(LinkIndex port, Address address) {
        return isAllocated(held(port).rankOf(address));
    }

    /**
     * Makes a port the owner of these addresses. If they move here from another node, so does the MAC address that their
     * interface was given after its attachment, because that node may be dead and unable to release it.
     */
    public void allocate(LinkIndex port, String name, Collection<Address> addresses, long epochMillis) {
        List<Address> all = new ArrayList<>(addresses);
        long rank = Math.max(epochMillis, lastRank + 1);
        for (Address each : addresses) {
            rank = Math.max(rank, rankOf(each) + 1);
            remote.foundBeside(each).stream()
                    .filter(found -> !isAllocated(rankOf(found)))
                    .forEach(all::add);
        }
        PortAllocation known =
                allocations.getOrDefault(port, new PortAllocation(port, name, rank, RankedAddresses.EMPTY));
        put(known.with(known.addresses().with(RankedAddresses.of(all, rank).toMap())));
    }

    /** Gives a port the ranks of these addresses' owners, so that it owns them too and takes nothing away. */
    public void share(LinkIndex port, String name, Collection<Address> addresses, long epochMillis) {
        PortAllocation known = allocations.getOrDefault(
                port, new PortAllocation(port, name, Math.max(epochMillis, lastRank + 1), RankedAddresses.EMPTY));
        put(known.with(known.addresses()
                .with(Maps.toMap(addresses, each -> Math.max(rankOf(each), RankedAddresses.UNDATED)))));
    }

    /** Whether a port has {@linkplain #share shared} an address before any owner of it was known. */
    public boolean isUndated(LinkIndex port, Address address) {
        return held(port).rankOf(address) == RankedAddresses.UNDATED;
    }

    /** Takes the matching addresses from a port. */
    public void release(LinkIndex port, Predicate<Address> which) {
        PortAllocation known = allocations.get(port);
        if (known != null) {
            put(known.with(known.addresses().filter((address, rank) -> !which.test(address))));
        }
    }

    /**
     * Updates the addresses that a recorded port owns without an allocation. It keeps each for as long as its interface
     * has it and nothing outranks it.
     *
     * @param onInterface all addresses of the container's interface
     * @param wanted those of them that the port is to own if they have no owner
     */
    public void observe(LinkIndex port, Set<Address> onInterface, Collection<Address> wanted) {
        PortAllocation known = allocations.get(port);
        if (known != null) {
            List<Address> free = wanted.stream()
                    .filter(each -> rankOf(each) == ABSENT && !reservation.refuses(port, each))
                    .toList();
            put(known.with(known.addresses()
                    .filter((address, rank) -> isAllocated(rank)
                            || (onInterface.contains(address)
                                    && rank >= rankOf(address)
                                    && !reservation.refuses(port, address)))
                    .with(Maps.toMap(free, each -> RankedAddresses.foundOn(known.rank())))));
        }
    }

    /** The addresses that a port owns. */
    public RankedAddresses ownedBy(LinkIndex port) {
        return held(port).filter((address, rank) -> rank >= rankOf(address));
    }

    /** Whether a port has a record in which all addresses are allocated, rather than found on its interface. */
    public boolean hasOnlyAllocations(LinkIndex port) {
        return isRecorded(port) && held(port).allocated().equals(held(port));
    }

    /** Whether an address has no owner and is not reserved, or belongs to the container behind this port. */
    public boolean mayUse(LinkIndex port, Address address) {
        long rank = rankOf(address);
        return rank == ABSENT
                ? !reservation.refuses(port, address)
                : held(port).rankOf(address) >= rank || permitted(port).contains(address);
    }

    /**
     * The owned addresses that a port may use. They include the IP addresses of its container's other interfaces, because
     * Linux sends and answers ARP for any of its addresses on any interface.
     */
    public Set<Address> permitted(LinkIndex port) {
        return permitted.computeIfAbsent(port, this::findPermitted);
    }

    /** Returns {@link #permitted} of all ports. The map and each set stay the same objects until they may have changed. */
    public Map<LinkIndex, Set<Address>> permittedByPort() {
        if (allPermitted == null) {
            allPermitted = Maps.toMap(ports.keySet(), this::permitted);
        }
        return allPermitted;
    }

    private ImmutableSet<Address> findPermitted(LinkIndex port) {
        Set<Address> all = new HashSet<>();
        ownedBy(port).forEach((address, rank) -> all.addAll(address.withLinkLocal()));
        siblingsOf(port)
                .forEach(other -> all.addAll(Sets.filter(ownedBy(other).addresses(), address -> !address.isMac())));
        return ImmutableSet.copyOf(all);
    }

    /** The other ports of a port's container. */
    private Stream<LinkIndex> siblingsOf(LinkIndex port) {
        OptionalInt namespace = ports.getOrDefault(port, OptionalInt.empty());
        return namespace.isPresent()
                ? portsByNamespace.get(namespace.getAsInt()).stream().filter(other -> !other.equals(port))
                : Stream.empty();
    }

    private void forgetContainerOf(LinkIndex port) {
        allPermitted = null;
        permitted.remove(port);
        siblingsOf(port).forEach(permitted::remove);
    }

    private void onRankChanged(Address address) {
        if (holders.containsKey(address)) {
            holders.get(address).forEach(this::forgetContainerOf);
        }
    }

    private void onLocalRankChanged(Address address) {
        outdated.add(address);
        onRankChanged(address);
    }

    /** Whether a container or bridge on another node owns an address. */
    public boolean isOwnedElsewhere(Address address) {
        return rankOf(address) > local().rankOf(address);
    }

    private RankedAddresses held(LinkIndex port) {
        PortAllocation known = allocations.get(port);
        return known == null ? RankedAddresses.EMPTY : known.addresses();
    }

    private long rankOf(Address address) {
        if (remoteRanks.size() >= MAX_CACHED_RANKS) {
            remoteRanks.clear();
        }
        return Math.max(local().rankOf(address), remoteRanks.computeIfAbsent(address, remote::rankOf));
    }

    private void put(PortAllocation allocation) {
        ports.putIfAbsent(allocation.port(), OptionalInt.empty());
        lastRank = Math.max(lastRank, allocation.rank());
        if (!allocation.equals(allocations.get(allocation.port()))) {
            hold(allocation.port(), allocation.addresses());
            allocations.put(allocation.port(), allocation);
        }
    }

    /** Updates the index and the caches, before a port's allocation is replaced by one with these addresses. */
    private void hold(LinkIndex port, RankedAddresses next) {
        next.changesSince(held(port)).forEach((address, rank) -> {
            holders.remove(address, port);
            if (rank != ABSENT) {
                holders.put(address, port);
            }
            onLocalRankChanged(address);
        });
        forgetContainerOf(port);
    }
}
