package io.fastdp.multicast.gossip;

import static io.fastdp.multicast.gossip.Subscriptions.group;
import static io.fastdp.multicast.gossip.Subscriptions.to;
import static io.fastdp.multicast.gossip.Subscriptions.toRange;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.testing.VirtualScheduler;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AnnouncerTest {
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final List<Delta> sent = new ArrayList<>();
    private final Announcer announcer = new Announcer(PeerUid.of(7), scheduler, sent::add);

    @BeforeEach
    void beginWithOneGroup() {
        update(to(1), Announcer.BURST);
        sent.clear();
    }

    private void update(Subscription subscription, Duration thenPass) {
        announcer.update(subscription);
        scheduler.advance(thenPass);
    }

    @Test
    void joinIsSentAtOnceWithoutTheOtherGroups() {
        update(to(1, 2), Duration.ZERO);

        assertThat(sent).extracting(Delta::groups).containsExactly(Map.of(group(2), 1));
    }

    @Test
    void leaveIsSentLater() {
        update(to(), Announcer.LEAVE_DELAY.minusMillis(1));
        assertThat(sent).isEmpty();

        scheduler.advance(Duration.ofMillis(1));

        assertThat(sent).extracting(Delta::groups).containsExactly(Map.of(group(1), 0));
    }

    @Test
    void joinDoesNotWaitForAPendingLeave() {
        update(to(), Duration.ofMillis(100));

        update(to(2), Duration.ZERO);

        assertThat(announcer.announced()).isEqualTo(to(2));
    }

    @Test
    void joiningAndLeavingOneGroupInALoopCostsOneDeltaPerSecondAndNoFlooding() {
        for (int round = 0; round < 600; round++) {
            update(to(), Duration.ofMillis(50));
            update(to(1), Duration.ofMillis(50));
        }

        assertThat(sent)
                .hasSizeLessThanOrEqualTo(60)
                .allMatch(delta -> delta.flood().isEmpty());
    }

    @Test
    void joiningNewGroupsInALoopIsLimitedByAskingForAllGroups() {
        for (int round = 0; round < 1200; round++) {
            update(to(round), Announcer.MIN_INTERVAL);

            Subscription announced = announcer.announced();
            assertThat(announced.flood().isPresent() || announced.groups().containsKey(group(round)))
                    .as("group %d is delivered", round)
                    .isTrue();
        }
        scheduler.advance(Announcer.BURST);

        assertThat(sent).hasSizeLessThanOrEqualTo(2 * 60 + 40);
        assertThat(sent)
                .flatExtracting(delta -> delta.flood().stream().toList())
                .contains(FloodReason.TOO_MANY_CHANGES);
        assertThat(announcer.announced()).isEqualTo(to(1199));
    }

    @Test
    void replacingAllGroupsInALoopSendsAHundredGroupsPerSecond() {
        for (int round = 0; round < 60; round++) {
            update(toRange(1000 * (round % 3), 1000), Duration.ofSeconds(1));
        }

        assertThat(sent.stream().mapToInt(delta -> delta.groups().size()).sum()).isBetween(1000, 100 * (60 + 20));
    }

    @Test
    void leavesWaitForTheBucketInsteadOfAskingForAllGroups() {
        update(toRange(0, 500), Duration.ofMillis(100));
        update(toRange(500, 800), Duration.ofMillis(100));

        update(to(), Announcer.BURST);

        assertThat(sent).hasSize(3).allMatch(delta -> delta.flood().isEmpty());
    }

    @Test
    void moreGroupsThanTheLimitAskForAllGroups() {
        update(toRange(0, Subscription.MAX_GROUPS + 1), Duration.ZERO);

        assertThat(announcer.announced()).isEqualTo(Subscription.everything(FloodReason.TOO_MANY_GROUPS));
    }
}
