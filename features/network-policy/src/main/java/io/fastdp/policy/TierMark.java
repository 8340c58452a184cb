package io.fastdp.policy;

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
    ALLOWED(0x1000_0000),
    DENIED(0x2000_0000),
    PASSED(0x3000_0000);

    private static final int RESULT = 0x3000_0000;
    /** Set during an evaluation if the peer is in the pod network, but is neither a known pod nor a bridge. */
    static final int UNKNOWN_PEER = 0x4000_0000;

    static final Match IS_DECIDED = new Match.Bits(Field.MARK, RESULT, true);
    static final RuleAction BEGIN = new RuleAction.Mark(RESULT | UNKNOWN_PEER, 0, NftVerdict.CONTINUE);
    static final RuleAction END =
            new RuleAction.Mark(RESULT | UNKNOWN_PEER | RuleAction.Hold.MARK, 0, NftVerdict.CONTINUE);

    private final int bits;

    TierMark(int bits) {
        this.bits = bits;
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
