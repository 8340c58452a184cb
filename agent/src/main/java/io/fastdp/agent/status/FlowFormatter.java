package io.fastdp.agent.status;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.report.OverlayReport;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.TunnelKey;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Formats openvswitch flows for the report, in Weave Net's notation where it has one. Pure. */
final class FlowFormatter {
    private FlowFormatter() {}

    /** A flow as the report shows it. */
    static OverlayReport.Flow of(Flow flow) {
        return new OverlayReport.Flow(
                flow.match().normalised().fields().stream()
                        .map(FlowFormatter::key)
                        .toList(),
                flow.actions().stream().map(FlowFormatter::action).toList(),
                flow.stats().packets(),
                flow.stats().bytes(),
                flow.stats().used().map(Duration::toMillis).orElse(0L));
    }

    private static String key(FlowMatch.Field field) {
        if (field.key() instanceof FlowKey.InPort port) {
            return "InPortFlowKey{vport: " + port.port() + "}";
        }
        if (field.key() instanceof FlowKey.Ethernet key && field.mask() instanceof FlowKey.Ethernet mask) {
            return "EthernetFlowKey{" + ethernet(key, mask) + "}";
        }
        if (field.key() instanceof FlowKey.Tunnel key && field.mask() instanceof FlowKey.Tunnel mask) {
            return "TunnelFlowKey{" + tunnelKey(key.tunnel(), mask.tunnel()) + "}";
        }
        return "UnknownFlowKey{type: " + field.key().attribute() + ", key: " + field.key() + ", mask: " + field.mask()
                + "}";
    }

    private static String ethernet(FlowKey.Ethernet key, FlowKey.Ethernet mask) {
        List<String> parts = new ArrayList<>();
        address(parts, "src", key.src(), mask.src());
        address(parts, "dst", key.dst(), mask.dst());
        return String.join(", ", parts);
    }

    private static void address(List<String> parts, String name, MacAddress key, MacAddress mask) {
        if (!mask.isZero()) {
            parts.add(name + ": " + key + (mask.equals(MacAddress.BROADCAST) ? "" : "&" + mask));
        }
    }

    private static String tunnelKey(TunnelKey key, TunnelKey mask) {
        List<String> parts = new ArrayList<>();
        if (mask.id() != 0) {
            parts.add("id: " + id(key));
        }
        if (!mask.src().isAnyLocalAddress()) {
            parts.add(address("src", key.src()));
        }
        if (!mask.dst().isAnyLocalAddress()) {
            parts.add(address("dst", key.dst()));
        }
        if (mask.ttl() != 0) {
            parts.add("ttl: " + key.ttl());
        }
        return String.join(", ", parts);
    }

    private static String address(String end, InetAddress address) {
        return (address instanceof Inet6Address ? "ipv6" : "ipv4") + end + ": " + InetAddresses.toAddrString(address);
    }

    private static String action(Action action) {
        return switch (action) {
            case Action.Output output -> "OutputAction{vport: " + output.port() + "}";
            case Action.SetTunnel(TunnelKey tunnel) ->
                "SetTunnelAction{id: " + id(tunnel) + ", " + address("src", tunnel.src()) + ", "
                        + address("dst", tunnel.dst()) + ", ttl: " + tunnel.ttl() + ", df: " + tunnel.dontFragment()
                        + "}";
            default -> action.toString();
        };
    }

    private static String id(TunnelKey key) {
        return HexFormat.of().toHexDigits(key.id());
    }
}
