package io.fastdp.agent.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.doctor.finding.ClusterFindings;
import io.fastdp.diagnostics.doctor.finding.ClusterFindings.Shared;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.rpc.RpcResult.Detail;
import io.fastdp.feature.cli.Console;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class DoctorCommandTest {
    private static final Instant SINCE = Instant.parse("2026-03-04T02:14:00Z");
    private static final Finding FINDING = new Finding(
            Severity.ERROR, "x is wrong", Optional.of(SINCE), "repair x", List.of("x = 1"), List.of("repair", "x"));

    @Test
    void findingIsOneLineWithItsEvidenceBelow() {
        assertThat(DoctorCommand.text(new Shared(FINDING, true, List.of()), SINCE.plusSeconds(7_500)))
                .matches(
                        "error: x is wrong, since 2026-03-0\\d \\d\\d:\\d\\d \\(2 h\\)\\. To do: repair x\n    x = 1\n    --fix runs: repair x");
    }

    @Test
    void programsGetTheSameAsJson() {
        assertThat(DoctorCommand.json(
                        List.of(new Shared(FINDING, true, List.of())),
                        List.of("pods: run as root"),
                        new NodeVersions(),
                        List.of()))
                .isEqualTo(
                        "{\"findings\":[{\"severity\":\"error\",\"what\":\"x is wrong\",\"since\":\"2026-03-04T02:14:00Z\","
                                + "\"toDo\":\"repair x\",\"evidence\":[\"x = 1\"],\"repair\":[\"repair\",\"x\"]}],"
                                + "\"notSeen\":[\"pods: run as root\"]}");
    }

    @Test
    void findingOfOtherNodesBeginsWithTheirNames() {
        ClusterFindings findings = new ClusterFindings();
        for (int node = 2; node < 9; node++) {
            findings.add("node0" + node, FINDING);
        }

        assertThat(DoctorCommand.text(findings.list().get(0), SINCE))
                .startsWith("error: node02, node03, node04 and 4 more: x is wrong")
                .endsWith("'fastdp doctor --fix' runs there: repair x");
        assertThat(DoctorCommand.json(findings.list(), List.of(), new NodeVersions(), List.of()))
                .startsWith("{\"findings\":[{\"node\":\"node02\",\"severity\":\"error\"");
    }

    @Test
    void sharedFindingIsListedOnce() {
        ClusterFindings findings = new ClusterFindings();
        findings.add(FINDING);
        findings.add("node02", FINDING);

        assertThat(findings.list()).hasSize(1);
        assertThat(DoctorCommand.text(findings.list().get(0), SINCE))
                .startsWith("error: this node, node02: x is wrong");
    }

    @Test
    void aNoteHasItsDetailsInJson() {
        DoctorNote note = new DoctorNote(
                "2 other nodes are on",
                "--direct-routing",
                new DoctorNote.Peers(Optional.empty(), List.of("node02", "node03")));

        assertThat(note.text()).startsWith("note: 2 other nodes are on").contains("\n    fix: ", "--direct-routing");
        assertThat(DoctorCommand.json(List.of(), List.of(), new NodeVersions(), List.of(note)))
                .startsWith("{\"findings\":[],\"notSeen\":[],\"notes\":[{\"what\":")
                .endsWith("\"peers\":[\"node02\",\"node03\"]}]}");
    }

    @Test
    void snoopingSavesNothingIfAllOtherNodesRunWeaveNet() {
        NodeVersions versions = new NodeVersions();
        versions.addOwn("0.5.0");
        assertThat(versions.areAllOthersWeaveNet()).isFalse();

        versions.add(
                new RpcReply<>("weave", "", Optional.of("Weave Net"), false, Detail.WEAVE_NET, response(Map.of())));
        assertThat(versions.areAllOthersWeaveNet()).isTrue();

        versions.add(reply("node03"));
        assertThat(versions.areAllOthersWeaveNet()).isFalse();
    }

    private static Supplier<DoctorRpcHandler.Response> response(Map<String, Object> members) {
        return () -> DoctorRpcHandler.KIND.readResponse(JsonField.root(members));
    }

    private static RpcReply<DoctorRpcHandler.Response> reply(String node) {
        return new RpcReply<>(node, "", Optional.empty(), false, Detail.NONE, response(Map.of()));
    }

    @Test
    void unknownOptionIsInconclusive() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(err, true, StandardCharsets.UTF_8);
        ListenAddress address = ListenAddress.parse("127.0.0.1:1").orElseThrow();

        int status = new DoctorCommand(Map.of(), address, new Console(print, print), false).run(List.of("--heal"));

        assertThat(status).isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8)).startsWith("unknown option --heal");
    }
}
