package io.fastdp.multicast.membership;

import static io.fastdp.multicast.membership.Message.Version.IGMP_V1;
import static io.fastdp.multicast.membership.Message.Version.IGMP_V2_MLD_V1;
import static io.fastdp.multicast.membership.Message.Version.IGMP_V3_MLD_V2;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.multicast.membership.Message.QuerierSeen;
import io.fastdp.multicast.membership.Message.RouterSeen;
import io.fastdp.multicast.membership.SimulatedBridge.Container;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MembershipTableTest {
    private static final Group GROUP = group(0);
    private static final long LEARNING = 2_500;

    private final SimulatedBridge bridge = new SimulatedBridge(1);

    @Test
    void aJoinCountsAtOnce() {
        Container container = bridge.container(IGMP_V3_MLD_V2);
        bridge.run(LEARNING);

        container.join(GROUP);

        assertThat(bridge.table.members().members().get(GROUP)).containsExactly(container.mac);
    }

    @Test
    void aNewContainerIsAskedWithoutFloodingTheNode() {
        bridge.run(LEARNING);
        Container container = bridge.container(IGMP_V3_MLD_V2);
        container.joined.add(GROUP);
        bridge.invariant = () -> assertThat(bridge.table.members().flood()).isEmpty();

        assertThat(bridge.run(200).members().get(GROUP)).containsExactly(container.mac);
    }

    @Test
    void aLeaveRemovesOnlyItsSender() {
        Container leaving = bridge.container(IGMP_V3_MLD_V2).join(GROUP);
        Container staying = bridge.container(IGMP_V3_MLD_V2).join(GROUP);
        bridge.run(LEARNING);

        leaving.leave(GROUP);

        assertThat(bridge.run(1_000).members().get(GROUP)).containsExactly(staying.mac);
    }

    @Test
    void blockedSourcesEndAMembershipOnlyIfNoneIsLeft() {
        Container container = bridge.container(IGMP_V3_MLD_V2).join(GROUP);
        bridge.run(LEARNING);

        container.blockSources(GROUP);
        assertThat(bridge.run(5_000).members().keySet()).containsExactly(GROUP);

        container.joined.clear();
        container.blockSources(GROUP);
        assertThat(bridge.run(2_000).members().isEmpty()).isTrue();
    }

    @Test
    void oldHostsThatSendNoLeaveAreGoneWithinFiveSeconds() {
        List<Container> containers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            containers.add(bridge.container(IGMP_V2_MLD_V1).join(GROUP));
            bridge.run(LEARNING);
        }
        assertThat(bridge.run(10_000).members().size()).isEqualTo(5);
        bridge.remoteReport(GROUP);

        containers.forEach(container -> container.leave(GROUP));

        assertThat(bridge.run(5_000).members().isEmpty()).isTrue();
    }

    @Test
    void aSubscriberIsKeptWhileOtherNodesSuppressEveryAnswer() {
        bridge.container(IGMP_V2_MLD_V1).join(GROUP);
        bridge.run(LEARNING);
        bridge.invariant = () -> bridge.remoteReport(GROUP);

        assertThat(bridge.run(30_000).members().keySet()).containsExactly(GROUP);
    }

    @Test
    void learningLastsWhileOtherNodesSuppressEveryAnswer() {
        bridge.container(IGMP_V2_MLD_V1).joined.add(GROUP);
        bridge.invariant = () -> bridge.remoteReport(GROUP);
        assertThat(bridge.run(30_000).flood()).contains(FloodReason.LEARNING);

        bridge.invariant = () -> {};
        LocalMembers members = bridge.run(1_000);

        assertThat(members.flood()).isEmpty();
        assertThat(members.members().keySet()).containsExactly(GROUP);
    }

    @Test
    void aJoinThatAnotherNodeSuppressesIsFoundAtOnce() {
        Container container = bridge.container(IGMP_V2_MLD_V1);
        bridge.run(LEARNING);

        container.join(GROUP);
        bridge.remoteReport(GROUP);

        assertThat(bridge.run(150).members().get(GROUP)).containsExactly(container.mac);
    }

    @Test
    void aSuppressedSubscriberIsFoundBeforeTheLastKnownOneIsRemoved() {
        Container known = bridge.container(IGMP_V3_MLD_V2).join(GROUP);
        Container hidden = bridge.container(IGMP_V2_MLD_V1);
        bridge.run(LEARNING);
        hidden.join(GROUP);
        bridge.remoteReport(GROUP);
        bridge.run(1_000);
        bridge.invariant =
                () -> assertThat(bridge.table.members().members().keySet()).containsExactly(GROUP);

        known.remove();

        assertThat(bridge.run(5_000).members().get(GROUP)).containsExactly(hidden.mac);
    }

    @Test
    void aHostWhoseFirewallDropsQueriesStaysUntilItLeaves() {
        Container container = bridge.container(IGMP_V3_MLD_V2);
        container.firewall = true;
        container.join(GROUP);
        assertThat(bridge.run(2 * Timers.MEMBERSHIP).members().keySet()).containsExactly(GROUP);

        container.leave(GROUP);

        assertThat(bridge.run(2_000).members().isEmpty()).isTrue();
    }

    @Test
    void aListingAddsHostsThatDropQueriesBeforeTheLearningEnds() {
        Container container = bridge.container(IGMP_V3_MLD_V2);
        container.firewall = true;
        container.joined.add(GROUP);
        bridge.lists = true;
        bridge.start();
        bridge.invariant = () -> assertThat(isWanted(bridge, GROUP)).isTrue();

        assertThat(bridge.run(20_000).members().get(GROUP)).containsExactly(container.mac);
    }

    @Test
    void aListingRemovesAHostThatLeftWithoutAMessageBeforeItCouldAnswerAQuery() {
        Container container = bridge.container(IGMP_V2_MLD_V1);
        bridge.lists = true;
        bridge.run(LEARNING);
        container.join(GROUP);
        bridge.run(20);
        bridge.invariant = () -> bridge.remoteReport(GROUP);
        assertThat(bridge.run(5_000).members().keySet()).containsExactly(GROUP);
        bridge.invariant = () -> {};

        container.leave(GROUP);

        assertThat(bridge.run(5_000).members().isEmpty()).isTrue();
    }

    @Test
    void anIgmpV1HostGetsItsTenSecondsToAnswer() {
        Container container = bridge.container(IGMP_V1).join(GROUP);
        bridge.run(100);
        bridge.invariant =
                () -> assertThat(bridge.table.members().members().size()).isEqualTo(1);
        bridge.run(100_000);
        bridge.invariant = () -> {};

        container.leave(GROUP);

        assertThat(bridge.run(40_000).members().isEmpty()).isTrue();
    }

    @Test
    void hostsThatARemoteQuerierMadeFallBackArePolled() {
        Container container = bridge.container(IGMP_V3_MLD_V2).join(GROUP);
        bridge.run(LEARNING);
        container.version = IGMP_V2_MLD_V1;
        bridge.table.onForeign(new QuerierSeen(IGMP_V2_MLD_V1, true), Duration.ofMillis(bridge.now));

        container.leave(GROUP);

        LocalMembers members = bridge.run(5_000);
        assertThat(members.members().isEmpty()).isTrue();
        assertThat(members.flood()).isEmpty();
    }

    @Test
    void lostJoinsAndLeavesAreRepaired() {
        Container container = bridge.container(IGMP_V3_MLD_V2).join(GROUP);
        bridge.run(LEARNING);
        bridge.losing = true;
        container.leave(GROUP);
        container.join(group(1));

        bridge.start();

        assertThat(bridge.table.members().flood()).contains(FloodReason.LEARNING);
        LocalMembers members = bridge.run(5_000);
        assertThat(members.members().keySet()).containsExactly(group(1));
        assertThat(members.flood()).isEmpty();
    }

    @Test
    void aQueryThatDidNotLeaveIsNotUnanswered() {
        Container container = bridge.container(IGMP_V2_MLD_V1).join(GROUP);
        bridge.run(LEARNING);
        container.firewall = true;
        bridge.invariant = () -> bridge.table.onUnsent(new Query(container.port, true, Optional.of(GROUP)));

        assertThat(bridge.run(20_000).members().keySet()).containsExactly(GROUP);
    }

    @Test
    void queriesThatLeftLateGetTheFullTimeForTheirAnswers() {
        assertThat(bridge.table.advance(Duration.ZERO)).isNotEmpty();

        bridge.table.onSent(Duration.ofSeconds(3));

        assertThat(bridge.table.nextTimer()).isEqualTo(Duration.ofMillis(3_000 + Timers.ANSWER));
    }

    @Test
    void routersAndQueriersExpire() {
        Container container = bridge.container(IGMP_V3_MLD_V2);
        container.send(new RouterSeen());
        assertThat(bridge.run(100_000).flood()).contains(FloodReason.ROUTER);
        container.send(new QuerierSeen(IGMP_V3_MLD_V2, false));

        assertThat(bridge.run(200_000).flood()).contains(FloodReason.QUERIER);
        assertThat(bridge.run(61_000).flood()).isEmpty();
    }

    @Test
    void tooManyGroupsAreFloodedUntilAllFitAgain() {
        Container container = bridge.container(IGMP_V3_MLD_V2);
        IntStream.range(0, Subscription.MAX_GROUPS).forEach(i -> container.join(group(i)));
        assertThat(bridge.run(LEARNING).flood()).isEmpty();
        Group extra = group(Subscription.MAX_GROUPS);
        container.join(extra);
        assertThat(bridge.run(1_000).flood()).contains(FloodReason.TOO_MANY_GROUPS);
        bridge.invariant = () -> assertThat(isWanted(bridge, extra)).isTrue();

        container.leave(GROUP);

        LocalMembers members = bridge.run(10_000);
        assertThat(members.flood()).isEmpty();
        assertThat(members.members().keySet()).hasSize(Subscription.MAX_GROUPS).contains(extra);
    }

    @Test
    void theNumberOfMembershipsIsLimited() {
        for (int i = 0; i <= MembershipTable.MAX_MEMBERSHIPS / Subscription.MAX_GROUPS; i++) {
            Container container = bridge.container(IGMP_V3_MLD_V2);
            IntStream.range(0, Subscription.MAX_GROUPS).forEach(each -> container.join(group(each)));
        }

        assertThat(bridge.table.members().members().size()).isEqualTo(MembershipTable.MAX_MEMBERSHIPS);
        assertThat(bridge.table.members().flood()).contains(FloodReason.TOO_MANY_GROUPS);
    }

    @Test
    void anIdleContainerIsAskedOnceInFourMinutes() {
        Container container = bridge.container(IGMP_V3_MLD_V2).join(GROUP);
        bridge.run(LEARNING);
        bridge.queries.clear();

        bridge.run(2 * Timers.REFRESH);

        assertThat(bridge.queries)
                .filteredOn(query -> query.ipv4() && query.port().equals(container.port))
                .hasSize(2);
    }

    @Test
    @Tag("slow")
    void aWantedGroupStaysWantedWhateverOthersDo() {
        for (int seed = 0; seed < 20; seed++) {
            simulate(seed);
        }
    }

    /** Containers of both versions join and leave three groups, among remote reports and losses. */
    private static void simulate(int seed) {
        Random random = new Random(seed);
        SimulatedBridge bridge = new SimulatedBridge(seed);
        List<Container> containers = IntStream.range(0, 4)
                .mapToObj(i -> bridge.container(i == 0 ? IGMP_V3_MLD_V2 : IGMP_V2_MLD_V1))
                .toList();
        List<Group> groups = List.of(group(0), group(1), group(2));
        // For how many steps a group has had a subscriber without being wanted. Only a new one may have to wait.
        Map<Group, Integer> waiting = new HashMap<>();
        Map<Group, Boolean> served = new HashMap<>();
        bridge.invariant = () -> {
            for (Group group : groups) {
                boolean joined = containers.stream().anyMatch(container -> container.joined.contains(group));
                boolean known = bridge.table.members().members().containsKey(group);
                boolean starved = joined && !isWanted(bridge, group);
                waiting.put(group, starved ? waiting.getOrDefault(group, 0) + 1 : 0);
                if (waiting.get(group) > (served.getOrDefault(group, false) ? 0 : 250)) {
                    throw new AssertionError("seed " + seed + ": " + group + " is not wanted at " + bridge.now);
                }
                served.put(group, joined && (known || served.getOrDefault(group, false)));
                if (random.nextInt(100) < seed) {
                    bridge.remoteReport(group);
                }
            }
        };
        for (int round = 0; round < 60; round++) {
            Container container = containers.get(random.nextInt(containers.size()));
            Group group = groups.get(random.nextInt(groups.size()));
            if (container.joined.contains(group)) {
                container.leave(group);
            } else if (random.nextInt(3) == 0) {
                container.join(group);
            } else if (random.nextInt(20) == 0) {
                bridge.start();
            }
            bridge.run(random.nextInt(2_000));
        }
        bridge.invariant = () -> {};
        containers.forEach(Container::remove);
        assertThat(bridge.run(5_000).subscription().groups()).as("seed " + seed).isEmpty();
    }

    private static boolean isWanted(SimulatedBridge bridge, Group group) {
        LocalMembers members = bridge.table.members();
        return members.flood().isPresent() || members.members().containsKey(group);
    }

    private static Group group(int number) {
        return new Group(InetAddresses.fromInteger(0xef010000 + number));
    }
}
