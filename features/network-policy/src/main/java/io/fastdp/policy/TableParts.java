package io.fastdp.policy;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.SetSpec;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Collects the parts of the filter table during one compilation. Confined to one thread.
 *
 * @param podSets the pod sets that the chains refer to, by name
 * @param policies those that apply to a pod of this node
 */
record TableParts(
        Set<String> counters,
        Map<String, SetSpec> sets,
        Map<String, Chain> chains,
        Map<String, PodSetDefinition> podSets,
        Set<NamespacedName> policies) {
    TableParts() {
        this(
                new HashSet<>(FilterChains.counters()),
                new HashMap<>(),
                new HashMap<>(),
                new HashMap<>(),
                new HashSet<>());
    }

    /** The set of those addresses that are of one family. */
    static SetSpec addresses(String name, Collection<InetAddress> addresses, IpVersion family) {
        return SetSpec.of(
                name,
                addresses.stream()
                        .filter(address -> IpVersion.of(address) == family)
                        .map(FieldValue::address)
                        .toList(),
                FieldType.address(family));
    }

    /** Adds a set, and returns its name. */
    String add(SetSpec set) {
        sets.put(set.name(), set);
        return set.name();
    }

    /** Adds a chain, and returns its name. */
    String add(Chain chain) {
        chains.put(chain.name(), chain);
        return chain.name();
    }

    /** Adds a policy's chain with its sets, and returns the chain's name. */
    String add(PolicyChain policy) {
        podSets.putAll(policy.podSets());
        policy.ranges().forEach(set -> sets.putIfAbsent(set.name(), set));
        return add(policy.chain());
    }
}
