package io.fastdp.flows.check;

import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.fastdp.base.text.Abridged;
import io.fastdp.flows.report.Cluster;
import io.fastdp.flows.suggest.Advice;
import io.fastdp.flows.suggest.PortRanges;
import io.fastdp.flows.workload.VolatileLabels;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.LabelSelector;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyRule;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the rules of any policy that work today, but may not after the next release, run, or change of the nodes. Immutable.
 *
 * @param networks the pods' address ranges; empty if they are unknown
 * @param changingLabels the labels that the history shows to change, besides those that their keys and values give away
 */
public record PolicyLint(Cluster cluster, List<IpPrefix> networks, Set<Map.Entry<String, String>> changingLabels) {
    private static final int MAX_SHOWN = 5;

    public List<String> warnings(Policy policy) {
        String subject = "The policy " + policy.name();
        List<PolicyRule> rules = new ArrayList<>();
        List<LabelSelector> selectors = new ArrayList<>();
        if (policy instanceof NetworkPolicy it) {
            selectors.add(it.subjects());
            it.rules().values().forEach(rules::addAll);
        } else if (policy instanceof ClusterPolicy it) {
            selectors.add(it.subjects().pods());
            it.rules().values().forEach(all -> all.forEach(rule -> rules.add(rule.match())));
        }
        rules.forEach(
                rule -> Iterables.filter(rule.peers(), PodSelector.class).forEach(peer -> selectors.add(peer.pods())));
        Set<String> changing = selectors.stream()
                .flatMap(each -> each.requirements().stream())
                .filter(each -> each.operator() == LabelSelector.Operator.IN
                        && each.values().stream().anyMatch(value -> isChanging(each.key(), value)))
                .map(Object::toString)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> warnings = new LinkedHashSet<>();
        if (!changing.isEmpty()) {
            warnings.add(Advice.changingLabels(subject, changing));
        }
        // A cluster policy's blocks often deny, and it can name nodes by their labels.
        if (policy instanceof NetworkPolicy) {
            warnings.addAll(aboutAddresses(subject, rules));
            if (rules.stream()
                    .anyMatch(rule -> PortRanges.looksRandom(
                            ImmutableList.copyOf(Iterables.filter(rule.ports(), PolicyRule.PortRange.class))))) {
                warnings.add(Advice.randomPorts(subject));
            }
        }
        return List.copyOf(warnings);
    }

    private boolean isChanging(String key, String value) {
        return VolatileLabels.isVolatile(key, value) || changingLabels.contains(Map.entry(key, value));
    }

    private List<String> aboutAddresses(String subject, List<PolicyRule> rules) {
        Set<InetAddress> ofPods = new TreeSet<>(IpAddresses.ORDER);
        Set<InetAddress> outside = new TreeSet<>(IpAddresses.ORDER);
        Set<InetAddress> missed = new TreeSet<>(IpAddresses.ORDER);
        for (PolicyRule rule : rules) {
            List<IpBlock> blocks = ImmutableList.copyOf(Iterables.filter(rule.peers(), IpBlock.class));
            for (IpBlock block : blocks) {
                InetAddress address = block.network().address();
                if (block.network().equals(IpPrefix.host(address)) && !address.isLinkLocalAddress()) {
                    (networks.stream().anyMatch(each -> each.contains(address)) ? ofPods : outside).add(address);
                }
            }
            for (IpVersion version : blocks.isEmpty() ? List.<IpVersion>of() : List.of(IpVersion.values())) {
                missed.addAll(missed(blocks, version));
            }
        }
        outside.removeIf(each -> !missed.isEmpty()
                && (cluster.nodes().contains(each) || cluster.apiServers().contains(each)));
        List<String> warnings = new ArrayList<>();
        if (!ofPods.isEmpty()) {
            warnings.add(subject + " allows " + shown(ofPods)
                    + " of the pods' range. Unless that is a fixed address, any pod can inherit it."
                    + " Select a pod by its labels, and a node by the address of its Node.");
        }
        if (!missed.isEmpty()) {
            warnings.add(subject + " allows some nodes or API servers, but not " + shown(missed)
                    + ". The connections are blocked once a pod or a server moves. Widen the ipBlock to all of them.");
        }
        if (!outside.isEmpty()) {
            warnings.add(Advice.singleAddresses(subject, outside));
        }
        return warnings;
    }

    /** The API servers that a rule for some of them misses, or else the nodes that a rule for some of them misses. */
    private Set<InetAddress> missed(List<IpBlock> blocks, IpVersion version) {
        for (Set<InetAddress> group : List.of(cluster.apiServers(), cluster.nodes())) {
            Set<InetAddress> all = Sets.filter(group, each -> IpVersion.of(each) == version);
            Set<InetAddress> rest =
                    Set.copyOf(Sets.filter(all, each -> blocks.stream().noneMatch(block -> block.contains(each))));
            if (rest.size() < all.size()) {
                return rest;
            }
        }
        return Set.of();
    }

    private static String shown(Set<InetAddress> addresses) {
        return Abridged.join(Collections2.transform(addresses, InetAddresses::toAddrString), MAX_SHOWN);
    }
}
