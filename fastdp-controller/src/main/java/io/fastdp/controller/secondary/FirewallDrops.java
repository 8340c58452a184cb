package io.fastdp.controller.secondary;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Reports a problem while more of the bridge's packets enter a {@link FirewallHook} than pass it, whichever program's
 * rules drop them. Confined to one thread.
 */
final class FirewallDrops {
    /** Fewer packets than this may be on their way between the two counters. */
    private static final int THRESHOLD = 3;

    /** For how many checks a problem stays after the last drop. */
    private static final int HOLD = 6;

    private final OpenProblems problems;

    /** An upper bound of the drops that are already accounted for. */
    private final Map<FirewallHook, Long> known = new EnumMap<>(FirewallHook.class);

    private final Map<FirewallHook, Integer> checksWithoutDrops = new EnumMap<>(FirewallHook.class);

    FirewallDrops(OpenProblems problems) {
        this.problems = problems;
    }

    /** Takes two readings of the counters, because the kernel goes on counting while it lists them. */
    void check(FirewallHook hook, Map<String, Long> first, Map<String, Long> second) {
        List<String> names = List.of(hook.entered(), hook.passed());
        if (!first.keySet().containsAll(names) || !second.keySet().containsAll(names)) {
            return;
        }
        long atLeast = first.getOrDefault(hook.entered(), 0L) - second.getOrDefault(hook.passed(), 0L);
        long atMost = second.getOrDefault(hook.entered(), 0L) - first.getOrDefault(hook.passed(), 0L);
        if (atLeast - known.merge(hook, atMost, Math::min) >= THRESHOLD) {
            known.put(hook, atMost);
            checksWithoutDrops.put(hook, 0);
            problems.report(hook.name(), ProblemCode.BRIDGED_PACKETS_DROPPED, hook.describeDrops());
        } else if (checksWithoutDrops.merge(hook, 1, Integer::sum) >= HOLD) {
            problems.resolve(hook.name());
        }
    }

    /** Disregards what has been counted so far. */
    void reset(FirewallHook hook) {
        known.remove(hook);
        problems.resolve(hook.name());
    }
}
