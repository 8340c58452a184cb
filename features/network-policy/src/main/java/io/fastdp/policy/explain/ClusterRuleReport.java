package io.fastdp.policy.explain;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.policy.ClusterMatch;

/** A matching rule of a cluster policy in a JSON report, with the values that its manifest has. Immutable. */
record ClusterRuleReport(
        String tier,
        String policy,
        int index,
        @JsonInclude(NON_EMPTY) String name,
        String action) implements JsonRecord {
    static ClusterRuleReport of(ClusterMatch match) {
        return new ClusterRuleReport(
                match.tier().toString(),
                match.policy(),
                match.index(),
                match.name(),
                match.action().toString());
    }
}
