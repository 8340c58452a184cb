package io.fastdp.policy.names;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import io.fastdp.base.collect.FairTable;
import io.fastdp.base.collect.FairTable.Entry;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.SetSpec;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The DNS answers that this node's pods have received, and the nftables sets that follow from them. Answers for names that
 * no policy lists are kept too: the log of blocked connections shows those names, and a changed policy may list them while the
 * pod still caches the answer. Times are nanoseconds of a monotonic clock. Confined to one thread.
 */
public final class DnsAnswerCache {
    /** The capacity for the answers that a policy lists, in addresses. */
    public static final int MAX_LISTED = 20_000;

    private static final int MAX_UNLISTED = 10_000;
    /** How long an address outlives its TTL, because many clients cache answers for longer than they may. */
    static final Duration GRACE = Duration.ofMinutes(10);

    private static final Duration MAX_TTL = Duration.ofDays(1);
    /** The lifetime of an address from the previous agent's sets, whose TTL is unknown. */
    static final Duration ADOPTED_LIFETIME = Duration.ofHours(1);

    private static final NamespacedName PREVIOUS_AGENT = NamespacedName.ofCluster("");
    /** An entry counts once more for each time that its names take this many bytes of the heap. */
    private static final int BYTES_PER_WEIGHT = 256;

    private static final int BYTES_PER_STRING = 48;

    private record Resolution(List<String> names, InetAddress address) {}

    /** The values are the times of expiry. */
    private final FairTable<NamespacedName, Resolution, Long> listed = new FairTable<>(MAX_LISTED);

    private final FairTable<NamespacedName, Resolution, Long> unlisted = new FairTable<>(MAX_UNLISTED);
    private final Map<DomainName, NameSets> sets = new HashMap<>();
    private final Set<NameSets> changed = new HashSet<>();
    private long evictions;
    private NamespacedName lastEvicted = PREVIOUS_AGENT;

    /** Sets the patterns of all policies. New ones get the addresses of the answers so far. */
    public void setPatterns(Set<DomainName> patterns) {
        if (patterns.equals(sets.keySet())) {
            return;
        }
        List<Entry<NamespacedName, Resolution, Long>> all = new ArrayList<>(unlisted.entries());
        all.addAll(listed.entries());
        all.forEach(entry -> remove(entry.owner(), entry.key()));
        sets.keySet().retainAll(patterns);
        patterns.forEach(pattern -> sets.computeIfAbsent(pattern, NameSets::new));
        all.forEach(entry -> put(entry.owner(), entry.key(), entry.value()));
    }

    /** Takes over the elements of the previous agent's sets, as far as their patterns are still in use. */
    public void adopt(Collection<SetSpec> found, long now) {
        Map<String, DomainName> patterns = new HashMap<>();
        for (IpVersion family : IpVersion.values()) {
            sets.keySet().forEach(pattern -> patterns.put(NameSets.nameOf(pattern, family), pattern));
        }
        for (SetSpec set : found) {
            DomainName pattern = patterns.get(set.name());
            if (pattern != null) {
                // The text of a pattern is a name that the pattern matches.
                List<String> names = List.of(pattern.pattern());
                set.keys().toList().stream()
                        .map(key -> new Resolution(names, IpAddresses.of(key.octets())))
                        .forEach(each -> put(PREVIOUS_AGENT, each, now + ADOPTED_LIFETIME.toNanos()));
            }
        }
    }

    /** Records an answer that a pod has received. */
    public void learn(NamespacedName pod, DnsAnswer answer, long now) {
        long expiry = now + Comparators.min(answer.ttl(), MAX_TTL).plus(GRACE).toNanos();
        List<NameSets> matching = setsOf(answer.names());
        for (InetAddress address : answer.addresses()) {
            Resolution resolution = new Resolution(answer.names(), address);
            long before = remove(pod, resolution, matching).orElse(expiry);
            put(pod, resolution, before - expiry > 0 ? before : expiry, matching);
        }
    }

    private void put(NamespacedName pod, Resolution resolution, long expiry) {
        put(pod, resolution, expiry, setsOf(resolution.names()));
    }

    /** @param matching the sets of the patterns that match the names */
    private void put(NamespacedName pod, Resolution resolution, long expiry, List<NameSets> matching) {
        int bytes = resolution.names().stream()
                .mapToInt(name -> BYTES_PER_STRING + name.length())
                .sum();
        Entry<NamespacedName, Resolution, Long> entry =
                new Entry<>(pod, resolution, expiry, 1 + bytes / BYTES_PER_WEIGHT);
        if (matching.isEmpty()) {
            unlisted.put(entry);
            return;
        }
        matching.forEach(each -> each.add(resolution.address()));
        changed.addAll(matching);
        for (Entry<NamespacedName, Resolution, Long> evicted : listed.put(entry)) {
            removeFromSets(evicted.key(), setsOf(evicted.key().names()));
            evictions++;
            lastEvicted = evicted.owner();
        }
    }

    private void remove(NamespacedName pod, Resolution resolution) {
        if (unlisted.remove(pod, resolution).isEmpty()) {
            remove(pod, resolution, setsOf(resolution.names()));
        }
    }

    private Optional<Long> remove(NamespacedName pod, Resolution resolution, List<NameSets> matching) {
        Optional<Long> expiry = listed.remove(pod, resolution);
        if (expiry.isEmpty()) {
            return unlisted.remove(pod, resolution);
        }
        removeFromSets(resolution, matching);
        return expiry;
    }

    private void removeFromSets(Resolution resolution, List<NameSets> matching) {
        matching.forEach(each -> each.remove(resolution.address()));
        changed.addAll(matching);
    }

    private List<NameSets> setsOf(List<String> names) {
        return patternsOf(names).map(sets::get).filter(Objects::nonNull).toList();
    }

    private static Stream<DomainName> patternsOf(List<String> names) {
        return names.stream()
                .flatMap(name -> DomainName.matching(name).stream())
                .distinct();
    }

    /** The addresses that {@link #expire} would take out of a set unless they are in use. */
    public Set<InetAddress> expired(long now) {
        return listed.entries().stream()
                .filter(entry -> now - entry.value() >= 0)
                .map(entry -> entry.key().address())
                .collect(Collectors.toSet());
    }

    /** Forgets the expired answers. The addresses that are still in use get another grace period. */
    public void expire(long now, Set<InetAddress> inUse) {
        Stream.concat(listed.entries().stream(), unlisted.entries().stream())
                .filter(entry -> now - entry.value() >= 0)
                .toList()
                .forEach(entry -> {
                    remove(entry.owner(), entry.key());
                    if (inUse.contains(entry.key().address())) {
                        put(entry.owner(), entry.key(), now + GRACE.toNanos());
                    }
                });
    }

    /** Returns the sets that have changed since the last call. */
    public List<SetSpec> applyChanges() {
        List<SetSpec> specs =
                changed.stream().flatMap(each -> each.applyChanges().stream()).toList();
        changed.clear();
        return specs;
    }

    /** The present sets of these patterns and families. */
    public List<SetSpec> specs(Collection<DomainName> patterns, Collection<IpVersion> families) {
        applyChanges();
        return patterns.stream()
                .map(pattern -> Objects.requireNonNull(sets.get(pattern)))
                .flatMap(each -> families.stream().map(each::spec))
                .toList();
    }

    /** Whether a pattern allows an address, or would allow it for this pod if a policy listed the pattern. */
    public boolean allows(DomainName pattern, NamespacedName pod, InetAddress address) {
        NameSets known = sets.get(pattern);
        return known != null
                ? known.contains(address)
                : resolutions(pod)
                        .anyMatch(each -> each.address().equals(address)
                                && patternsOf(each.names()).anyMatch(pattern::equals));
    }

    /** The name for which a pod was last given this address. */
    public Optional<String> nameOf(NamespacedName pod, InetAddress address) {
        return resolutions(pod)
                .filter(each -> each.address().equals(address))
                .map(each -> each.names().get(0))
                .findFirst();
    }

    /** The addresses that a pod was given for a name, with the latest first. */
    public List<InetAddress> addressesOf(NamespacedName pod, String name) {
        return resolutions(pod)
                .filter(each -> each.names().contains(name))
                .map(Resolution::address)
                .distinct()
                .toList();
    }

    private Stream<Resolution> resolutions(NamespacedName pod) {
        return Stream.of(listed, unlisted)
                .flatMap(table -> Lists.reverse(table.entries(pod)).stream())
                .map(Entry::key);
    }

    /** The number of addresses in the sets of all patterns. */
    public int size() {
        return sets.values().stream().mapToInt(NameSets::size).sum();
    }

    /** How many listed answers were forgotten early, because the table was full. */
    public long evictions() {
        return evictions;
    }

    /** The pod that last lost an answer in that way. */
    public Optional<NamespacedName> lastEvicted() {
        return Optional.of(lastEvicted).filter(pod -> !pod.equals(PREVIOUS_AGENT));
    }
}
