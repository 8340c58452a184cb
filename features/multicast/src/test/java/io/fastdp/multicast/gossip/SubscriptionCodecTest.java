package io.fastdp.multicast.gossip;

import static io.fastdp.multicast.gossip.Subscriptions.group;
import static io.fastdp.multicast.gossip.Subscriptions.to;
import static io.fastdp.multicast.gossip.Subscriptions.toRange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.InetAddresses;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SubscriptionCodecTest {
    private static final PeerUid UID = PeerUid.of(7);
    private static final Delta DELTA = new Delta(UID, 2, 3, Optional.empty(), Map.of(group(1), 4));
    private static final String DELTA_HEADER = "01 0000000000000007 0000000000000002 0000000000000003";
    private static final Sync SYNC = sync(new Subscription(
            ImmutableMap.of(new Group(InetAddresses.forString("ff15::1234")), 2), Optional.of(FloodReason.ROUTER)));

    private static Sync sync(Subscription whole) {
        return new Sync(UID, PeerUid.of(8), 3, 4, 5, 6, Optional.of(whole));
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }

    @Test
    void deltaHasTheDocumentedFormat() throws ProtocolException {
        byte[] payload = hex(DELTA_HEADER + "00 0001 04 ef010001 0004");

        assertThat(SubscriptionCodec.encode(DELTA)).isEqualTo(payload);
        assertThat(SubscriptionCodec.decodeDelta(payload)).isEqualTo(DELTA);
    }

    @Test
    void syncHasTheDocumentedFormat() throws ProtocolException {
        byte[] payload = hex("01 0000000000000007 0000000000000008 0000000000000003 0000000000000004"
                + "0000000000000005 0000000000000006 01 03 0001 10 ff150000000000000000000000001234 0002");

        assertThat(SubscriptionCodec.encode(SYNC)).isEqualTo(payload);
        assertThat(SubscriptionCodec.decodeSync(payload)).isEqualTo(SYNC);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"AGENT_AWAY", "OUT_OF_SYNC"})
    void eachReasonThatANodeCanGiveArrives(FloodReason reason) throws ProtocolException {
        Sync sync = sync(Subscription.everything(reason));

        assertThat(SubscriptionCodec.decodeSync(SubscriptionCodec.encode(sync))).isEqualTo(sync);
    }

    @Test
    void unknownReasonAsksForAllGroupsAndUnfilterableGroupsAndExtraBytesAreSkipped() throws ProtocolException {
        Delta delta = SubscriptionCodec.decodeDelta(hex(DELTA_HEADER + "63 0001 04 e00000fb 0001 aabb"));

        assertThat(delta.flood()).isPresent();
        assertThat(delta.groups()).isEmpty();
    }

    @Test
    void moreGroupsThanTheLimitAreRejected() {
        byte[] payload = SubscriptionCodec.encode(sync(toRange(0, Subscription.MAX_GROUPS + 1)));

        assertThatThrownBy(() -> SubscriptionCodec.decodeSync(payload))
                .isInstanceOf(ProtocolException.class)
                .hasMessage("1025 groups exceed the limit of 1024");
    }

    @Test
    void queuedDeltasMergeIntoOneThatAppliesAfterEither() {
        GossipData merged = Delta.between(UID, 1, to(1), to(1, 2, 3)).merge(Delta.between(UID, 2, to(1, 2, 3), to(2)));

        assertThat(merged).isInstanceOfSatisfying(Delta.class, both -> {
            assertThat(List.of(0, 1, 2, 3)).filteredOn(both::follows).containsExactly(1, 2);
            assertThat(both.applyTo(to(1))).isEqualTo(to(2));
            assertThat(both.applyTo(to(1, 2, 3))).isEqualTo(to(2));
        });
    }

    @Test
    void deltasWithAGapDoNotMerge() {
        Delta later = Delta.between(UID, 3, to(3), to(4));

        assertThat(Delta.between(UID, 1, to(1), to(2)).merge(later)).isEqualTo(later);
    }

    @Test
    void decodersThrowOnlyProtocolExceptions() {
        List<byte[]> valid = List.of(SubscriptionCodec.encode(DELTA), SubscriptionCodec.encode(SYNC));

        assertThat(Fuzzing.run(1, valid, ProtocolException.class, SubscriptionCodec::decodeDelta))
                .isPositive();
        assertThat(Fuzzing.run(2, valid, ProtocolException.class, SubscriptionCodec::decodeSync))
                .isPositive();
    }
}
