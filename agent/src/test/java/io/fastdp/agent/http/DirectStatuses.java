package io.fastdp.agent.http;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.DirectRoutingStatus.Path;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.PacketCount;
import java.net.Inet4Address;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Statuses of an agent that is connected to node 2 over VXLAN and to node 3 over sleeve, and is dialling node 4. */
final class DirectStatuses {
    private DirectStatuses() {}

    static AgentStatus withoutFlag() {
        List<ConnectionReport> connections = List.of(
                live(2, Map.of("name", "fastdp", "mtu", 1450)),
                live(3, Map.of("name", "sleeve", "mtu", 1438, "reason", "UDP is blocked")),
                StatusBuilder.connection("192.0.2.4:6783", true, ConnectionState.CONNECTING, "", Map.of()));
        return StatusBuilder.ready().connections(connections).build();
    }

    static AgentStatus with(Path... paths) {
        Optional<Inet4Address> probeAddress = Optional.of((Inet4Address) InetAddresses.forString("10.32.0.9"));
        return new StatusBuilder(withoutFlag())
                .with(new DirectRoutingStatus(
                        Optional.empty(),
                        Optional.empty(),
                        probeAddress,
                        List.of(paths),
                        3,
                        2,
                        5,
                        new PacketCount(10, 15_000),
                        new PacketCount(7, 9000)))
                .build();
    }

    static AgentStatus unavailable(TunnelReason reason, Optional<String> error) {
        return new StatusBuilder(withoutFlag())
                .with(new DirectRoutingStatus(
                        Optional.of(reason),
                        error,
                        Optional.empty(),
                        List.of(),
                        0,
                        0,
                        0,
                        PacketCount.ZERO,
                        PacketCount.ZERO))
                .build();
    }

    static Path direct(int node, boolean ipv6) {
        return new Path(name(node), ipv6, Optional.of("eth0"), Optional.empty(), 10, 15_000);
    }

    static Path tunnelled(int node, boolean ipv6, TunnelReason reason) {
        return new Path(name(node), ipv6, Optional.of("eth0"), Optional.of(reason), 0, 0);
    }

    private static PeerName name(int node) {
        return PeerName.parse("00:00:00:00:00:0" + node);
    }

    private static ConnectionReport live(int node, Map<String, Object> attributes) {
        PeerId peer = new PeerId(name(node), "node" + node);
        return new ConnectionReport(
                "192.0.2." + node + ":6783",
                true,
                ConnectionState.ESTABLISHED,
                StatusBuilder.liveInfo(false, false, String.valueOf(attributes.get("name")), peer.toString()),
                "",
                Optional.of(new ConnectionReport.Peer(peer.name().toString(), peer.nickName())),
                Optional.of(FallbackReason.Kind.SILENCE).filter(any -> attributes.containsKey("reason")),
                Optional.empty(),
                Optional.empty(),
                StatusBuilder.attributes(attributes));
    }
}
