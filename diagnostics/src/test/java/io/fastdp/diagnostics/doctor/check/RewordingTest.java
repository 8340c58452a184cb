package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The diagnosis depends on the report's codes alone, whatever its messages say. */
class RewordingTest {
    /** Arbitrary text, and released messages that once selected another diagnosis. */
    private static final List<String> WORDINGS = List.of(
            "lorem ipsum",
            "cannot connect to ourself: password, connection refused, timed out",
            "this node has no openvswitch, started with --no-fastdp, in vain",
            "another program changed what does not arrive here",
            "no connection to the peer");

    private static final String LIVE =
            "'Address':'172.17.0.12:6783','Outbound':true,'State':'established','Name':'00:00:00:00:00:02','NickName':'node02','Info':'TEXT'";

    @ParameterizedTest
    @CsvSource({
        "password, has a different password",
        "name_collision, has a duplicate peer name",
        "ipam_seeds, belongs to another partition",
        "ipam_range, has a different --ipalloc-range",
        "dial_timeout, does not respond",
        "timeout, does not respond",
        "dial_refused, refuses connections",
        "dial_error, 172.17.0.12:6783: TEXT",
        "from_a_newer_agent, 172.17.0.12:6783: TEXT",
        "self, ''",
        "duplicate, ''"
    })
    void connectionFailure(String code, String expected) {
        assertDiagnosis(
                "'Address':'172.17.0.12:6783','Outbound':true,'State':'failed','Info':'TEXT','Failure':'" + code + "'",
                "'Problems':[{'Code':'connection_failed','Text':'TEXT'}]",
                node -> {},
                expected);
    }

    @ParameterizedTest
    @CsvSource({
        "not_received, from here does not arrive at node02",
        "silence, from node02 does not arrive here",
        "unproved, has not been confirmed",
        "encryption, cannot be encrypted",
        "too_small, is too small for IPv6",
        "from_a_newer_agent, does not use the fast datapath",
        "not_offered, ''"
    })
    void fallbackToSleeve(String code, String expected) {
        assertDiagnosis(
                overSleeve(code), "'Problems':[{'Code':'sleeve_fallback','Text':'TEXT'}]", node -> {}, expected);
    }

    @ParameterizedTest
    @CsvSource({
        "sleeve, openvswitch_missing, module openvswitch is missing",
        "sleeve, openvswitch_lacks_vxlan, module vxlan is missing",
        "sleeve, from_a_newer_agent, this node has no datapath",
        "sleeve, no_fastdp_flag, ''",
        "vxlan, openvswitch_missing, ''"
    })
    void skippedDataPath(String type, String code, String expected) {
        assertDiagnosis(
                overSleeve("no_datapath"),
                "'Problems':[],'DataPath':{'Type':'" + type + "','Skipped':[{'Code':'" + code + "','Text':'TEXT'}]}",
                node -> {},
                expected);
    }

    @ParameterizedTest
    @CsvSource({
        "agent_hung, its main thread is not making progress",
        "devices_changed, CRITICAL TEXT",
        "dns, ERROR TEXT",
        "from_a_newer_agent, ERROR TEXT",
        "ipam_conflict, ''"
    })
    void problem(String code, String expected) {
        assertDiagnosis(LIVE, "'Problems':[{'Code':'" + code + "','Text':'TEXT'}]", node -> {}, expected);
    }

    @Test
    void vxlanThatThisHostDrops() {
        assertDiagnosis(
                LIVE,
                "'Problems':[{'Code':'vxlan_not_received','Text':'TEXT','Peer':'00:00:00:00:00:02'}]",
                node -> node.grown.put("tunnel from 172.17.0.12", 2L),
                "UDP 6784 (VXLAN) from node02 reaches this host but is dropped here");
    }

    @ParameterizedTest
    @CsvSource({"true, a hop drops large packets", "false, ''"})
    void mtuBlackHole(boolean blackHole, String expected) {
        assertDiagnosis(
                LIVE,
                "'Problems':[]",
                node -> node.router += ",'PodMTU':{'MTU':1350,'Reason':'TEXT','BlackHole':" + blackHole + "}",
                expected);
    }

    private static String overSleeve(String code) {
        return LIVE + ",'Fallback':'" + code + "','Attrs':{'name':'sleeve','reason':'TEXT'}";
    }

    /** In all arguments TEXT stands for the message. An empty expectation means no finding. */
    private static void assertDiagnosis(
            String connection, String codes, Consumer<SimulatedReadings> change, String expected) {
        for (String wording : WORDINGS) {
            UnaryOperator<String> worded = text -> text.replace('\'', '"').replace("TEXT", wording);
            SimulatedReadings node = new SimulatedReadings();
            change.accept(node);
            node.router = worded.apply(node.router);
            node.connections = List.of(worded.apply("{" + connection + "}"));
            node.codes = worded.apply("," + codes);

            List<String> found = node.findings().stream()
                    .map(finding -> finding.severity() + " " + finding.what())
                    .toList();

            if (expected.isEmpty()) {
                assertThat(found).as(wording).isEmpty();
            } else {
                assertThat(found).as(wording).singleElement().asString().contains(worded.apply(expected));
            }
        }
    }
}
