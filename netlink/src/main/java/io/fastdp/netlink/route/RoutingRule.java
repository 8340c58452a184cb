package io.fastdp.netlink.route;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * A rule of policy routing, which chooses a table or refuses packets. Immutable.
 *
 * @param priority rules are asked from the lowest to the highest
 * @param table where the action is {@link Action#TABLE}
 * @param from of packets with such a source only
 * @param to of packets to there only
 * @param incoming name of the link by which packets come in; blank: any
 * @param outgoing of packets that a program has bound to this link; blank: any
 * @param mark of packets whose mark is this after the mask was applied
 * @param isInverted whether it is for those that do not match
 * @param isOfVrf whether it leads packets of a VRF to the table of that
 * @param shortest packets go on if the table has only a route with a prefix of this length or shorter
 * @param asksMore whether it also looks at ports, users or other things
 * @param protocol its origin ({@code RTPROT_*})
 */
public record RoutingRule(
        int priority,
        Action action,
        int table,
        Optional<IpPrefix> from,
        Optional<IpPrefix> to,
        String incoming,
        String outgoing,
        int mark,
        int mask,
        boolean isInverted,
        boolean isOfVrf,
        OptionalInt shortest,
        boolean asksMore,
        int protocol) {
    /** {@code FR_ACT_*} of {@code linux/fib_rules.h}. */
    public enum Action {
        TABLE(1),
        BLACKHOLE(6),
        UNREACHABLE(7),
        PROHIBIT(8),
        /** To another rule, or nothing. */
        OTHER(0);

        private final int number;

        Action(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }

        static Action of(int number) {
            for (Action action : values()) {
                if (action.number == number) {
                    return action;
                }
            }
            return OTHER;
        }
    }
}
