package io.fastdp.multicast.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.membership.Message.GroupRecord;
import io.fastdp.multicast.membership.Message.QuerierSeen;
import io.fastdp.multicast.membership.Message.Report;
import io.fastdp.multicast.membership.Message.RouterSeen;
import io.fastdp.multicast.membership.Message.State;
import io.fastdp.multicast.membership.Message.Version;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageDecoderTest {
    private static final String GROUP6 = "ff150000000000000000000000001234";
    /** A record with one source and one word of auxiliary data, and a second record. */
    private static final String TWO_RECORDS =
            "2200000000000002" + "05010001e8010101" + "0a200001" + "ffffffff" + "03000000ef010101";

    @ParameterizedTest
    @CsvSource({
        "12000000ef010101, IGMP_V1, JOINED",
        "16000000ef010101, IGMP_V2_MLD_V1, JOINED",
        "17000000ef010101, IGMP_V2_MLD_V1, LEFT",
        "220000000000000101000000ef010101, IGMP_V3_MLD_V2, LEFT",
        "220000000000000101000001ef0101010a200001, IGMP_V3_MLD_V2, CONFIRMED",
        "220000000000000102000000ef010101, IGMP_V3_MLD_V2, CONFIRMED",
        "220000000000000103000000ef010101, IGMP_V3_MLD_V2, LEFT",
        "220000000000000103000001ef0101010a200001, IGMP_V3_MLD_V2, JOINED",
        "220000000000000104000000ef010101, IGMP_V3_MLD_V2, JOINED",
        "220000000000000105000001ef0101010a200001, IGMP_V3_MLD_V2, JOINED",
        "220000000000000106000001ef0101010a200001, IGMP_V3_MLD_V2, BLOCKED"
    })
    void anIgmpReportHasAVersionAndAState(String igmp, Version version, State state) {
        assertThat(MessageDecoder.decode(ipv4(2, igmp))).contains(report(version, record("239.1.1.1", state)));
    }

    @ParameterizedTest
    @CsvSource({
        "8300000000000000, IGMP_V2_MLD_V1, JOINED",
        "8400000000000000, IGMP_V2_MLD_V1, LEFT",
        "8f0000000000000104000000, IGMP_V3_MLD_V2, JOINED"
    })
    void anMldReportHasAVersionAndAState(String header, Version version, State state) {
        assertThat(MessageDecoder.decode(mld(header + GROUP6))).contains(report(version, record("ff15::1234", state)));
    }

    @Test
    void sourcesAndAuxiliaryDataAreSkipped() {
        assertThat(MessageDecoder.decode(ipv4(2, TWO_RECORDS)))
                .contains(report(
                        Version.IGMP_V3_MLD_V2, record("232.1.1.1", State.JOINED), record("239.1.1.1", State.LEFT)));
    }

    @Test
    void aTruncatedReportKeepsItsCompleteRecords() {
        byte[] frame = ipv4(2, TWO_RECORDS);

        assertThat(MessageDecoder.decode(Arrays.copyOf(frame, frame.length - 1)))
                .contains(report(Version.IGMP_V3_MLD_V2, record("232.1.1.1", State.JOINED)));
    }

    @ParameterizedTest
    @CsvSource({
        "1100000000000000, IGMP_V1",
        "1164000000000000, IGMP_V2_MLD_V1",
        "1164000000000000027d0000, IGMP_V3_MLD_V2"
    })
    void theVersionOfAQueryDoesNotDependOnPadding(String igmp, Version version) {
        assertThat(MessageDecoder.decode(Arrays.copyOf(ipv4(2, igmp), 60))).contains(new QuerierSeen(version, true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ourQueriesAreOfTheNewestVersion(boolean ipv4) {
        byte[] frame = new Query(new LinkIndex(1), ipv4, Optional.empty()).frame(MacAddress.ZERO);

        assertThat(MessageDecoder.decode(frame)).contains(new QuerierSeen(Version.IGMP_V3_MLD_V2, ipv4));
    }

    @Test
    void routersShowThemselvesByTheirProtocolsAndTheirGroups() {
        assertThat(List.of(
                        ipv4(103, "20000000"),
                        ipv4(2, "1301000000000000"),
                        ipv4(2, "3014000000000000"),
                        mld("9714000000000000")))
                .allSatisfy(frame -> assertThat(MessageDecoder.decode(frame)).contains(new RouterSeen()));
        assertThat(MessageDecoder.decode(ipv4(2, "16000000e0000016")))
                .contains(new Report(Version.IGMP_V2_MLD_V1, List.of(), true));
    }

    @Test
    void floodedGroupsAndAddressesThatAreNoGroupsAreIgnored() {
        assertThat(List.of(
                        ipv4(2, "16000000e00000fb"),
                        ipv4(2, "160000000a200001"),
                        ipv4(2, "17000000e0000016"),
                        ipv4(17, "16000000ef010101"),
                        mld("8300000000000000" + "ff020000000000000000000000000002"),
                        mld("8300000000000000" + "00000000000000000000ffffef010101")))
                .allSatisfy(frame -> assertThat(MessageDecoder.decode(frame)).isEmpty());
    }

    /** Stands for the exception that the decoder would be allowed to throw. */
    private static final class NeverThrown extends Exception {}

    @Test
    void noInputMakesTheDecoderThrow() {
        List<byte[]> valid = List.of(
                ipv4(2, TWO_RECORDS),
                ipv4(2, "1164000000000000"),
                ipv4(103, "20000000"),
                mld("8300000000000000" + GROUP6),
                mld("8f0000000000000201000001" + GROUP6 + GROUP6 + "04000000" + GROUP6));

        assertThat(Fuzzing.run(1, valid, NeverThrown.class, MessageDecoder::decode))
                .isPositive();
    }

    private static Report report(Version version, GroupRecord... records) {
        return new Report(version, List.of(records), false);
    }

    private static GroupRecord record(String group, State state) {
        return new GroupRecord(new Group(InetAddresses.forString(group)), state);
    }

    private static byte[] ipv4(int protocol, String payload) {
        return HexFormat.of()
                .parseHex("01005e000016020000000001" + "0800"
                        + "46c0%04x0000400001%02x0000".formatted(24 + payload.length() / 2, protocol)
                        + "0a200001e0000016" + "94040000" + payload);
    }

    private static byte[] mld(String payload) {
        return HexFormat.of()
                .parseHex("333300000016020000000001" + "86dd" + "60000000%04x0001".formatted(8 + payload.length() / 2)
                        + "00".repeat(16) + "ff020000000000000000000000000016" + "3a00050200000100" + payload);
    }
}
