package io.fastdp.flows.history;

import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PolicyType;
import java.util.List;

/**
 * The network policies that blocked connections, as the agent found them when it recorded those. Immutable.
 *
 * @param policies the cluster policy that denied them, or else some of the policies that isolated the pod
 */
public record Refusal(@JsonCode PolicyType direction, List<String> policies) implements JsonRecord {
    private static final int MAX_POLICIES = 5;

    public Refusal {
        policies = policies.stream()
                .limit(MAX_POLICIES)
                .map(each -> LogMessageFormatter.singleLine(each).intern())
                .toList();
    }

    public static Refusal of(ConnectionVerdict.Side side) {
        return new Refusal(
                side.type(),
                side.deciding()
                        .map(it -> List.of(it.policy()))
                        .orElseGet(() -> Lists.transform(side.isolating(), NamespacedName::toString)));
    }

    @Override
    public String toString() {
        return direction + ": " + String.join(", ", policies);
    }
}
