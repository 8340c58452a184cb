package io.fastdp.policy.table;

import io.fastdp.netlink.nft.NftVerdict;
import java.util.List;

/**
 * An nftables rule: an action on packets that satisfy all matches. Immutable.
 *
 * <p>The text of {@code toString} should stay the same across releases. Its hash is stored in the kernel, in chain
 * names and rule comments, and a restarted agent recognises its rules by that hash. Renaming a record component, a
 * {@link Match}, a {@link RuleAction} or a {@link Field} changes the text, so an upgraded agent would rewrite the
 * rules.
 */
public record Rule(List<Match> matches, RuleAction action) {
    public Rule {
        matches = List.copyOf(matches);
    }

    public static Rule of(RuleAction action, Match... matches) {
        return new Rule(List.of(matches), action);
    }

    public static Rule of(NftVerdict verdict, Match... matches) {
        return new Rule(List.of(matches), new RuleAction.Decide(verdict));
    }
}
