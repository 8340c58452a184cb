package io.fastdp.policy.enforcement;

import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.policy.ClusterPolicySources;
import io.fastdp.policy.model.NamespacedName;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the previous agent has left in the kernel's filter table. It decides which failed requests to the API server the
 * first update can do without. Immutable.
 *
 * @param chains the names of the chains; empty if there is no table
 * @param hasClusterRules whether a ClusterNetworkPolicy applies to a local pod
 * @param matchesNodes whether a rule depends on the list of nodes
 * @param dnsServers the servers whose answers count for {@code domainNames}
 */
record InheritedRules(List<String> chains, boolean hasClusterRules, boolean matchesNodes, Set<InetAddress> dnsServers) {
    static final InheritedRules NONE = new InheritedRules(List.of(), false, false, Set.of());

    /** The chain of a policy is named after its direction, namespace, name and version. */
    private static final Pattern POLICY_CHAIN = Pattern.compile("(?:in|e)gress/(?:([^/]+)/)?([^/]+)/[^/]+");
    /** A hash replaces a name that is too long. Such a chain may belong to either kind of policy. */
    private static final Pattern HASHED_CHAIN = Pattern.compile("(?:in|e)gress-\\p{XDigit}+/[^/]+");

    private static final Logger LOG = LoggerFactory.getLogger(InheritedRules.class);

    /** A table that cannot be read is assumed to have every kind of rule. */
    static InheritedRules read(PolicyTables tables) {
        try {
            List<String> chains = tables.chains();
            boolean hasTiers = chains.contains("egress-tiers");
            return new InheritedRules(
                    chains,
                    policies(chains).stream().anyMatch(NamespacedName::isClusterScoped)
                            || (hasTiers && chains.stream().anyMatch(HASHED_CHAIN.asMatchPredicate())),
                    !tables.sets("nodes").isEmpty(),
                    tables.sets("dns-servers").stream()
                            .flatMap(set -> set.keys().toList().stream())
                            .map(key -> IpAddresses.exact(key.octets()))
                            .collect(Collectors.toUnmodifiableSet()));
        } catch (NetlinkException e) {
            LOG.warn("Cannot read the network policy tables of the previous agent: {}", e.getMessage());
            return new InheritedRules(List.of(), true, true, Set.of());
        }
    }

    /** The policies that have rules in the table. */
    Set<NamespacedName> policies() {
        return policies(chains);
    }

    private static Set<NamespacedName> policies(List<String> chains) {
        return chains.stream()
                .map(POLICY_CHAIN::matcher)
                .filter(Matcher::matches)
                .map(name -> new NamespacedName(Objects.requireNonNullElse(name.group(1), ""), name.group(2)))
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The cluster policies to enforce while the API server refuses to list them; empty if the table has rules that the
     * saved ones would not reproduce. Saved policies are outdated if an earlier release has written the table since.
     */
    Optional<ClusterPolicySources> lastKnown(ClusterPolicySources saved) {
        if (chains.contains(saved.stamp())) {
            return Optional.of(saved);
        }
        if (hasClusterRules) {
            return Optional.empty();
        }
        return Optional.of(chains.isEmpty() ? saved : ClusterPolicySources.NONE);
    }
}
