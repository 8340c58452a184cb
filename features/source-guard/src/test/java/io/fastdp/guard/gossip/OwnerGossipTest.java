package io.fastdp.guard.gossip;

import static io.fastdp.guard.owner.TestAddresses.ranked;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.mesh.wire.ProtocolException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OwnerGossipTest {
    private static final PeerName A = PeerName.of(1);
    private static final RankedAddresses FIRST = ranked(5, "10.32.0.1", "fd00::1", "0a:58:0a:20:00:01");
    private static final RankedAddresses SECOND = ranked(5, "10.32.0.1", "fd00::1");
    private static final RankedAddresses THIRD = ranked(5, "10.32.0.1", "fd00::1", "10.32.0.3");

    private Instant now = Instant.ofEpochMilli(0x100_0000_0000L);
    private final OwnerGossip sender = node(A, List.of());
    private final OwnerGossip receiver = node(PeerName.of(2), List.of());

    @Test
    void aChangeIsSentAsADelta() {
        receiver.onBroadcast(A, payload(sender.announce(FIRST)));

        byte[] delta = payload(sender.announce(SECOND));

        assertThat(HexFormat.of().formatHex(delta))
                .isEqualTo("01 000000000001 0000010000000001 0000010000000000 00000001 06 0a580a200001 8000000000000000"
                        .replace(" ", ""));
        assertThat(receiver.onBroadcast(A, delta)).isPresent();
        assertThat(receiver.onBroadcast(A, delta)).isEmpty();
        assertThat(receiver.others()).isEqualTo(Map.of(A, SECOND));
    }

    @Test
    void theDigestsRepairALostDelta() {
        receiver.onBroadcast(A, payload(sender.announce(FIRST)));
        assertThat(sender.announce(SECOND)).isPresent();
        receiver.onBroadcast(A, payload(sender.announce(THIRD)));
        assertThat(receiver.others()).isEqualTo(Map.of(A, FIRST));

        receiver.onGossip(payload(sender.parts(receiver.wanted(sender.digests()))));

        assertThat(receiver.others()).isEqualTo(Map.of(A, THIRD));
    }

    @Test
    void theGenerationGrowsOnlyWithAChangeOrAnExpiry() {
        long empty = receiver.generation();
        receiver.onGossip(payload(sender.announce(FIRST)));
        long announced = receiver.generation();
        assertThat(announced).isGreaterThan(empty);

        now = now.plus(OwnerGossip.LIFETIME);
        assertThat(receiver.generation()).isEqualTo(announced);

        now = now.plusSeconds(60);
        assertThat(receiver.generation()).isGreaterThan(announced);
    }

    @Test
    void anAnnouncementExpiresUnlessItIsRenewed() {
        byte[] first = payload(sender.announce(FIRST));
        receiver.onGossip(first);
        assertThat(sender.announce(FIRST)).isEmpty();

        now = now.plus(OwnerGossip.LIFETIME).plusMillis(1);

        assertThat(receiver.others()).isEmpty();
        assertThat(receiver.onGossip(first)).isEmpty();
        receiver.onBroadcast(A, payload(sender.announce(FIRST)));
        assertThat(receiver.others()).isEqualTo(Map.of(A, FIRST));
    }

    @Test
    void anAgentWhoseClockWentBackReplacesItsPredecessorsAnnouncement() {
        receiver.onGossip(payload(sender.announce(FIRST)));
        now = now.minusSeconds(60);
        OwnerGossip next = node(A, List.of());
        receiver.onBroadcast(A, payload(next.announce(SECOND)));

        next.onGossip(payload(receiver.complete()));
        receiver.onBroadcast(A, payload(next.announce(SECOND)));

        assertThat(receiver.others()).isEqualTo(Map.of(A, SECOND));
    }

    @Test
    void aRestartedAgentKnowsTheOwnersBeforeItConnects() {
        receiver.onGossip(payload(sender.announce(FIRST)));

        assertThat(node(PeerName.of(2), List.of(payload(receiver.complete()))).others())
                .isEqualTo(Map.of(A, FIRST));
    }

    @Test
    void malformedPayloadsAreRefusedWithOneException() {
        List<byte[]> valid = List.of(payload(sender.announce(FIRST)), payload(sender.announce(SECOND)));

        assertThat(Fuzzing.run(1, valid, ProtocolException.class, input -> {
                    receiver.onGossip(input);
                    OwnerCodec.decode(input);
                }))
                .isPositive();
    }

    private OwnerGossip node(PeerName name, List<byte[]> saved) {
        return new OwnerGossip(name, saved, () -> now, () -> {});
    }

    private static byte[] payload(Optional<GossipData> data) {
        return Iterables.getOnlyElement(data.orElseThrow().encode());
    }
}
