package io.fastdp.diagnostics.rpc;

import static io.fastdp.diagnostics.rpc.RpcFormats.assertFormat;
import static io.fastdp.diagnostics.rpc.RpcFormats.transmit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.json.JsonField;
import io.fastdp.diagnostics.bundle.BundleRpcHandler;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.drops.DropsRpcHandler;
import io.fastdp.diagnostics.lookup.LookupRpcHandler;
import io.fastdp.diagnostics.trace.CaptureRpcHandler;
import io.fastdp.diagnostics.trace.NextHopRpcHandler;
import io.fastdp.diagnostics.trace.TraceRpcHandler;
import io.fastdp.diagnostics.verify.VerifyRpc;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Pins the messages that released agents send and expect, and how invalid ones are read. */
class RpcKindTest {
    @Test
    void doctorAndLookupHaveTheReleasedFormat() {
        assertFormat(
                DoctorRpcHandler.KIND,
                "doctor",
                "{}",
                "{'findings':[{'severity':'error','what':'w','since':'2026-03-04T02:14:00Z','toDo':'t',"
                        + "'evidence':['e'],'repair':[]}],'version':'0.4.0','notSeen':['n']}");
        assertFormat(
                DoctorRpcHandler.KIND,
                "doctor",
                "{'within':50000}",
                "{'findings':[],'version':'0.7.0','notSeen':['n'],'timedOut':true}");
        assertFormat(
                LookupRpcHandler.KIND,
                "lookup",
                "{'name':'db'}",
                "{'matches':[{'name':'db','addresses':['10.32.0.1']}]}");
    }

    @Test
    void bundleAndCaptureHaveTheReleasedFormat() {
        assertFormat(BundleRpcHandler.KIND, "bundle", "{'anonymous':false}", "{'id':'i','size':7}");
        assertFormat(BundleRpcHandler.KIND, "bundle", "{'anonymous':false,'timeoutSeconds':120}", "{'id':'i'}");
        assertFormat(BundleRpcHandler.KIND, "bundle", "{'id':'i','from':0}", "{'piece':'AA=='}");
        assertFormat(
                CaptureRpcHandler.KIND,
                "capture",
                "{'pod':'a','other':'b','protocol':6,'port':80,'milliseconds':1000,'packets':5}",
                "{'file':'AA==','packets':1,'end':'e'}");
    }

    @Test
    void bundleAndCaptureNeedAPassword() {
        assertThat(List.of(BundleRpcHandler.KIND.access(), CaptureRpcHandler.KIND.access()))
                .containsOnly(RpcKind.Access.WITH_PASSWORD);
    }

    @Test
    void dropsHasAFixedFormatAndNeedsAPassword() {
        assertFormat(
                DropsRpcHandler.KIND,
                "drops",
                "{'container':'10.32.0.2','other':'10.32.0.1','protocol':6,'port':80,'milliseconds':1000}",
                """
                {'drops':[{'cause':'firewall_rule','place':'n','detail':'r','ports':[],'packets':3,'nodeWide':false,
                'example':{'source':'10.32.0.1','destination':'10.32.0.2','protocol':6,'port':80},'sampled':true}],
                'sawTraffic':true,'complete':true,'notSeen':['n']}""");
        assertThat(DropsRpcHandler.KIND.access()).isEqualTo(RpcKind.Access.WITH_PASSWORD);
    }

    @Test
    void traceHasTheReleasedFormat() {
        assertFormat(NextHopRpcHandler.KIND, "next-hop", "{'peer':'p'}", "{}");
        assertFormat(
                NextHopRpcHandler.KIND,
                "next-hop",
                "{'peer':'p'}",
                "{'name':'p','nickname':'n','address':'fd00::1','established':true,'overlay':'','encrypted':false}");
        assertFormat(TraceRpcHandler.KIND, "trace", """
                {'milliseconds':3000,'from':'n','source':'10.32.0.1','destination':'10.32.0.2','protocol':6,'port':80,
                 'sourcePort':61000,'mark':'ff','underlay':'10.0.0.1','encrypted':false,'overlay':'sleeve','relay':'r',
                 'relayResponded':false,'directFrom':'02:00:00:00:00:01','blocked':'b'}""", """
                {'name':'db','arrives':'stops','answered':'unknown','arrived':false,'steps':[
                 {'site':'PEER','outgoing':false,'name':'eth0','verdict':'passes','what':'w','there':true,'back':false,
                  'passed':0},
                 {'name':'policies','verdict':'stops','what':'w','toDo':'t','there':false,'back':false,'dropped':1}]}""");
    }

    @Test
    void verifyHasTheReleasedFormat() {
        String step = "{'run':'1','to':'10.32.0.1','step':";
        assertFormat(
                VerifyRpc.BEGIN,
                "verify",
                step + "'begin'}",
                "{'address':'10.32.0.1','address6':'','exposed':true,'directRouting':false,'secondary':false,"
                        + "'multicast':{'allowed':true,'snooping':false}}");
        assertFormat(VerifyRpc.DIRECT, "verify", step + "'direct','peers':'a'}", "{'routed':['a'],'pending':[]}");
        assertFormat(VerifyRpc.TUNNEL, "verify", step + "'tunnel'}", "{}");
        assertFormat(VerifyRpc.PATHS, "verify", step + "'paths'}", "{'paths':[{'micros':1,'mtu':2,'limit':3}]}");
        assertFormat(VerifyRpc.HEARD, "verify", step + "'heard'}", "{'heard':['10.32.0.2']}");
        assertFormat(VerifyRpc.LOAD, "verify", step + "'load'}", "{'mbits':900}");
        assertFormat(VerifyRpc.OUTSIDE, "verify", step + "'outside'}", "{'ways':[{'name':'n','failure':''}]}");
        assertFormat(VerifyRpc.END, "verify", "{'run':'1','step':'end'}", "{}");
    }

    @Test
    void requestsAreSanitizedAndBounded() {
        JsonField sent = JsonField.root(Map.of("pod", "a\n", "port", -1, "protocol", "tcp", "milliseconds", 999_999));

        assertThat(CaptureRpcHandler.KIND.readRequest(sent))
                .extracting("pod", "port", "protocol", "milliseconds", "packets")
                .containsExactly("a\\n", 0, 0, 40_000L, 2000L);
    }

    @Test
    void deepNestingDoesNotOverflowTheStack() {
        Object deep = "";
        for (int i = 0; i < 100_000; i++) {
            deep = List.of(deep);
        }

        assertThat(LookupRpcHandler.KIND
                        .readRequest(JsonField.root(Map.of("name", "db", "more", deep)))
                        .name())
                .isEqualTo("db");
    }

    @Test
    void incompleteResponseToAStepIsMalformed() {
        assertThatThrownBy(() -> transmit(VerifyRpc.PATHS, Map.of("other", 1)))
                .hasMessage("paths is missing, not a list");
    }

    @Test
    void findingOfAnUnknownSeverityIsSkipped() {
        List<?> findings = List.of(Map.of("severity", "new", "what", "a"), Map.of("severity", "error", "what", "b"));

        assertThat(transmit(DoctorRpcHandler.KIND, Map.of("findings", findings)).findings())
                .extracting("what")
                .containsExactly("b");
    }

    @Test
    void clientReadsTheFailureThatTheAgentWrites() throws IOException {
        String json = RpcResult.failed(
                        new PeerId(PeerName.of(2), ""), RpcResult.Outcome.UNABLE, RpcResult.Detail.WEAVE_NET, "no")
                .entryJson();
        RpcClient client = (kind, arguments, nodes, within) ->
                List.of(RpcFormats.parse(json).asLenient(RpcResult.Entry.class));

        RpcReply<?> reply = client.requestOne(
                DoctorRpcHandler.KIND, new DoctorRpcHandler.Request(Optional.empty()), "any", Duration.ZERO);

        assertThat(json).contains("\"outcome\":\"unable\",\"detail\":\"weave_net\"");
        assertThat(reply.node()).isEqualTo("00:00:00:00:00:02");
        assertThat(reply.detail()).isEqualTo(RpcResult.Detail.WEAVE_NET);
        assertThatThrownBy(reply::answerOrThrow).hasMessage("no");
    }
}
