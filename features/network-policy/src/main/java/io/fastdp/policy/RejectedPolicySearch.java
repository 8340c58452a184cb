package io.fastdp.policy;

import io.fastdp.policy.model.NamespacedName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One state of a binary search for the network policies that made the kernel reject an nftables transaction. The caller
 * retries the transaction without the policies that {@link #without} returns, and passes the outcome to {@link #after}
 * to get the next state. At the end all policies are enforced except the {@link #refused} ones. Immutable.
 *
 * @param untried groups of suspect policies; the next attempt includes the first group and leaves out the others
 * @param refused the policies found to be rejected so far
 */
public record RejectedPolicySearch(List<List<NamespacedName>> untried, Set<NamespacedName> refused) {
    public RejectedPolicySearch {
        untried = List.copyOf(untried);
        refused = Set.copyOf(refused);
    }

    /**
     * Starts a search over the policies that are in use on the node.
     *
     * @param refused the policies that the kernel rejected earlier, which are not tried again
     */
    public static RejectedPolicySearch of(Collection<NamespacedName> used, Set<NamespacedName> refused) {
        List<NamespacedName> suspects =
                used.stream().filter(each -> !refused.contains(each)).toList();
        return new RejectedPolicySearch(suspects.isEmpty() ? List.of() : List.of(suspects), refused);
    }

    public boolean isOver() {
        return untried.isEmpty();
    }

    /** The policies that {@link PolicyState#compile} must leave out in the next attempt. */
    public Set<NamespacedName> without() {
        Set<NamespacedName> without = new HashSet<>(refused);
        untried.stream().skip(1).forEach(without::addAll);
        return without;
    }

    /** The search after that attempt. */
    public RejectedPolicySearch after(boolean accepted) {
        List<NamespacedName> group = untried.getFirst();
        List<List<NamespacedName>> rest = new ArrayList<>(untried.subList(1, untried.size()));
        if (accepted) {
            return new RejectedPolicySearch(rest, refused);
        }
        if (group.size() == 1) {
            Set<NamespacedName> more = new HashSet<>(refused);
            more.addAll(group);
            return new RejectedPolicySearch(rest, more);
        }
        int half = group.size() / 2;
        rest.addFirst(group.subList(half, group.size()));
        rest.addFirst(group.subList(0, half));
        return new RejectedPolicySearch(rest, refused);
    }
}
