package io.fastdp.policy.feature;

import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.policy.enforcement.PolicyHost;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Lets network policy enforcement change the host's firewall rules, if the agent maintains any.
 *
 * @param controllerChanged called when the host's firewall rules may have started or stopped passing traffic to Weave
 *     Net's policy controller, {@code weave-npc}
 */
record PolicyFirewall(Optional<HostRulesReconciler> rules, Runnable controllerChanged) implements PolicyHost.Firewall {
    @Override
    public CompletionStage<Boolean> knowsController() {
        return withRules(HostRulesReconciler::hasPolicyLeftovers, false);
    }

    @Override
    public CompletionStage<Boolean> hookController(boolean isThere) {
        return withRules(
                keeper -> keeper.setPolicyController(isThere).whenComplete((done, failure) -> controllerChanged.run()),
                true);
    }

    @Override
    public CompletionStage<Boolean> removeLeftovers() {
        return withRules(
                keeper -> keeper.removeLeftovers().thenApply(any -> {
                    if (any) {
                        controllerChanged.run();
                    }
                    return any;
                }),
                false);
    }

    private CompletionStage<Boolean> withRules(
            Function<HostRulesReconciler, CompletionStage<Boolean>> work, boolean otherwise) {
        return rules.map(work).orElseGet(() -> CompletableFuture.completedFuture(otherwise));
    }
}
