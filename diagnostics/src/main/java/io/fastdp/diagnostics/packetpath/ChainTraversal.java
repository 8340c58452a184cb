package io.fastdp.diagnostics.packetpath;

import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Walks a packet through a chain of firewall rules as netfilter does: it follows jumps, gotos and returns, and applies
 * the chain's policy at the end. If it is unknown whether a rule matches, both branches are followed, so a packet can
 * have several possible outcomes. A {@link Matcher} supplies the rule language, iptables or nftables.
 *
 * @param <C> the type of a chain
 * @param <R> the type of a rule
 */
final class ChainTraversal<C, R> {
    private final Matcher<C, R> matcher;
    private final List<Outcome<C, R>> outcomes = new ArrayList<>();

    private ChainTraversal(Matcher<C, R> matcher) {
        this.matcher = matcher;
    }

    /** Evaluates the rules of one language against one packet. It may keep state, such as the packet's mark. */
    interface Matcher<C, R> {
        List<R> rules(C chain);

        boolean hasDropPolicy(C chain);

        /** Returns how deeply chains may nest. Deeper chains are treated as empty, which also ends loops. */
        int maxDepth();

        /** Is called for each rule that the packet may reach, in order. */
        Evaluation<C> evaluate(R rule);
    }

    /**
     * The result of evaluating one rule.
     *
     * @param actions what the rule may do if it matches; a verdict map with an unknown key has several
     * @param continues whether the packet may reach the next rule regardless of the actions
     */
    record Evaluation<C>(RuleMatchResult match, List<Action<C>> actions, boolean continues) {
        static <C> Evaluation<C> of(RuleMatchResult match, Action<C> action) {
            return new Evaluation<>(match, List.of(action), false);
        }

        /** Returns the result of a rule without a verdict, which for example only logs or marks. */
        static <C> Evaluation<C> nonTerminating(RuleMatchResult match) {
            return new Evaluation<>(match, List.of(), true);
        }
    }

    /** What a matching rule does with the packet. */
    sealed interface Action<C> {}

    record Decide<C>(Verdict verdict) implements Action<C> {}

    record Jump<C>(C chain) implements Action<C> {}

    record Goto<C>(C chain) implements Action<C> {}

    record Return<C>() implements Action<C> {}

    /**
     * A possible outcome for the packet.
     *
     * @param rule the deciding rule; empty if the chain's policy decides
     */
    record Outcome<C, R>(Verdict verdict, C chain, Optional<R> rule) {}

    /** Returns all possible outcomes in a base chain, in rule order. There is only one if all matches are certain. */
    static <C, R> List<Outcome<C, R>> outcomes(Matcher<C, R> matcher, C baseChain) {
        ChainTraversal<C, R> traversal = new ChainTraversal<>(matcher);
        if (traversal.walk(baseChain, 0)) {
            Verdict policy = matcher.hasDropPolicy(baseChain) ? Verdict.REFUSED : Verdict.ACCEPTED;
            traversal.add(new Outcome<>(policy, baseChain, Optional.empty()));
        }
        return traversal.outcomes;
    }

    /** Returns the outcome in a base chain if none of the uncertain rules decides. */
    static <C, R> Optional<Outcome<C, R>> lastOutcome(Matcher<C, R> matcher, C baseChain) {
        return Streams.findLast(outcomes(matcher, baseChain).stream());
    }

    /** Returns whether the packet may reach the end of the chain, or return from it. */
    private boolean walk(C chain, int depth) {
        if (depth > matcher.maxDepth()) {
            return true;
        }
        boolean mayReturn = false;
        for (R rule : matcher.rules(chain)) {
            Evaluation<C> evaluation = matcher.evaluate(rule);
            if (evaluation.match() == RuleMatchResult.NO) {
                continue;
            }
            boolean continues = evaluation.continues();
            for (Action<C> action : evaluation.actions()) {
                switch (action) {
                    case Decide<C> decide -> add(new Outcome<>(decide.verdict(), chain, Optional.of(rule)));
                    case Jump<C> jump -> continues |= walk(jump.chain(), depth + 1);
                    case Goto<C> goTo ->
                        // After a goto, the packet returns to the caller of this chain.
                        mayReturn |= walk(goTo.chain(), depth + 1);
                    case Return<C> _ -> mayReturn = true;
                }
            }
            if (evaluation.match() == RuleMatchResult.YES && !continues) {
                return mayReturn;
            }
        }
        return true;
    }

    private void add(Outcome<C, R> outcome) {
        if (!outcomes.contains(outcome)) {
            outcomes.add(outcome);
        }
    }
}
