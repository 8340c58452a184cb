package io.fastdp.ipam.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.gossip.AllocationMessage.Denied;
import io.fastdp.ipam.gossip.AllocationMessage.RingUpdate;
import io.fastdp.ipam.gossip.AllocationMessage.SpaceRequest;
import io.fastdp.ipam.ring.MergeResult;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.wire.GobWriter;
import io.fastdp.mesh.wire.ProtocolException;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that every recorded Weave Net payload decodes, encodes to the same bytes, and is usable. */
class AllocationVectorsTest {
    /** The number of the first type in the process that made the states, and in that which made the ranges. */
    private static final int FIRST_STATE_TYPE = 76;

    private static final int FIRST_RANGE_TYPE = 72;

    static Stream<AllocationVector> states() {
        return AllocationVector.in("ipam-state");
    }

    static Stream<AllocationVector> messages() {
        return AllocationVector.in("ipam-messages");
    }

    @Test
    void thereAreAllVectors() {
        assertThat(states()).hasSize(13);
        assertThat(messages()).hasSize(5);
    }

    @ParameterizedTest
    @MethodSource("states")
    void stateIsRead(AllocationVector vector) throws ProtocolException {
        assertThat(AllocationCodec.decodeState(vector.octets())).isEqualTo(vector.state());
    }

    @ParameterizedTest
    @MethodSource("states")
    void stateHasTheOctetsOfWeaveNet(AllocationVector vector) throws ProtocolException {
        // Read first, since Weave Net writes its maps in any order.
        AllocationState state = AllocationCodec.decodeState(vector.octets());

        byte[] octets = AllocationCodec.encodeState(GobWriter.openWithIdsFrom(FIRST_STATE_TYPE), state);

        assertThat(HexFormat.of().formatHex(octets)).isEqualTo(vector.hex());
    }

    @ParameterizedTest
    @MethodSource("states")
    void stateSurvivesOurOwnNumbersForTypes(AllocationVector vector) throws ProtocolException {
        assertThat(AllocationCodec.decodeState(AllocationCodec.encodeState(vector.state())))
                .isEqualTo(vector.state());
    }

    @ParameterizedTest
    @MethodSource("states")
    void ringOfAStateIsTakenByAPeerWithoutOne(AllocationVector vector) throws ProtocolException {
        AllocationState state = AllocationCodec.decodeState(vector.octets());

        state.ring().ifPresent(received -> {
            Ring none = Ring.empty(received.universe(), received.self());

            assertThat(none.merge(received, any -> false, peer -> ""))
                    .isInstanceOfSatisfying(
                            MergeResult.Updated.class,
                            merged -> assertThat(merged.ring()).isEqualTo(received));
        });
    }

    @ParameterizedTest
    @MethodSource("messages")
    void messageIsRead(AllocationVector vector) throws ProtocolException {
        assertThat(AllocationCodec.decodeMessage(vector.octets())).isEqualTo(message(vector));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void messageHasTheOctetsOfWeaveNet(AllocationVector vector) {
        AllocationMessage message = message(vector);
        int firstType = message instanceof RingUpdate ? FIRST_STATE_TYPE : FIRST_RANGE_TYPE;

        byte[] octets = AllocationCodec.encodeMessage(GobWriter.openWithIdsFrom(firstType), message);

        assertThat(HexFormat.of().formatHex(octets)).isEqualTo(vector.hex());
    }

    private static AllocationMessage message(AllocationVector vector) {
        return switch (vector.inputs().get("kind").asInt()) {
            case 0 -> new SpaceRequest(vector.range());
            case 1 -> new RingUpdate(vector.state());
            case 2 -> new Denied(vector.range());
            default -> throw new AssertionError("vector of another kind");
        };
    }
}
