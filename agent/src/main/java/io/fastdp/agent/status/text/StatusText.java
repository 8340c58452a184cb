package io.fastdp.agent.status.text;

import com.google.common.base.Strings;
import com.google.common.collect.Iterators;
import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.IpamFormatter;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Renders the plain-text pages of {@code fastdp status} in Weave Net's layout, because scripts parse them by column.
 * Pure.
 */
public final class StatusText {
    private static final int LABEL_WIDTH = 15;
    private static final int ADDRESS_WIDTH = 21;
    private static final int STATE_WIDTH = 11;
    private static final int PEER_WIDTH = 37;

    /** The order of the counts on the overview. */
    private static final List<ConnectionState> STATES = List.of(
            ConnectionState.ESTABLISHED,
            ConnectionState.PENDING,
            ConnectionState.RETRYING,
            ConnectionState.FAILED,
            ConnectionState.CONNECTING);

    private StatusText() {}

    public static String overview(AgentStatus status) {
        RouterReport router = status.router();
        RouterReport.Settings settings = router.settings();
        StringBuilder page = new StringBuilder();
        status.health().notReadyReason().ifPresent(why -> line(page, "NotReady", why.text()));
        ProblemCollector.of(status).forEach(problem -> line(page, "Problem", problem.text()));
        line(page, "Version", status.version() + " (version check update disabled)");
        page.append('\n');
        line(page, "Service", "router");
        line(page, "Protocol", "weave " + protocol(settings));
        line(page, "Name", peer(settings.name(), settings.nickName()));
        if (status.host().role() == NetworkRole.SECONDARY) {
            line(page, "Mode", "secondary network, isolated from the host");
        }
        line(page, "Encryption", settings.encryption().orElseThrow() ? "enabled" : "disabled");
        line(page, "PeerDiscovery", settings.peerDiscovery() ? "enabled" : "disabled");
        line(page, "Targets", Integer.toString(router.targets().size()));
        line(page, "Connections", connectionCounts(router.connections()));
        harmless(router.connections()).ifPresent(note -> line(page, "Note", note));
        line(page, "Peers", peerCounts(router.peers()));
        if (!router.heldPeers().isEmpty()) {
            line(page, "HeldPeers", heldCount(router.heldPeers()));
        }
        line(page, "TrustedSubnets", list(router.trustedSubnets()));
        status.dataPath().fallbackDescription().ifPresent(type -> line(page, "BridgeType", type));
        router.podMtu().ifPresent(pod -> line(page, "PodMTU", pod.mtu() + " (" + pod.reason() + ")"));
        FeatureSnapshot.all(status).stream()
                .filter(feature -> feature.serviceLines().isEmpty())
                .forEach(feature -> line(page, feature.label(), feature.summary()));
        status.host().rules().ifPresent(rules -> line(page, "HostRules", rules.toString()));
        services(page, status);
        return page.toString();
    }

    /** The section on addresses, and those of features. */
    private static void services(StringBuilder page, AgentStatus status) {
        status.host().ipam().ifPresent(ipam -> {
            page.append('\n');
            line(page, "Service", "ipam");
            line(page, "Status", ipam.summary());
            line(page, "Range", ipam.range().toString());
            line(page, "DefaultSubnet", ipam.defaultSubnet().toString());
        });
        status.host().ipv6().ifPresent(range -> line(page, "Range6", range.toString()));
        status.host()
                .formerIpv6()
                .forEach(network -> line(page, "FormerRange6", network + ", until its containers are gone"));
        for (FeatureSnapshot<?> feature : FeatureSnapshot.all(status)) {
            if (!feature.serviceLines().isEmpty()) {
                page.append('\n');
                line(page, "Service", feature.label());
                if (!feature.summary().isEmpty()) {
                    line(page, "Status", feature.summary());
                }
                feature.serviceLines().forEach((label, text) -> line(page, label, text));
            }
        }
    }

    /** Explains failed connections that a healthy mesh has. They are counted all the same, as Weave Net counts them. */
    private static Optional<String> harmless(List<ConnectionReport> connections) {
        List<String> notes = connections.stream()
                .flatMap(connection -> connection.cause().filter(FailureCause::isHarmless).stream()
                        .map(cause -> connection.address() + " " + cause.text()))
                .toList();
        return notes.stream()
                .findFirst()
                .map(first -> notes.size() == 1
                        ? "1 failed connection is harmless: " + first
                        : notes.size() + " failed connections are harmless; for example, " + first);
    }

    public static String ipam(AgentStatus status) {
        String self = status.router().name();
        return status.host()
                .ipam()
                .map(ipam -> IpamFormatter.owners(ipam, self))
                .orElse("");
    }

    public static String targets(AgentStatus status) {
        StringBuilder page = new StringBuilder();
        status.router()
                .targets()
                .forEach(target ->
                        page.append(LogMessageFormatter.singleLine(target)).append('\n'));
        return page.toString();
    }

    public static String connections(AgentStatus status) {
        StringBuilder page = new StringBuilder();
        RouterReport router = status.router();
        var notes = FeatureSnapshot.connectionNotes(status);
        Optional<NatReport> nat = FeatureSnapshot.sectionsWithoutTables(status).get(NatReport.SECTION);
        for (ConnectionReport connection : router.connections()) {
            page.append(arrow(connection.outbound()));
            padded(page, connection.address(), ADDRESS_WIDTH);
            padded(page, connection.state().text(), STATE_WIDTH);
            page.append(LogMessageFormatter.singleLine(connection.info())).append(' ');
            // Weave Net prints no separator between its attributes, and scripts rely on that.
            page.append(connection.encrypted() ? "encrypted=true" : "");
            connection
                    .attributes()
                    .flatMap(ConnectionReport.Attributes::mtu)
                    .ifPresent(mtu -> page.append("mtu=").append(mtu));
            connection
                    .wireGuard()
                    .ifPresent(endpoint -> page.append(" wireguard=").append(endpoint));
            notes.apply(connection).forEach(note -> page.append(note.text()));
            connection
                    .fallbackText()
                    .ifPresent(reason -> page.append(" reason=").append(reason));
            connection
                    .peer()
                    .flatMap(peer -> nat.flatMap(report -> report.waitingFor(peer.name())))
                    .ifPresent(node -> page.append("; no WireGuard tunnel: ").append(node.reason()));
            page.append('\n');
        }
        nat.ifPresent(report -> report.waiting().forEach(node -> relayed(page, router, node)));
        router.heldPeers().forEach(peer -> held(page, peer));
        return page.toString();
    }

    private static void relayed(StringBuilder page, RouterReport router, NatReport.Waiting node) {
        if (node.relay().isPresent() && router.connectionTo(node.name()).isEmpty()) {
            page.append("-- ");
            padded(page, "", ADDRESS_WIDTH);
            padded(page, "relayed", STATE_WIDTH);
            page.append(peer(node.name(), node.nickName()) + " via "
                    + LogMessageFormatter.singleLine(node.relay().get()) + " reason=" + node.reason() + "\n");
        }
    }

    /** Prints a held peer in the same columns as the failed connection that it explains. */
    private static void held(StringBuilder page, HeldPeer peer) {
        page.append("-- ");
        padded(page, peer.address(), ADDRESS_WIDTH);
        padded(page, "held", STATE_WIDTH);
        String name = peer.nickName().isEmpty() ? peer.name() : peer(peer.name(), peer.nickName());
        page.append("fastdp ").append(name);
        if (!peer.via().equals(peer.name())) {
            page.append(" via ").append(peer.via());
        }
        page.append(" not connected, frames are still sent for ")
                .append(peer.leftText())
                .append('\n');
    }

    /** The text of {@code /status/peers}, one peer at a time. */
    public static Iterator<String> peers(AgentStatus status) {
        return Iterators.transform(status.router().peers().iterator(), StatusText::peer);
    }

    private static String peer(PeerReport peer) {
        StringBuilder page = new StringBuilder(peer(peer.name(), peer.nickName())).append('\n');
        for (PeerReport.Link link : peer.links()) {
            page.append("   ").append(arrow(link.outbound()));
            padded(page, link.address(), ADDRESS_WIDTH);
            padded(page, peer(link.name(), link.nickName()), PEER_WIDTH);
            page.append(link.established() ? "established" : "pending").append('\n');
        }
        return page.toString();
    }

    private static String protocol(RouterReport.Settings settings) {
        int min = settings.protocolMinVersion();
        int max = settings.protocolMaxVersion();
        return min == max ? Integer.toString(min) : min + ".." + max;
    }

    private static String connectionCounts(List<ConnectionReport> connections) {
        List<String> counts = new ArrayList<>();
        for (ConnectionState state : STATES) {
            long count = connections.stream().filter(c -> c.state() == state).count();
            if (count > 0) {
                counts.add(count + " " + state.text());
            }
        }
        return connections.size() + (counts.isEmpty() ? "" : " (" + String.join(", ", counts) + ")");
    }

    private static String heldCount(List<HeldPeer> held) {
        HeldPeer first = held.stream()
                .min(Comparator.comparingLong(HeldPeer::secondsLeft))
                .orElseThrow();
        return held.size() + " (not connected, frames are still sent for " + first.leftText()
                + (held.size() == 1 ? ")" : ", then the first is dropped)");
    }

    private static String peerCounts(List<PeerReport> peers) {
        long all = peers.stream().mapToLong(peer -> peer.links().size()).sum();
        long established = peers.stream().mapToLong(PeerReport::established).sum();
        List<String> counts = new ArrayList<>();
        if (established > 0) {
            counts.add(established + " established");
        }
        if (all > established) {
            counts.add(all - established + " pending");
        }
        return peers.size() + (counts.isEmpty() ? "" : " (with " + String.join(", ", counts) + " connections)");
    }

    private static void line(StringBuilder page, String label, String value) {
        page.append(" ".repeat(LABEL_WIDTH - label.length()))
                .append(label)
                .append(": ")
                .append(LogMessageFormatter.singleLine(value))
                .append('\n');
    }

    private static void padded(StringBuilder page, String text, int width) {
        page.append(Strings.padEnd(LogMessageFormatter.singleLine(text), width, ' '))
                .append(' ');
    }

    private static String arrow(boolean outbound) {
        return outbound ? "-> " : "<- ";
    }

    private static String peer(String name, String nickName) {
        return name + "(" + LogMessageFormatter.singleLine(nickName) + ")";
    }

    private static String list(List<String> values) {
        return values.isEmpty() ? "none" : String.join(", ", values);
    }
}
