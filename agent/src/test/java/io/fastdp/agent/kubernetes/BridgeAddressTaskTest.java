package io.fastdp.agent.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.testing.FakeBridge;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.AllocatorStatus.AddressConflict;
import io.fastdp.ipam.AllocatorStatus.Entry;
import io.fastdp.ipam.AllocatorStatus.Problems;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.kubernetes.Timing;
import io.fastdp.mesh.peer.PeerName;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class BridgeAddressTaskTest {
    private static final Cidr ADDRESS = Cidr.parse("10.32.0.1/12");

    private final Deque<AllocatorReply> answers = new ArrayDeque<>();
    private final List<AllocatorEvent.Request> asked = new ArrayList<>();
    private final FakeBridge bridge = new FakeBridge();
    private final List<Duration> pauses = new ArrayList<>();
    private final Deque<Problems> troubles = new ArrayDeque<>();
    private int mistakes;
    private Duration now = Duration.ZERO;

    @Test
    void bridgeGetsAnyAddress() {
        answers.add(new AllocatorReply.Addresses(List.of(ADDRESS)));

        LocalAgentAdapter ours = run(List.of());

        assertThat(ours.hasNetwork()).isTrue();
        assertThat(bridge.onBridge).containsExactly(ADDRESS.prefix());
        assertThat(asked).containsExactly(new AllocatorEvent.Allocate(7, "weave:expose", Optional.empty(), false));
    }

    @Test
    void weaveExposeIpIsClaimed() {
        answers.add(new AllocatorReply.Done());

        run(List.of("10.32.0.1/12"));

        assertThat(bridge.onBridge).containsExactly(ADDRESS.prefix());
        assertThat(asked).containsExactly(new AllocatorEvent.Claim(7, "weave:expose", ADDRESS, false, true));
    }

    @Test
    void aFailedStepIsRepeatedLater() {
        answers.add(new AllocatorReply.Failed("no quorum"));
        answers.add(new AllocatorReply.Cancelled());
        answers.add(new AllocatorReply.Addresses(List.of(ADDRESS)));

        LocalAgentAdapter ours = run(List.of());

        assertThat(ours.hasNetwork()).isTrue();
        assertThat(pauses).containsExactly(Duration.ofSeconds(1), Duration.ofSeconds(2));
    }

    @Test
    void anUnexpectedExceptionDoesNotEndTheRetries() {
        mistakes = 3;
        answers.add(new AllocatorReply.Addresses(List.of(ADDRESS)));

        LocalAgentAdapter ours = run(List.of());

        assertThat(ours.hasNetwork()).isTrue();
        assertThat(pauses).hasSize(3);
    }

    @Test
    void anAddressInUseAtItsOwnerIsNotExposed() {
        Cidr other = Cidr.parse("10.40.0.1/12");
        troubles.add(troubles(List.of(), List.of(ofOther())));
        troubles.add(troubles(List.of(ofOther()), List.of()));
        troubles.add(Problems.NONE);
        for (Cidr address : List.of(ADDRESS, ADDRESS, other)) {
            answers.add(new AllocatorReply.Addresses(List.of(address)));
        }

        LocalAgentAdapter ours = run(List.of());

        assertThat(ours.hasNetwork()).isTrue();
        assertThat(bridge.onBridge).containsExactly(other.prefix());
        assertThat(pauses).hasSize(2);
    }

    @Test
    void anOwnerThatDoesNotAnswerIsNotAwaitedForLong() {
        for (int i = 0; i < 10; i++) {
            troubles.add(troubles(List.of(), List.of(ofOther())));
            answers.add(new AllocatorReply.Addresses(List.of(ADDRESS)));
        }

        LocalAgentAdapter ours = run(List.of());

        assertThat(ours.hasNetwork()).isTrue();
        assertThat(bridge.onBridge).containsExactly(ADDRESS.prefix());
        assertThat(now).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(20));
    }

    private static AddressConflict ofOther() {
        PeerName owner = PeerName.parse("00:00:00:00:00:02");
        return new AddressConflict("weave:expose", ADDRESS, owner, owner);
    }

    private static Problems troubles(List<AddressConflict> clashes, List<AddressConflict> strays) {
        return new Problems(Optional.empty(), clashes, strays, 0, List.of(), Set.of(), Set.of());
    }

    private LocalAgentAdapter run(List<String> wanted) {
        AgentControl agent = agent();
        LocalAgentAdapter ours = new LocalAgentAdapter(
                agent, new MembershipMarker(Path.of("/nonexistent/").toString()), failure -> {});
        new BridgeAddressTask(agent, ours, wanted, () -> {}, Optional.empty(), "node-a", new Counting()).run();
        return ours;
    }

    /** Supports only the methods that are called. */
    private AgentControl agent() {
        AttachmentService attachments = new AttachmentService(
                "weave",
                bridge,
                Optional.of(new Allocator()),
                Optional.empty(),
                later -> {},
                NetworkRole.PRIMARY,
                IsolatedSubnets.NONE,
                AttachmentHooks.NONE);
        return (AgentControl) Proxy.newProxyInstance(
                AgentControl.class.getClassLoader(),
                new Class<?>[] {AgentControl.class},
                (self, method, arguments) ->
                        method.getName().equals("addresses") ? attachments.addresses() : Optional.of(attachments));
    }

    private final class Allocator implements AddressControl {
        @Override
        public void withdraw(long request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public AllocatorStatus status() {
            Entry all = new Entry("10.32.0.0", 1 << 20, PeerName.parse("00:00:00:00:00:02"), "", true, 1);
            Cidr range = Cidr.parse("10.32.0.0/12");
            return new AllocatorStatus(
                    "ready",
                    Optional.empty(),
                    range,
                    range,
                    1 << 20,
                    1,
                    List.of(all),
                    List.of(),
                    List.of(),
                    troubles.isEmpty() ? Problems.NONE : troubles.remove());
        }

        @Override
        public CompletableFuture<AllocatorReply> ask(LongFunction<AllocatorEvent.Request> request) {
            if (mistakes > 0) {
                mistakes--;
                throw new IllegalStateException("as the test wishes");
            }
            asked.add(request.apply(7));
            return CompletableFuture.completedFuture(answers.remove());
        }
    }

    private final class Counting implements Timing {
        @Override
        public Duration now() {
            return now;
        }

        @Override
        public Instant instant() {
            return Instant.EPOCH;
        }

        @Override
        public void sleep(Duration time) {
            pauses.add(time);
            now = now.plus(time);
        }

        @Override
        public double random() {
            return 0;
        }
    }
}
