package io.fastdp.ipam.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.mesh.wire.GobWriter;
import io.fastdp.mesh.wire.ProtocolException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fuzzes every decoder of the allocation channel, and the ring merge after it, with random and mutated bytes. */
@Tag("slow")
class AllocationFuzzTest {
    private static final long SEED = 20261121;
    private static final List<byte[]> STATES =
            AllocationVector.in("ipam-state").map(AllocationVector::octets).toList();

    @Test
    void stateThatIsAcceptedSurvivesReencoding() {
        int accepted = Fuzzing.run(SEED, STATES, ProtocolException.class, input -> {
            AllocationState state = AllocationCodec.decodeState(input);
            assertThat(AllocationCodec.decodeState(AllocationCodec.encodeState(state)))
                    .isEqualTo(state);
        });

        assertThat(accepted).isPositive();
    }

    @Test
    void messageThatIsAcceptedSurvivesReencoding() {
        List<byte[]> valid = AllocationVector.in("ipam-messages")
                .map(AllocationVector::octets)
                .toList();

        int accepted = Fuzzing.run(SEED, valid, ProtocolException.class, input -> {
            AllocationMessage message = AllocationCodec.decodeMessage(input);
            assertThat(AllocationCodec.decodeMessage(AllocationCodec.encodeMessage(message)))
                    .isEqualTo(message);
        });

        assertThat(accepted).isPositive();
    }

    @Test
    void ringThatIsAcceptedIsMergedOrRefusedAndNeverTakesAddressesInUse() throws ProtocolException {
        Ring ours = AllocationVector.in("ipam-state")
                .filter(vector -> vector.name().equals("ring-2-owners-after-donation"))
                .map(AllocationVector::state)
                .flatMap(state -> state.ring().stream())
                .findFirst()
                .orElseThrow();

        int accepted = Fuzzing.run(
                SEED,
                STATES,
                ProtocolException.class,
                input -> AllocationCodec.decodeState(input)
                        .ring()
                        .ifPresent(received -> HostileRing.check(ours, received)));

        assertThat(accepted).isPositive();
    }

    @Test
    void storedValuesRefuseOnlyWithTheirException() {
        List<byte[]> rings = AllocationVector.in("ipam-state")
                .map(AllocationVector::state)
                .flatMap(state -> state.ring().stream())
                .map(ring -> WeaveNetDataCodec.encodeRing(GobWriter.open(), ring))
                .toList();
        List<byte[]> all = Stream.concat(rings.stream(), STATES.stream()).toList();

        assertThat(Fuzzing.run(SEED, rings, ProtocolException.class, WeaveNetDataCodec::ring))
                .isPositive();
        Fuzzing.run(SEED, all, ProtocolException.class, WeaveNetDataCodec::ownedAddresses);
        Fuzzing.run(SEED, all, ProtocolException.class, WeaveNetDataCodec::texts);
        Fuzzing.run(SEED, all, ProtocolException.class, WeaveNetDataCodec::peerName);
    }
}
