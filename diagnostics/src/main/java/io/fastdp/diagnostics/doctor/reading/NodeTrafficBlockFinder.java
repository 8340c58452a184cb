package io.fastdp.diagnostics.doctor.reading;

import static io.fastdp.netlink.IpProtocols.ESP;

import com.google.common.collect.Maps;
import io.fastdp.controller.offload.EspOffload;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.BlockingRule;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.DefaultDenial;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.TunnelRoute;
import io.fastdp.diagnostics.packetpath.FirewallRuleDescription;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Refusal;
import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.Sysctl;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Finds the firewall rules on this host that drop traffic between nodes: the TCP connections between agents, the UDP
 * packets of sleeve (the user-space overlay), VXLAN and ESP. Immutable.
 *
 * <p>Only rules that specifically target this traffic are reported. A catch-all rule, such as a default deny, is
 * reported apart, because it may be correct; the state of the connections shows whether it is.
 *
 * @param meshPort the TCP port of this node's mesh
 */
public record NodeTrafficBlockFinder(FirewallSimulator filter, int meshPort) {
    /** A protocol and a port that nodes do not use. A rule that drops these as well is a catch-all rule. */
    private static final int AH = 51;

    private static final int DISCARD = 9;

    /** The rule with which ufw denies is the policy of iptables' own chain, so only its other chains give it away. */
    private static final String UFW_CHAIN = "ufw-before-input";

    /**
     * Creates an instance for the IP version of a peer, and reads the rules again if they are of the other version.
     *
     * @param peer the address of the other node; IPv4 is assumed if it is absent
     */
    public static NodeTrafficBlockFinder of(FirewallSimulator filter, Optional<InetAddress> peer, int meshPort)
            throws IOException {
        return new NodeTrafficBlockFinder(
                filter.forVersion(peer.map(IpVersion::of).orElse(IpVersion.IPV4)), meshPort);
    }

    /**
     * The underlay path to another node.
     *
     * @param own this host's address
     * @param peerPort the other node's mesh port; absent if that node dialled, in which case the agent assumes its own
     * @param device the device that leads to the other node
     */
    public record Path(InetAddress own, InetAddress peer, OptionalInt peerPort, String device) {}

    /** The mesh port of the node that receives; VXLAN uses the next one. */
    public int port(Path path, boolean incoming) {
        return incoming ? meshPort : path.peerPort().orElse(meshPort);
    }

    /**
     * Returns the rule that drops an overlay's packets, if there is one.
     *
     * @param isSleeve whether the overlay is sleeve rather than VXLAN
     * @param encrypted whether the mesh has a password
     * @param incoming whether to evaluate incoming rather than outgoing packets
     */
    public Optional<Refusal> blocked(Path path, boolean isSleeve, boolean encrypted, boolean incoming) {
        return encrypted && !isSleeve
                ? blocked(path, ESP, 0, incoming)
                : blocked(path, IpProtocols.UDP, port(path, incoming) + (isSleeve ? 0 : 1), incoming);
    }

    /** Returns the rules that drop any kind of traffic on this path, in either direction. */
    List<BlockingRule> blocks(Path path) {
        List<BlockingRule> found = new ArrayList<>();
        for (boolean incoming : new boolean[] {true, false}) {
            int port = port(path, incoming);
            add(found, "TCP", port, incoming, blocked(path, IpProtocols.TCP, port, incoming));
            add(found, "UDP", port, incoming, blocked(path, IpProtocols.UDP, port, incoming));
            add(found, "UDP", port + 1, incoming, blocked(path, IpProtocols.UDP, port + 1, incoming));
            add(found, "ESP", 0, incoming, blocked(path, ESP, 0, incoming));
        }
        return found;
    }

    /** Returns what a catch-all rule refuses of the incoming traffic on this path, if it refuses any. */
    Optional<DefaultDenial> defaultDenial(Path path) {
        Map<String, Optional<Refusal>> refusals = new LinkedHashMap<>();
        refusals.put(meshPort + "/tcp", refusal(path, IpProtocols.TCP, meshPort, true));
        refusals.put(meshPort + "/udp", refusal(path, IpProtocols.UDP, meshPort, true));
        refusals.put((meshPort + 1) + "/udp", refusal(path, IpProtocols.UDP, meshPort + 1, true));
        refusals.put(
                DefaultDenial.ESP, isDecryptedBeforeFirewall(path) ? Optional.empty() : refusal(path, ESP, 0, true));
        return refusal(path, IpProtocols.UDP, DISCARD, true)
                .map(catchAll -> new DefaultDenial(
                        catchAll.name().program().equals(FirewallRuleDescription.IPTABLES) && filter.hasChain(UFW_CHAIN)
                                ? "ufw"
                                : catchAll.name().program(),
                        List.copyOf(
                                Maps.filterValues(refusals, Optional::isPresent).keySet()),
                        catchAll.name().text()))
                .filter(it -> !it.refused().isEmpty());
    }

    /** Returns what else happens to the VXLAN packets that leave on this path. */
    TunnelRoute route(Path path) throws IOException {
        int udpPort = port(path, false) + 1;
        String setting = "ipv4/conf/" + path.device() + "/disable_xfrm";
        boolean ipsecIsOff = path.peer() instanceof Inet4Address
                && !path.device().isEmpty()
                && Sysctl.read(setting).equals(Optional.of("1"));
        return new TunnelRoute(
                path.peer(),
                udpPort,
                filter.natRule(packet(path, IpProtocols.UDP, udpPort, false)).map(FirewallRuleDescription::text),
                ipsecIsOff ? Optional.of("net/" + setting) : Optional.empty());
    }

    /** If that is unknown, the rule is reported. */
    private static boolean isDecryptedBeforeFirewall(Path path) {
        try {
            return !path.device().isEmpty()
                    && EspOffload.hasGro(path.device())
                    && EspOffload.isPresent(IpVersion.of(path.peer()));
        } catch (IOException e) {
            return false;
        }
    }

    private static void add(
            List<BlockingRule> to, String protocol, int port, boolean incoming, Optional<Refusal> refusal) {
        refusal.map(Refusal::name)
                .map(name -> new BlockingRule(protocol, port, incoming, name.place(), name.rule()))
                .ifPresent(to::add);
    }

    private Optional<Refusal> blocked(Path path, int protocol, int port, boolean incoming) {
        Optional<Refusal> refusal = refusal(path, protocol, port, incoming);
        if (refusal.isEmpty() || (protocol == ESP && incoming && isDecryptedBeforeFirewall(path))) {
            return Optional.empty();
        }
        Optional<Refusal> catchAll = refusal(path, protocol == ESP ? AH : protocol, port == 0 ? 0 : DISCARD, incoming);
        return catchAll.map(Refusal::key).equals(refusal.map(Refusal::key)) ? Optional.empty() : refusal;
    }

    private Optional<Refusal> refusal(Path path, int protocol, int port, boolean incoming) {
        SyntheticPacket packet = packet(path, protocol, port, incoming);
        return incoming
                ? filter.refusal(packet, Hook.INGRESS, Hook.PREROUTING, Hook.INPUT)
                : filter.refusal(packet, Hook.OUTPUT, Hook.POSTROUTING, Hook.EGRESS);
    }

    private static SyntheticPacket packet(Path path, int protocol, int port, boolean incoming) {
        Set<InetAddress> own = Set.of(path.own());
        return incoming
                ? new SyntheticPacket(path.peer(), path.own(), protocol, port, path.device(), "", false, own)
                : new SyntheticPacket(path.own(), path.peer(), protocol, port, "", path.device(), false, own);
    }
}
