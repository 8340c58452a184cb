package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.CapturedReport;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.RouterReport.MacOwner;
import io.fastdp.diagnostics.report.RouterReport.Origin;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReportBuilderTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void reportIsWeaveNetsByteForByte(int node) {
        String json = JsonWriter.goIndented(CapturedReport.report(node));

        assertThat(json).isEqualTo(CapturedReport.golden("node" + node + "-report"));
    }

    @Test
    void anAgentWithoutDatapathHasNoFastOverlay() {
        String json = JsonWriter.goCompact(ReportBuilder.of(StatusBuilder.STARTING));

        assertThat(json)
                .startsWith(
                        "{\"Ready\":false,\"Version\":\"0.1\",\"VersionCheck\":{\"Enabled\":false,\"Success\":false,"
                                + "\"NewVersion\":\"\",\"NextCheckAt\":\"0001-01-01T00:00:00Z\"},")
                .contains("\"OverlayDiagnostics\":{\"sleeve\":null},")
                .contains("\"CaptureStats\":{},\"MACs\":null},\"Host\"");
    }

    @Test
    void peersThatAreHeldAndTheMtuAreFieldsOfOurOwnAtTheEnd() {
        String json = JsonWriter.goCompact(ReportBuilder.of(CapturedReport.withHeldPeer(CapturedReport.status(1))));

        assertThat(json)
                .contains(",\"HeldPeers\":[{\"Name\":\"00:00:00:00:00:09\",\"NickName\":\"\","
                        + "\"Via\":\"00:00:00:00:00:02\",\"Address\":\"172.17.0.12:6784\",\"SecondsLeft\":180}],"
                        + "\"PodMTU\":{\"MTU\":1450,\"Reason\":\"path to b\",\"BlackHole\":false}},\"Host\"");
    }

    @Test
    void namesWhatTheAgentHasOnItsHost() {
        AgentStatus status = StatusBuilder.STARTING;

        assertThat(JsonWriter.goCompact(ReportBuilder.of(status)))
                .endsWith(
                        ",\"Host\":{\"Bridge\":\"weave\",\"Datapath\":\"datapath\",\"DBPrefix\":\"/weavedb/weave\"},\"Problems\":[]}");
    }

    @Test
    void addressesThatWereNotLearntHaveNoTimeAndSayWhereTheyAreFrom() {
        MacOwner announced = new MacOwner(
                "02:00:00:00:00:05", "00:00:00:00:00:02", "b", AgentReport.NO_TIME, Optional.of(Origin.ANNOUNCED));

        String json = JsonWriter.goCompact(
                ReportBuilder.of(StatusBuilder.ready().macs(List.of(announced)).build()));

        assertThat(json)
                .contains("\"MACs\":[{\"Mac\":\"02:00:00:00:00:05\",\"Name\":\"00:00:00:00:00:02\",\"NickName\":\"b\","
                        + "\"LastSeen\":\"0001-01-01T00:00:00Z\",\"Origin\":\"announced\"}]},\"Host\"");
    }

    @Test
    void textsAreEscapedAsWeaveNetDoes() {
        String json = JsonWriter.goCompact(List.of("a\"b\\c\n\t\r<&>\u0001\u2028\ud800x\ud83d\ude00é"));

        assertThat(json)
                .isEqualTo("[\"a\\\"b\\\\c\\n\\t\\r\\u003c\\u0026\\u003e\\u0001\\u2028\\ufffdx\ud83d\ude00é\"]");
    }
}
