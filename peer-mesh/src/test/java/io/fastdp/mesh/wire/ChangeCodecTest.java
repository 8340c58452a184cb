package io.fastdp.mesh.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.DescriptionChange;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeCodecTest {
    private static final PeerSummary PEER =
            new PeerSummary(PeerName.of(2), "né", PeerUid.of(-2), 7, Optional.of(ShortId.of(0xabc)));
    private static final ChangeCodec.Entry CHANGE = new ChangeCodec.Entry(
            new DescriptionChange(
                    PEER,
                    5,
                    List.of(PeerName.of(3)),
                    List.of(new ConnectionSummary(PeerName.of(4), "10.0.0.4:6783", true, true))),
            true);
    private static final ComparisonMessage OFFER =
            new ComparisonMessage(ComparisonMessage.Kind.OFFER, "ab", Map.of(PeerName.of(2), -2L));

    @Test
    void octetsAreThoseThatOtherReleasesRead() {
        assertThat(HexFormat.of().formatHex(ChangeCodec.encode(List.of(CHANGE)).get(0)))
                .isEqualTo("01" + "03" + "000000000002" + "fffffffffffffffe" + "0000000000000007" + "0000000000000005"
                        + "0abc" + "00036ec3a9" + "00000001" + "000000000003" + "00000001" + "000000000004" + "03"
                        + "0a000004" + "1a7f");
        assertThat(HexFormat.of().formatHex(OFFER.encode()))
                .isEqualTo("01" + "00026162" + "000000000002" + "fffffffffffffffe");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "255.255.255.255:65535",
                "0.0.0.0:0",
                "[fd00::1]:6783",
                "010.0.0.1:1",
                "10.0.0.256:1",
                "1.2.3.4.5",
                ""
            })
    void everyAddressStaysAsItIs(String address) throws ProtocolException {
        List<ChangeCodec.Entry> entries = List.of(
                CHANGE,
                whole(new PeerDescription(
                        PEER, List.of(new ConnectionSummary(PeerName.of(4), address, false, false)))));

        assertThat(ChangeCodec.decode(ChangeCodec.encode(entries).get(0))).isEqualTo(entries);
    }

    private static ChangeCodec.Entry whole(PeerDescription peer) {
        return new ChangeCodec.Entry(DescriptionChange.of(peer), false);
    }

    @Test
    void laterFormsAreIgnored() throws ProtocolException {
        assertThat(ChangeCodec.decode(new byte[] {2, 9, 9})).isEmpty();
        assertThat(ComparisonMessage.decode(new byte[] {3, 9, 9})).isEmpty();
    }

    @Test
    @Tag("slow")
    void fullMeshOfSixHundredIsSplitIntoPayloadsThatAreTaken() throws ProtocolException {
        List<ConnectionSummary> connections = IntStream.range(1, 600)
                .mapToObj(number -> new ConnectionSummary(
                        PeerName.of(0x0a58_0000_0000L + number), "192.168.100.100:40000", true, true))
                .toList();
        List<PeerDescription> mesh = Collections.nCopies(600, new PeerDescription(PEER, connections));

        int peers = 0;
        for (byte[] payload : TopologyCodec.encodeSplit(mesh)) {
            assertThat(payload.length).isLessThan(MessageFramer.MAX_FRAME);
            peers += TopologyCodec.decode(payload).size();
        }
        for (byte[] payload :
                ChangeCodec.encode(mesh.stream().map(ChangeCodecTest::whole).toList())) {
            peers += ChangeCodec.decode(payload).size();
        }

        assertThat(peers).isEqualTo(2 * 600);
    }

    @Test
    void changedOctetsAreReadOrRefused() {
        assertThat(Fuzzing.run(
                        1, ChangeCodec.encode(List.of(CHANGE, CHANGE)), ProtocolException.class, ChangeCodec::decode))
                .isPositive();
        assertThat(Fuzzing.run(2, List.of(OFFER.encode()), ProtocolException.class, ComparisonMessage::decode))
                .isPositive();
    }
}
