package io.fastdp.policy;

import io.fastdp.firewall.table.AgentMark;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.RuleAction;

/**
 * The result that an evaluation of the tiers leaves in two bits of the packet mark. A verdict would end the base chain, so
 * that the packet could not be evaluated again (ADR 67). The bits are cleared before the packet goes on.
 */
enum TierMark {
    /** No rule has matched. At the end of an evaluation, this means that NetworkPolicy refuses the packet. */
    UNDECIDED(0),
    ALLOWED(1),
    DENIED(2),
    PASSED(3);

    private static final int RESULT = AgentMark.TIER_RESULT.bits();
    static final int UNKNOWN_PEER = AgentMark.UNKNOWN_PEER.bits();

    static final Match IS_DECIDED = Match.anyBit(Field.MARK, RESULT);
    static final RuleAction BEGIN = new RuleAction.Mark(RESULT | UNKNOWN_PEER, 0, NftVerdict.CONTINUE);
    static final RuleAction END =
            new RuleAction.Mark(RESULT | UNKNOWN_PEER | AgentMark.HELD.bits(), 0, NftVerdict.CONTINUE);

    private final int bits;

    TierMark(int number) {
        this.bits = number * Integer.lowestOneBit(AgentMark.TIER_RESULT.bits());
    }

    static TierMark of(ClusterRule.Action action) {
        return switch (action) {
            case ACCEPT -> ALLOWED;
            case DENY -> DENIED;
            case PASS -> PASSED;
        };
    }

    Match isSet() {
        return new Match.Masked(Field.MARK, RESULT, bits);
    }

    RuleAction set(NftVerdict then) {
        return new RuleAction.Mark(RESULT, bits, then);
    }
}
