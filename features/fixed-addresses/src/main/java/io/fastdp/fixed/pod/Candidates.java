package io.fastdp.fixed.pod;

import com.google.common.collect.Multimap;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Orders the addresses that one attempt of the {@link Arbiter} examines. A pod should not take an address to which another
 * workload will return, and addresses that are taken must not hide free ones. Pure.
 */
final class Candidates {
    /** Each address can cost a request. */
    private static final int MAX_PER_KIND = 16;

    /** The ConfigMap has room for twice as many entries, and none is ever removed. */
    private static final int LARGE_TABLE = 4000;

    /** Kubernetes appends the hash of a Deployment's template and a random part, both without vowels. */
    private static final Pattern GENERATED_SUFFIX =
            Pattern.compile("(-[2-9b-z&&[^eiou]]{6,10})?-[2-9b-z&&[^eiou]]{5}$");

    private static final Pattern REPLICA_NAME = Pattern.compile(".*-\\d{1,4}");

    /** What is known about an address's last holder, in the order of preference. */
    private enum Kind {
        OWN,
        SAME_WORKLOAD,
        UNUSED,
        OTHER_WORKLOAD,
        UNUSED_IN_LARGE_TABLE,
        UNREACHABLE,
        REPLICA,
        IN_USE
    }

    private Candidates() {}

    /**
     * Returns a few addresses of each kind.
     *
     * @param entry what the table says about an address that this request already has
     * @param random chooses among many addresses of a kind, so that retries come to all of them
     */
    static List<Long> of(
            AddressRequest request, String entry, PodApi.Table table, Multimap<Long, Holder> announced, Random random) {
        Set<Long> known = known(table, announced);
        Map<Kind, List<Long>> byKind = new EnumMap<>(Kind.class);
        known.stream().filter(request::contains).forEach(address -> {
            String recorded = table.entries().getOrDefault(Ipv4.format(address), "");
            Kind kind = recorded.equals(entry)
                    ? Kind.OWN
                    : kind(request.pod(), Arbiter.podOf(recorded), announced.get(address));
            byKind.computeIfAbsent(kind, any -> new ArrayList<>()).add(address);
        });
        request.addresses()
                .filter(address -> !known.contains(address))
                .findFirst()
                .ifPresent(address -> byKind.put(
                        known.size() < LARGE_TABLE ? Kind.UNUSED : Kind.UNUSED_IN_LARGE_TABLE, List.of(address)));
        byKind.values().stream()
                .filter(each -> each.size() > MAX_PER_KIND)
                .forEach(each -> Collections.shuffle(each, random));
        return byKind.values().stream()
                .flatMap(each -> each.stream().limit(MAX_PER_KIND))
                .toList();
    }

    /** The addresses that have or had a holder. */
    static Set<Long> known(PodApi.Table table, Multimap<Long, Holder> announced) {
        Set<Long> known = new TreeSet<>(announced.keySet());
        table.entries().keySet().stream()
                .filter(InetAddresses::isInetAddress)
                .forEach(each -> known.add(Ipv4.toLong(Cidr.parseAddress(each))));
        return known;
    }

    private static Kind kind(PodRef asking, Optional<PodRef> last, Collection<Holder> announced) {
        if (announced.stream()
                .anyMatch(each -> each.isReachable() || each.use().pod().isEmpty())) {
            return Kind.IN_USE;
        }
        boolean isSameWorkload = last.map(Candidates::workload).equals(Optional.of(workload(asking)));
        if (!isSameWorkload
                && last.filter(pod -> REPLICA_NAME.matcher(pod.name()).matches())
                        .isPresent()) {
            return Kind.REPLICA;
        }
        if (!announced.isEmpty()) {
            return Kind.UNREACHABLE;
        }
        return isSameWorkload ? Kind.SAME_WORKLOAD : Kind.OTHER_WORKLOAD;
    }

    /** The table does not name a pod's owner, and earlier releases could not read a further field. */
    static String workload(PodRef pod) {
        return pod.namespace() + "/" + GENERATED_SUFFIX.matcher(pod.name()).replaceFirst("");
    }
}
