package io.fastdp.agent.http;

import com.google.common.collect.Iterators;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ConnectionLine;
import io.fastdp.agent.status.ConnectionLine.State;
import io.fastdp.agent.status.ConnectionRouting;
import io.fastdp.agent.status.HeldPeerStatus;
import io.fastdp.agent.status.PeerStatus;
import io.fastdp.agent.status.RouterSettings;
import io.fastdp.agent.status.RouterStatus;
import io.fastdp.agent.status.VersionCheck;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.forwarding.routing.FailureCause;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;

/**
 * Renders the plain-text pages of {@code fastdp status} in Weave Net's layout, because scripts parse them by column.
 * Pure.
 */
final class StatusText {
    private static final int LABEL_WIDTH = 15;
    private static final int ADDRESS_WIDTH = 21;
    private static final int STATE_WIDTH = 11;
    private static final int PEER_WIDTH = 37;

    private final TimeZone zone;

    /**
     * Prepares the pages.
     *
     * @param zone whose local time the pages show
     */
    StatusText(TimeZone zone) {
        this.zone = zone;
    }

    /**
     * The formatter is created on demand, because loading patterns and time zones would slow down the agent's start.
     */
    private String time(Instant when) {
        return DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss")
                .withZone(zone.toZoneId())
                .format(when);
    }

    String overview(AgentStatus status) {
        RouterStatus router = status.router();
        RouterSettings settings = router.settings();
        StringBuilder page = new StringBuilder();
        status.notReadyReason().ifPresent(why -> line(page, "NotReady", why.text()));
        ProblemCollector.of(status).forEach(problem -> line(page, "Problem", problem.text()));
        line(page, "Version", status.version() + " (" + remark(status.versionCheck()) + ")");
        page.append('\n');
        line(page, "Service", "router");
        line(page, "Protocol", "weave " + protocol(settings));
        line(page, "Name", peer(settings.name(), settings.nickName()));
        if (settings.role() == NetworkRole.SECONDARY) {
            line(page, "Mode", "secondary network, isolated from the host");
        }
        line(page, "Encryption", settings.encryption() ? "enabled" : "disabled");
        line(page, "PeerDiscovery", settings.peerDiscovery() ? "enabled" : "disabled");
        line(page, "Targets", Integer.toString(router.targets().size()));
        line(page, "Connections", connectionCounts(router.connections()));
        harmless(router.connections()).ifPresent(note -> line(page, "Note", note));
        line(page, "Peers", peerCounts(router.peers()));
        if (!router.held().isEmpty()) {
            line(page, "HeldPeers", heldCount(router.held()));
        }
        line(page, "TrustedSubnets", list(settings.trustedSubnets()));
        status.datapath().fallbackDescription().ifPresent(type -> line(page, "BridgeType", type));
        router.podMtu().ifPresent(pod -> line(page, "PodMTU", pod.mtu() + " (" + pod.why() + ")"));
        status.directRouting()
                .ifPresent(routing -> line(page, "DirectRouting", DirectRoutingFormatter.summary(routing)));
        status.multicast().ifPresent(multicast -> line(page, "Multicast", MulticastFormatter.summary(multicast)));
        status.guard()
                .ifPresent(guard -> line(page, "SourceGuard", guard.state().text()));
        status.rules().ifPresent(rules -> line(page, "HostRules", rules.toString()));
        status.ipam().ifPresent(ipam -> {
            page.append('\n');
            line(page, "Service", "ipam");
            line(page, "Status", ipam.summary());
            line(page, "Range", ipam.range().toString());
            line(page, "DefaultSubnet", ipam.defaultSubnet().toString());
        });
        status.ipv6().range().ifPresent(range -> line(page, "Range6", range.toString()));
        status.ipv6()
                .former()
                .forEach(network -> line(page, "FormerRange6", network + ", until its containers are gone"));
        status.names().ifPresent(names -> {
            page.append('\n');
            line(page, "Service", "dns");
            line(page, "Domain", names.domain());
            line(page, "Upstream", list(names.upstream()));
            line(page, "TTL", Integer.toString(names.ttl()));
            line(page, "Entries", Integer.toString(names.live()));
        });
        status.policies().ifPresent(policies -> {
            page.append('\n');
            line(page, "Service", "network-policy");
            line(page, "Status", policies.summary());
            line(page, "Policies", policies.policies() + ", " + policies.isolating() + " for pods of this node");
        });
        return page.toString();
    }

    /** Explains failed connections that a healthy mesh has. They are counted all the same, as Weave Net counts them. */
    private static Optional<String> harmless(List<ConnectionLine> connections) {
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

    static String ipam(AgentStatus status) {
        String self = status.router().settings().name();
        return status.ipam().map(ipam -> IpamFormatter.owners(ipam, self)).orElse("");
    }

    static String targets(AgentStatus status) {
        StringBuilder page = new StringBuilder();
        status.router().targets().forEach(target -> page.append(target).append('\n'));
        return page.toString();
    }

    static String connections(AgentStatus status) {
        StringBuilder page = new StringBuilder();
        RouterStatus router = status.router();
        ConnectionRouting routing = new ConnectionRouting(status);
        for (ConnectionLine connection : router.connections()) {
            page.append(arrow(connection.outbound()));
            padded(page, connection.address(), ADDRESS_WIDTH);
            padded(page, connection.state().text(), STATE_WIDTH);
            page.append(connection.info()).append(' ');
            for (Map.Entry<String, Object> attribute : connection.attributes().entrySet()) {
                if (!attribute.getKey().equals("name") && !attribute.getKey().equals("reason")) {
                    // Weave Net prints no separator between its attributes, and scripts rely on that.
                    page.append(attribute.getKey()).append('=').append(attribute.getValue());
                }
            }
            page.append(DirectRoutingFormatter.attribute(routing, connection));
            Optional.ofNullable(connection.attributes().get("reason"))
                    .ifPresent(reason -> page.append(" reason=").append(reason));
            page.append('\n');
        }
        router.held().forEach(peer -> held(page, peer));
        return page.toString();
    }

    /** Prints a held peer in the same columns as the failed connection that it explains. */
    private static void held(StringBuilder page, HeldPeerStatus peer) {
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
    static Iterator<String> peers(AgentStatus status) {
        return Iterators.transform(status.router().peers().iterator(), StatusText::peer);
    }

    private static String peer(PeerStatus peer) {
        StringBuilder page = new StringBuilder(peer(peer.name(), peer.nickName())).append('\n');
        for (PeerStatus.Link link : peer.links()) {
            page.append("   ").append(arrow(link.outbound()));
            padded(page, link.address(), ADDRESS_WIDTH);
            padded(page, peer(link.name(), link.nickName()), PEER_WIDTH);
            page.append(link.established() ? "established" : "pending").append('\n');
        }
        return page.toString();
    }

    private String remark(VersionCheck check) {
        if (!check.enabled()) {
            return "version check update disabled";
        }
        String next = check.nextCheckAt().map(this::time).orElse("unknown");
        if (!check.success()) {
            return "failed to check latest version - see logs; next check at " + next;
        }
        return check.newVersion().isEmpty()
                ? "up to date; next check at " + next
                : "version " + check.newVersion() + " available - please upgrade!";
    }

    private static String protocol(RouterSettings settings) {
        int min = settings.minProtocolVersion();
        int max = settings.maxProtocolVersion();
        return min == max ? Integer.toString(min) : min + ".." + max;
    }

    private static String connectionCounts(List<ConnectionLine> connections) {
        List<String> counts = new ArrayList<>();
        for (State state : State.values()) {
            long count = connections.stream().filter(c -> c.state() == state).count();
            if (count > 0) {
                counts.add(count + " " + state.text());
            }
        }
        return connections.size() + (counts.isEmpty() ? "" : " (" + String.join(", ", counts) + ")");
    }

    private static String heldCount(List<HeldPeerStatus> held) {
        HeldPeerStatus first =
                held.stream().min(Comparator.comparing(HeldPeerStatus::left)).orElseThrow();
        return held.size() + " (not connected, frames are still sent for " + first.leftText()
                + (held.size() == 1 ? ")" : ", then the first is dropped)");
    }

    private static String peerCounts(List<PeerStatus> peers) {
        long all = peers.stream().mapToLong(peer -> peer.links().size()).sum();
        long established = peers.stream().mapToLong(PeerStatus::established).sum();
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
                .append(value)
                .append('\n');
    }

    private static void padded(StringBuilder page, String text, int width) {
        page.append(text).append(" ".repeat(Math.max(0, width - text.length()))).append(' ');
    }

    private static String arrow(boolean outbound) {
        return outbound ? "-> " : "<- ";
    }

    private static String peer(String name, String nickName) {
        return name + "(" + nickName + ")";
    }

    private static String list(List<String> values) {
        return values.isEmpty() ? "none" : String.join(", ", values);
    }
}
