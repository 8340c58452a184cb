package io.fastdp.fixed;

import com.google.common.base.Stopwatch;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.fixed.pod.Grant;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all nodes to confirm a {@link Grant} before its pod is attached. A node that has confirmed it applies no earlier
 * holder's labels to the address, and refuses explicit claims of it. Thread-safe; never blocks.
 *
 * @param nodes the nicknames of the reachable nodes with a fixed range, including this one
 * @param timeout how long a silent node is retried. After that it counts as dead, and a dead node must not block an
 *     address. A node that is only busy gets {@value #BUSY_FACTOR} times as long
 */
record GrantConfirmations(GrantTransport transport, Supplier<Map<PeerName, String>> nodes, Duration timeout) {
    private static final Logger LOG = LoggerFactory.getLogger(GrantConfirmations.class);

    private static final int BUSY_FACTOR = 10;
    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private static final Executor AFTER_PAUSE =
            CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, Runnable::run);

    /** Returns the holder of an explicit claim of the address, if a node knows one. The stage never fails. */
    CompletionStage<Optional<String>> await(Grant grant) {
        Stopwatch waited = Stopwatch.createStarted();
        CompletionStage<Optional<String>> all = CompletableFuture.completedFuture(Optional.empty());
        for (PeerName node : nodes.get().keySet()) {
            all = all.thenCombine(ask(node, grant, waited), (one, other) -> one.or(() -> other));
        }
        return all;
    }

    private CompletionStage<Optional<String>> ask(PeerName node, Grant grant, Stopwatch waited) {
        return transport
                .send(node, grant, ATTEMPT)
                .exceptionallyComposeAsync(failure -> retry(node, grant, waited, failure), AFTER_PAUSE);
    }

    private CompletionStage<Optional<String>> retry(PeerName node, Grant grant, Stopwatch waited, Throwable failure) {
        String nickName = nodes.get().get(node);
        boolean isBusy = Futures.cause(failure) instanceof GrantTransport.BusyException;
        if (nickName != null && waited.elapsed().compareTo(timeout.multipliedBy(isBusy ? BUSY_FACTOR : 1)) < 0) {
            return ask(node, grant, waited);
        }
        if (nickName != null) {
            LOG.warn(
                    "Starting pod {} although node {} has not confirmed that {} is its address: {}",
                    grant.pod(),
                    nickName,
                    grant.address().getHostAddress(),
                    Futures.cause(failure).getMessage());
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }
}
