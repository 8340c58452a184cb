package io.fastdp.fixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.pod.Grant;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class GrantConfirmationsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final PeerName ONE = PeerName.of(1);
    private static final PeerName TWO = PeerName.of(2);
    private static final Grant GRANT =
            new Grant(Cidr.parseAddress("10.47.0.10"), new PodRef("shop", "db-0", "uid"), Set.of());

    private final Map<PeerName, String> nodes = new ConcurrentHashMap<>(Map.of(ONE, "node01", TWO, "node02"));

    /** Node 1 confirms at once, and node 2 answers as given. */
    private CompletableFuture<Optional<String>> await(
            Duration timeout, Supplier<CompletionStage<Optional<String>>> second) {
        GrantTransport transport = (node, grant, limit) ->
                node.equals(ONE) ? CompletableFuture.completedFuture(Optional.empty()) : second.get();
        return new GrantConfirmations(transport, () -> nodes, timeout)
                .await(GRANT)
                .toCompletableFuture();
    }

    private static CompletionStage<Optional<String>> lost() {
        return CompletableFuture.failedFuture(new IOException("no response"));
    }

    @Test
    void podWaitsForTheLastNode() {
        CompletableFuture<Optional<String>> late = new CompletableFuture<>();
        CompletableFuture<Optional<String>> all = await(LONG, () -> late);
        assertThat(all).isNotDone();

        late.complete(Optional.empty());

        assertThat(all).isCompletedWithValue(Optional.empty());
    }

    @Test
    void lostRequestIsRetriedAndAClaimIsReported() {
        AtomicInteger attempts = new AtomicInteger();

        CompletableFuture<Optional<String>> all = await(
                LONG,
                () -> attempts.incrementAndGet() < 3 ? lost() : CompletableFuture.completedFuture(Optional.of("vm")));

        assertThat(all).succeedsWithin(LONG).isEqualTo(Optional.of("vm"));
    }

    @Test
    void nodeThatLeavesTheMeshIsNoLongerAwaited() {
        CompletableFuture<Optional<String>> all = await(Duration.ofDays(1), GrantConfirmationsTest::lost);

        nodes.remove(TWO);

        assertThat(all).succeedsWithin(LONG).isEqualTo(Optional.empty());
    }

    @Test
    void busyNodeIsAwaitedBeyondTheTimeout() {
        AtomicInteger attempts = new AtomicInteger();
        IOException busy = new GrantTransport.BusyException(new IOException("too many requests"));

        // Six pauses between the attempts take longer than the timeout.
        CompletableFuture<Optional<String>> all = await(
                Duration.ofSeconds(1),
                () -> attempts.incrementAndGet() <= 6
                        ? CompletableFuture.failedFuture(busy)
                        : CompletableFuture.completedFuture(Optional.of("vm")));

        assertThat(all).succeedsWithin(LONG).isEqualTo(Optional.of("vm"));
    }

    @Test
    void silentNodeDoesNotBlockTheAddress() {
        assertThat(await(Duration.ofMillis(300), GrantConfirmationsTest::lost))
                .succeedsWithin(LONG)
                .isEqualTo(Optional.empty());
    }
}
