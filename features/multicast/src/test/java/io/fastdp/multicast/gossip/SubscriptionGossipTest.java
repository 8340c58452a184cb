package io.fastdp.multicast.gossip;

import static io.fastdp.multicast.gossip.SnoopingMesh.Kind.PLAIN;
import static io.fastdp.multicast.gossip.SnoopingMesh.Kind.SNOOPING;
import static io.fastdp.multicast.gossip.Subscriptions.to;
import static io.fastdp.multicast.gossip.Subscriptions.toRange;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.UnicastGossiper;
import io.fastdp.multicast.gossip.SnoopingMesh.Kind;
import io.fastdp.multicast.gossip.SnoopingMesh.Node;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SubscriptionGossipTest {
    private static final Subscription NOT_ANNOUNCED = Subscription.everything(FloodReason.NOT_ANNOUNCED);

    private final SnoopingMesh mesh = new SnoopingMesh(1);

    private void settle() {
        mesh.passMillis(40_000);
    }

    private static Subscription outOfSync(Subscription last) {
        return new Subscription(last.groups(), Optional.of(FloodReason.OUT_OF_SYNC));
    }

    @ParameterizedTest
    @EnumSource
    void joinPassesAnyRelayAtOnce(Kind kind) {
        Node sender = mesh.start(SNOOPING);
        Node relay = mesh.start(kind, sender);
        Node receiver = mesh.start(SNOOPING, relay);
        sender.announce(to(1));
        settle();
        List<Subscription> seen = receiver.watch(sender);

        sender.announce(to(1, 2));
        mesh.passMillis(40);

        assertThat(seen).containsExactly(to(1, 2));
        settle();
        assertThat(seen).hasSize(1);
        assertThat(receiver.gossip().subscriptions(receiver.host.mesh().view()))
                .containsOnlyKeys(sender.host.name(), relay.host.name())
                .containsEntry(relay.host.name(), kind == SNOOPING ? to() : NOT_ANNOUNCED);
    }

    @Test
    void agentThatRestartsWithoutTheFlagIsNotAnnounced() {
        Node one = mesh.start(SNOOPING);
        Node relay = mesh.start(PLAIN, one);
        Node other = mesh.start(SNOOPING, relay);
        one.announce(to(1));
        settle();

        one.restart(false);
        settle();

        assertThat(other.about(one)).isEqualTo(NOT_ANNOUNCED);
    }

    @Test
    void announcementOfAnotherRunThanTheViewsDoesNotCount() {
        Node one = mesh.start(SNOOPING);
        Node other = mesh.start(SNOOPING, one);
        settle();
        MeshView before = other.host.mesh().view();

        one.restart(true);
        one.announce(to(1));
        settle();

        assertThat(other.about(one)).isEqualTo(to(1));
        assertThat(other.gossip().subscriptions(before)).containsEntry(one.host.name(), NOT_ANNOUNCED);
    }

    @Test
    void gapIsRepairedAtOnce() {
        Node sender = mesh.start(SNOOPING);
        Node receiver = mesh.start(SNOOPING, sender);
        settle();
        List<Subscription> seen = receiver.watch(sender);
        announceWhileCut(sender, receiver, to(1));

        sender.announce(to(1, 2));
        mesh.passMillis(60);

        assertThat(seen).containsExactly(outOfSync(to()), to(1, 2));
    }

    @ParameterizedTest
    @EnumSource
    void lostLastDeltaIsRepairedAlthoughNoConnectionBreaks(Kind kind) {
        Node sender = mesh.start(SNOOPING);
        Node relay = mesh.start(kind, sender);
        Node receiver = mesh.start(SNOOPING, relay);
        settle();
        List<Subscription> seen = receiver.watch(sender);

        announceWhileCut(sender, relay, to(1));
        mesh.passMillis(PeerSession.FIRST_TIMEOUT.toMillis() + 20);

        assertThat(seen).containsExactly(outOfSync(to()), to(1));
    }

    private void announceWhileCut(Node sender, Node neighbour, Subscription subscription) {
        mesh.cut(sender, neighbour);
        sender.announce(subscription);
        mesh.passMillis(100);
        mesh.network().mendAll();
    }

    @Test
    void closedConnectionCastsDoubtAtOnceOnThePeersBehindItAndOnNoOthers() {
        Node receiver = mesh.start(SNOOPING);
        Node relay = mesh.start(PLAIN, receiver);
        Node bystander = mesh.start(SNOOPING, receiver, relay);
        Node behind = mesh.start(SNOOPING, relay);
        settle();
        List<Subscription> ofBystander = receiver.watch(bystander);

        mesh.cut(receiver, relay);
        mesh.reset(receiver, relay);

        assertThat(receiver.about(behind)).isEqualTo(outOfSync(to()));
        mesh.passMillis(3000);
        assertThat(receiver.about(behind)).isEqualTo(to());
        assertThat(ofBystander).isEmpty();
    }

    @Test
    void reconnectionOnThePathCastsDoubtAndOneBesideThePathDoesNot() {
        Node relay = mesh.start(PLAIN);
        Node sender = mesh.start(SNOOPING, relay);
        Node receiver = mesh.start(SNOOPING, relay);
        Node beside = mesh.start(SNOOPING, relay);
        Node detour = mesh.start(PLAIN, sender, receiver);
        settle();
        List<Subscription> seen = receiver.watch(sender);

        mesh.reset(beside, relay);
        mesh.reset(detour, sender);
        settle();
        assertThat(seen).isEmpty();

        mesh.reset(sender, relay);
        settle();
        assertThat(seen).startsWith(outOfSync(to())).endsWith(to());
    }

    @Test
    void peerThatDoesNotAcknowledgeIsOutOfSyncBeforeItsConnectionTimesOut() {
        Node one = mesh.start(SNOOPING);
        Node hung = mesh.start(SNOOPING, one);
        settle();
        mesh.cut(one, hung);

        one.announce(to(1));
        mesh.passMillis(PeerSession.FIRST_TIMEOUT.toMillis());

        assertThat(one.about(hung)).isEqualTo(outOfSync(to()));
        assertThat(one.host.events()).noneMatch(MeshEvent.ConnectionClosed.class::isInstance);
    }

    @Test
    void peerWithoutTheChannelIsProbedOnlyForAWhile() {
        Node one = mesh.start(SNOOPING);
        Node plain = mesh.start(PLAIN, one);
        List<byte[]> received = new ArrayList<>();
        UnicastGossiper silent = (source, payload) -> received.add(payload);
        plain.host.mesh().channel(SubscriptionGossip.CHANNEL, silent);
        mesh.passMillis(120_000);
        assertThat(received).hasSize(10);

        one.announce(to(1));
        mesh.passMillis(120_000);

        assertThat(received).hasSize(10);
    }

    @Test
    void malformedMessageClosesNoConnection() {
        Node one = mesh.start(SNOOPING);
        Node faulty = mesh.start(PLAIN, one);
        UnicastGossiper silent = (source, payload) -> {};
        GossipChannel channel = faulty.host.mesh().channel(SubscriptionGossip.CHANNEL, silent);
        settle();

        channel.unicast(one.host.name(), new byte[] {1, 2, 3});
        settle();

        assertThat(one.about(faulty)).isEqualTo(NOT_ANNOUNCED);
        assertThat(one.host.events()).noneMatch(MeshEvent.ConnectionClosed.class::isInstance);
    }

    @Test
    void peersShareEqualGroupsAndAnUnchangedSubscriptionStaysTheSameObject() {
        Node receiver = mesh.start(SNOOPING);
        Node steady = mesh.start(SNOOPING, receiver);
        Node joining = mesh.start(SNOOPING, receiver);
        steady.announce(to(1));
        settle();
        Subscription before = receiver.about(steady);

        joining.announce(to(1));
        settle();

        assertThat(receiver.about(steady)).isSameAs(before);
        assertThat(Iterables.getOnlyElement(receiver.about(joining).groups().keySet()))
                .isSameAs(Iterables.getOnlyElement(before.groups().keySet()));
    }

    @Test
    void peerWhoseGroupsDoNotFitIsSentEverythingUntilThereIsRoom() {
        mesh.limitGroups(Subscription.MAX_GROUPS);
        Node receiver = mesh.start(SNOOPING);
        Node large = mesh.start(SNOOPING, receiver);
        Node late = mesh.start(SNOOPING, receiver);
        large.announce(toRange(100, Subscription.MAX_GROUPS));
        settle();

        late.announce(to(1));
        settle();
        late.announce(to(1, 2));
        settle();
        assertThat(receiver.about(late)).isEqualTo(Subscription.everything(FloodReason.TOO_MANY_GROUPS));

        large.host.stop();
        settle();
        assertThat(receiver.about(late)).isEqualTo(to(1, 2));
    }
}
