package io.fastdp.agent.status;

import io.fastdp.base.json.JsonField;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads a report captured from Weave Net back into a status, so that rendering can be compared with the capture. */
public final class CapturedReport {
    private CapturedReport() {}

    public static String golden(String name) {
        try (InputStream in = CapturedReport.class.getResourceAsStream("/golden/" + name + ".txt")) {
            if (in == null) {
                throw new AssertionError("no golden file " + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** The captured overview, as Weave Net prints it if its version check is off. */
    public static String overview(int node) {
        return golden("node" + node + "-status")
                .replaceFirst("failed to check latest version[^)]*", "version check update disabled");
    }

    /** The captured report as it is, without derived codes. */
    public static AgentReport report(int node) {
        try {
            return JsonField.parse(golden("node" + node + "-report")).as(AgentReport.class);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    public static AgentStatus status(int node) {
        AgentReport report;
        try {
            report = ReportReader.parse(golden("node" + node + "-report"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        AgentStatus ready = StatusBuilder.ready().build();
        List<PeerReport> counted = report.router().peers().stream()
                .map(peer -> new PeerReport(
                        peer.name(), peer.nickName(), peer.uid(), peer.shortId(), peer.version(), peer.links(), (int)
                                peer.links().stream()
                                        .filter(PeerReport.Link::established)
                                        .count()))
                .toList();
        return new StatusBuilder(new AgentStatus(
                        report.version().orElseThrow(),
                        ready.parts(),
                        ready.health(),
                        report.router(),
                        new DataPathReport(DataPathReport.Type.OPENVSWITCH, List.of()),
                        ready.host(),
                        ready.features()))
                .peers(counted)
                .build();
    }

    /** The same with one more peer that is held, and an MTU. */
    public static AgentStatus withHeldPeer(AgentStatus status) {
        return new StatusBuilder(status)
                .heldPeers(List.of(new HeldPeer("00:00:00:00:00:09", "", "00:00:00:00:00:02", "172.17.0.12:6784", 180)))
                .with(new RouterReport.PodMtu(1450, "path to b", false))
                .build();
    }
}
