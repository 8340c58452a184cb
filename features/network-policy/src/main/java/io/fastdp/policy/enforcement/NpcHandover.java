package io.fastdp.policy.enforcement;

import io.fastdp.base.concurrent.Futures;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.policy.model.NamespacedName;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands network policy enforcement over between this agent and Weave Net's policy controller (weave-npc). The
 * controller has precedence while it runs. Its chains and ipsets are removed only after it has exited and this agent's
 * tables are in force, so packets are always filtered by one of the two. Confined to one thread.
 */
final class NpcHandover {
    private static final NamespacedName NEXT = new NamespacedName("kube-system", "weave-net");
    private static final Logger LOG = LoggerFactory.getLogger(NpcHandover.class);

    /** Whether the host's firewall sends container traffic to the controller's chains, or bypasses them. */
    enum HookState {
        UNKNOWN,
        TO_NPC,
        BYPASS_NPC,
        /** The controller's chains and ipsets have been removed. */
        NPC_REMOVED
    }

    private final PolicyHost.Firewall host;
    private final Executor thread;
    private final SortedSet<NamespacedName> pods = new TreeSet<>();
    private HookState hooks = HookState.UNKNOWN;
    private boolean isBusy;
    private String lastError = "";

    /** @param thread runs the callbacks of the host's asynchronous operations */
    NpcHandover(PolicyHost.Firewall host, Executor thread) {
        this.host = host;
        this.thread = thread;
    }

    /** Adds or updates a pod of this node. */
    void put(NamespacedName pod, boolean runsController) {
        if (runsController ? pods.add(pod) : pods.remove(pod)) {
            LOG.info(
                    runsController
                            ? "{} of pod {} enforces network policies on this node, and this agent does not"
                            : "{} of pod {} has terminated",
                    ExternalPolicyMode.CONTROLLER,
                    pod);
        }
    }

    /** Removes a pod of any node. */
    void remove(NamespacedName pod) {
        put(pod, false);
    }

    /** Records that a controller will start after this agent has ended. */
    void expect() {
        pods.add(NEXT);
    }

    /** The pod in which another controller runs on this node. */
    Optional<NamespacedName> other() {
        return pods.isEmpty() ? Optional.empty() : Optional.of(pods.first());
    }

    boolean isHookedToController() {
        return hooks == HookState.TO_NPC;
    }

    /** Starts to put the firewall hooks into this state, unless they are in it; returns whether they are. */
    boolean setHooks(HookState wanted) {
        if (hooks == wanted) {
            return true;
        }
        if (!isBusy) {
            isBusy = true;
            CompletionStage<Boolean> answer = host.hookController(wanted == HookState.TO_NPC);
            if (wanted == HookState.NPC_REMOVED) {
                answer = answer.thenCompose(done -> done
                        ? host.removeLeftovers().thenApply(any -> true)
                        : CompletableFuture.completedFuture(false));
            }
            var _ = answer.whenCompleteAsync((done, failure) -> settle(wanted, done, failure), thread);
        }
        return false;
    }

    private void settle(HookState wanted, @Nullable Boolean done, @Nullable Throwable failure) {
        isBusy = false;
        if (failure == null) {
            lastError = "";
            hooks = Boolean.TRUE.equals(done) ? wanted : HookState.UNKNOWN;
        } else {
            hooks = HookState.UNKNOWN;
            Throwable cause = Futures.cause(failure);
            lastError = "cannot remove the rules of " + ExternalPolicyMode.CONTROLLER + " yet: " + cause.getMessage();
        }
    }

    /** The host's last failure; blank if it succeeded. */
    String lastError() {
        return lastError;
    }
}
