package io.fastdp.diagnostics.trace;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.json.JsonField;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TraceRpcHandlerTest {
    private final TraceRpcHandler witness = new TraceRpcHandler(
            NetlinkKernel.host(),
            new HostResourceNames("weave", "datapath", "/weave"),
            6783,
            ContainerRuntime.NONE,
            Optional::empty,
            new ReportReader("", page -> ""),
            DirectRouteSource.NONE);
    private final Map<String, Object> question = new HashMap<>(Map.of(
            "source", "10.32.0.1",
            "destination", "10.32.0.2",
            "underlay", "172.17.0.11",
            "protocol", 17,
            "sourcePort", 61_000,
            "port", 53,
            "mark", "c0ffee"));

    private void assertRefused(String reason) {
        assertThatThrownBy(() -> witness.handle(
                        PeerName.parse("00:00:00:00:00:02"),
                        TraceRpcHandler.KIND.readRequest(JsonField.root(question))))
                .hasMessageContaining(reason);
    }

    @Test
    void packetsOfApplicationsAreNotCaptured() {
        question.put("sourcePort", 40_000);

        assertRefused("does not describe a probe packet");
    }

    @Test
    void requestWithoutAMarkIsRefused() {
        question.put("mark", "");

        assertRefused("does not describe a probe packet");
    }

    @Test
    void requestWithoutAnAddressIsRefused() {
        question.put("destination", "db");

        assertRefused("no valid address in the field destination");
    }

    @Test
    void endpointsOfTwoIpFamiliesAreRefused() {
        question.put("destination", "fd00::2");

        assertRefused("mixes an IPv4 and an IPv6 address");
    }
}
