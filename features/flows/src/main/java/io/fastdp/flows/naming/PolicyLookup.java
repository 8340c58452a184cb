package io.fastdp.flows.naming;

import io.fastdp.controller.attach.PodRef;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowEvaluator;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.Refusal;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.model.NamespacedName;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Asks the network policies what only they know about new connections: the domain names of outside addresses, and which
 * policy has blocked a connection. In a cluster without policies it asks nothing, because a query makes the agent watch
 * all pods. Thread-safe; never blocks.
 */
public record PolicyLookup(Optional<PolicyControl> policies, FlowEvaluator evaluator) {
    /** Limits the time for which one query holds the policies' thread, because new pods wait for that thread. */
    private static final int MAX_REFUSALS = 200;

    /**
     * Returns the domain names of the destinations outside the network.
     *
     * @param pods the local pods by their addresses
     */
    public CompletionStage<Map<AttemptedConnection, String>> domainNames(
            List<Attribution.Named> all, Map<InetAddress, PodRef> pods) {
        List<AttemptedConnection> outgoing = all.stream()
                .filter(each -> each.destination().kind() == FlowEnd.Kind.OUTSIDE)
                .map(each -> each.observation().connection())
                .toList();
        return query(
                outgoing,
                (each, present) -> Optional.ofNullable(pods.get(each.source()))
                        .flatMap(pod -> present.domainNameOf(
                                new NamespacedName(pod.namespace(), pod.name()), each.destination())));
    }

    /** Returns the refusals of the blocked rows. A row has none if the policies allow it, as when the host's firewall blocked it. */
    public CompletionStage<Map<FlowRow, Refusal>> refusals(List<FlowRow> rows) {
        return query(
                rows.stream().filter(FlowRow::isBlocked).limit(MAX_REFUSALS).toList(), this::refusal);
    }

    private Optional<Refusal> refusal(FlowRow row, PolicyEvaluator present) {
        // The kernel does not record whether a node has forwarded a connection, so this assumes the stricter case.
        ConnectionVerdict verdict =
                evaluator.verdicts(row.flow(), /* isForwarded= */ true).apply(present);
        List<ConnectionVerdict.Side> local = switch (row.seenBy()) {
            case SENDER -> List.of(verdict.egress());
            case RECEIVER -> List.of(verdict.ingress());
            case BOTH -> List.of(verdict.egress(), verdict.ingress());
        };
        return local.stream()
                .filter(side -> !side.reason().allowed())
                .findFirst()
                .map(Refusal::of);
    }

    private <K, V> CompletionStage<Map<K, V>> query(List<K> keys, BiFunction<K, PolicyEvaluator, Optional<V>> lookup) {
        if (keys.isEmpty() || policies.isEmpty() || policies.get().status().policies() == 0) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return policies.get().query(present -> {
            Map<K, V> found = new HashMap<>();
            keys.forEach(key -> lookup.apply(key, present).ifPresent(value -> found.put(key, value)));
            return found;
        });
    }
}
