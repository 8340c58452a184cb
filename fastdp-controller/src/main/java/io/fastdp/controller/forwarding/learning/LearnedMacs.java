package io.fastdp.controller.forwarding.learning;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A MAC learning table with ageing, which maps the source addresses of frames to their location. Immutable.
 *
 * <p>The agent keeps two such tables. One locates addresses on peers that do not announce theirs, such as Weave Net
 * peers. The other gives the vport of each local container, if containers are attached directly to the openvswitch
 * datapath.
 *
 * <p>An entry expires ten minutes after its last use. Use is detected from flow table
 * misses and from flow counters.
 *
 * @param <P> the type of a location: a peer or a vport
 */
public record LearnedMacs<P>(ImmutableMap<MacAddress, Entry<P>> byMac) {

    /** Lifetime of an entry after its last use. */
    public static final Duration LIFETIME = Duration.ofMinutes(10);

    /** The maximum number of entries, so that frames from random addresses cannot exhaust memory. */
    public static final int LIMIT = 16_384;

    /**
     * The location of a MAC address.
     *
     * @param location the peer on whose bridge it is, or its vport
     * @param lastSeen when it was last used
     */
    public record Entry<P>(P location, Duration lastSeen) {}

    /** An empty table. */
    public static <P> LearnedMacs<P> none() {
        return new LearnedMacs<>(ImmutableMap.of());
    }

    /** Whether both have the same addresses and locations; times do not matter. */
    public boolean hasSameLocationsAs(LearnedMacs<P> other) {
        return byMac.equals(other.byMac)
                || Maps.transformValues(byMac, Entry::location)
                        .equals(Maps.transformValues(other.byMac, Entry::location));
    }

    public Optional<P> locationOf(MacAddress mac) {
        return Optional.ofNullable(byMac.get(mac)).map(Entry::location);
    }

    /** Whether an address is at this location already, or the location has fewer addresses than the limit. */
    public boolean hasRoom(MacAddress mac, P place, int limit) {
        return byMac.size() < limit
                || locationOf(mac).equals(Optional.of(place))
                || byMac.values().stream()
                                .filter(each -> each.location().equals(place))
                                .count()
                        < limit;
    }

    public LearnedMacs<P> learn(MacAddress mac, P place, Duration now) {
        return learn(ImmutableMap.of(mac, place), now);
    }

    public LearnedMacs<P> learn(Map<MacAddress, P> places, Duration now) {
        if (byMac.size() >= LIMIT && places.keySet().stream().noneMatch(byMac::containsKey)) {
            return this;
        }
        Map<MacAddress, Entry<P>> all = new LinkedHashMap<>(byMac);
        places.forEach((mac, place) -> {
            if (all.size() < LIMIT || all.containsKey(mac)) {
                all.put(mac, new Entry<>(place, now));
            }
        });
        return new LearnedMacs<>(ImmutableMap.copyOf(all));
    }

    public LearnedMacs<P> seen(Set<MacAddress> used, Duration now) {
        Map<MacAddress, Entry<P>> all = new LinkedHashMap<>(byMac);
        all.replaceAll((mac, entry) -> used.contains(mac) ? new Entry<>(entry.location(), now) : entry);
        all.values().removeIf(entry -> entry.lastSeen().plus(LIFETIME).compareTo(now) <= 0);
        return new LearnedMacs<>(ImmutableMap.copyOf(all));
    }

    public LearnedMacs<P> without(Set<MacAddress> macs) {
        return only(mac -> !macs.contains(mac), place -> true);
    }

    /** Keeps the entries that match both conditions. */
    public LearnedMacs<P> only(Predicate<MacAddress> macs, Predicate<P> places) {
        Map<MacAddress, Entry<P>> all = new LinkedHashMap<>(byMac);
        boolean changed = all.entrySet()
                .removeIf(entry -> !macs.test(entry.getKey())
                        || !places.test(entry.getValue().location()));
        return changed ? new LearnedMacs<>(ImmutableMap.copyOf(all)) : this;
    }
}
