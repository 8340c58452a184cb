package io.fastdp.ipam;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The IP address allocator's table of assigned addresses, indexed by address and by the identifier that has the
 * address. An identifier is a container id, {@link #HOST}, or the text of the address itself. The table also holds
 * addresses that lie in the ranges of other peers or outside the allocation range. It is mutable, shared without
 * copying, and not thread-safe.
 */
public final class AddressAssignments {
    /** The identifier of this host's own addresses. */
    public static final String HOST = "weave:expose";

    /** The identifier of the address from which a node sends the probes of direct routing. It is no container. */
    public static final String PROBE = "fastdp:probe";

    private final NavigableMap<String, AddressAssignment> byIdentifier = new TreeMap<>();
    private final Map<Long, String> owners = new HashMap<>();

    /** Creates an empty table. */
    public AddressAssignments() {}

    /**
     * Creates a table with a copy of these assignments.
     *
     * @param leftOut receives each address that is skipped because an earlier identifier has it
     */
    public static AddressAssignments of(SortedMap<String, AddressAssignment> from, Consumer<String> leftOut) {
        AddressAssignments assignments = new AddressAssignments();
        from.forEach((identifier, has) -> {
            for (Cidr address : has.addresses()) {
                Optional<String> owner = assignments.ownerOf(Ipv4.toLong(address.address()));
                if (owner.isPresent()) {
                    leftOut.accept(address + " of " + identifier + ": " + owner.get() + " has it");
                } else {
                    assignments.add(identifier, has.container(), address);
                }
            }
        });
        return assignments;
    }

    /** How many identifiers there are. */
    public int size() {
        return byIdentifier.size();
    }

    /** All addresses that have an owner. A view that cannot be changed. */
    Set<Long> addresses() {
        return Collections.unmodifiableSet(owners.keySet());
    }

    /** The addresses of an identifier; none if it is unknown. */
    public AddressAssignment of(String identifier) {
        return byIdentifier.getOrDefault(identifier, AddressAssignment.NONE);
    }

    /** The addresses of an identifier within the span, in the order in which it got them. */
    List<Cidr> addressesOf(String identifier, Span within) {
        return of(identifier).addresses().stream()
                .filter(address -> within.contains(Ipv4.toLong(address.address())))
                .toList();
    }

    /** The identifier that has an address. */
    Optional<String> ownerOf(long address) {
        return Optional.ofNullable(owners.get(address));
    }

    /**
     * Assigns an address to an identifier.
     *
     * @param container whether the identifier is a container whose lifecycle is tracked. That takes effect only if it
     *     holds for all its addresses, because they are released together.
     * @throws IllegalStateException if the address has an owner already, even this identifier
     */
    void add(String identifier, boolean container, Cidr given) {
        String owner = owners.putIfAbsent(Ipv4.toLong(given.address()), identifier);
        if (owner != null) {
            throw new IllegalStateException(
                    "cannot give " + given.address().getHostAddress() + " to " + identifier + ": " + owner + " has it");
        }
        List<Cidr> all = new ArrayList<>(of(identifier).addresses());
        boolean tracked = container && (all.isEmpty() || of(identifier).container());
        all.add(given);
        byIdentifier.put(identifier, new AddressAssignment(tracked, all));
    }

    /** Takes one address from an identifier; returns whether it had it. */
    boolean remove(String identifier, long address) {
        if (!owners.remove(address, identifier)) {
            return false;
        }
        AddressAssignment had = of(identifier);
        List<Cidr> rest = had.addresses().stream()
                .filter(each -> Ipv4.toLong(each.address()) != address)
                .toList();
        if (rest.isEmpty()) {
            byIdentifier.remove(identifier);
        } else {
            byIdentifier.put(identifier, new AddressAssignment(had.container(), rest));
        }
        return true;
    }

    /** Takes all addresses from an identifier; returns them, none if it had none. */
    List<Cidr> removeAll(String identifier) {
        List<Cidr> had = of(identifier).addresses();
        byIdentifier.remove(identifier);
        had.forEach(address -> owners.remove(Ipv4.toLong(address.address())));
        return had;
    }

    /** Replaces the addresses of an identifier, and takes them from other owners. */
    public void put(String identifier, AddressAssignment has) {
        removeAll(identifier);
        for (Cidr address : has.addresses()) {
            long number = Ipv4.toLong(address.address());
            ownerOf(number).ifPresent(other -> remove(other, number));
            add(identifier, has.container(), address);
        }
    }

    /** Removes all assignments. */
    public void clear() {
        byIdentifier.clear();
        owners.clear();
    }

    /** By identifier. A view that cannot be changed. */
    public NavigableMap<String, AddressAssignment> asMap() {
        return Collections.unmodifiableNavigableMap(byIdentifier);
    }

    /** Whether both have the same content at this moment. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AddressAssignments assignments && byIdentifier.equals(assignments.byIdentifier);
    }

    @Override
    public int hashCode() {
        return byIdentifier.hashCode();
    }

    @Override
    public String toString() {
        return byIdentifier.toString();
    }
}
