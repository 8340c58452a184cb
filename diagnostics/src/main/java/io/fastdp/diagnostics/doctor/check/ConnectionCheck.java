package io.fastdp.diagnostics.doctor.check;

import com.google.common.collect.Lists;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.BlockingRule;
import io.fastdp.diagnostics.doctor.reading.TunnelPacketReader;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.peer.ConnectionFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code fastdp doctor} check that other nodes are reachable over the fast datapath, which forwards in the kernel.
 * If a node is not, the check names the cause as far as this node can determine it.
 */
final class ConnectionCheck implements Check {
    private static final String SILENCE = " does not arrive here";

    private static final String DROPPED_HERE = " reaches this host but is dropped here";
    private static final String ALLOW = "allow it in the firewalls between the nodes";
    private static final String FIND_RULE =
            "find the rule in `nft list ruleset`, `iptables-save` or `tc filter show dev DEVICE ingress`";

    @Override
    public List<Finding> of(NodeReadings readings) {
        List<Finding> findings = new ArrayList<>();
        readings.filter().blocks().forEach(rule -> findings.add(blocked(rule)));
        List<ConnectionReport> connections = new ArrayList<>(readings.agent().stableConnections());
        // A name collision comes first: it also closes the node's other connections, whose errors do not name the
        // cause.
        connections.sort(Comparator.comparing(connection -> !connection.failedWith(ConnectionFailure.NAME_COLLISION)));
        for (ConnectionReport connection : connections) {
            switch (connection.state()) {
                case ESTABLISHED -> fallback(connection, readings).ifPresent(findings::add);
                case PENDING -> findings.add(pending(connection, port(readings)));
                case FAILED, RETRYING ->
                    failed(connection, lostName(connection, readings)).ifPresent(findings::add);
                case CONNECTING -> {} // the first attempt is not over
            }
        }
        // On such a connection only the peer falls back to sleeve, so the loop above does not report it.
        readings.agent().problems().stream()
                .filter(problem -> problem.code() == ProblemCode.VXLAN_NOT_RECEIVED)
                .forEach(problem -> findings.add(notReceived(problem, readings)));
        if (!findings.isEmpty() && readings.filter().blocks().isEmpty()) {
            Severity worst = Collections.min(Lists.transform(findings, Finding::severity));
            readings.filter().denials().stream()
                    .findFirst()
                    .flatMap(first -> denied(first, worst, connections))
                    .ifPresent(findings::addFirst);
        }
        encryption(connections).ifPresent(findings::add);
        mtu(readings).ifPresent(findings::add);
        return findings;
    }

    private static boolean arrives(ConnectionReport connection, NodeReadings readings) {
        return readings.host().increaseOf(TunnelPacketReader.counter(connection)) > 0;
    }

    private static Finding notReceived(Problem problem, NodeReadings readings) {
        Optional<String> dropped = readings.agent()
                .router()
                .flatMap(router -> problem.peer().flatMap(router::connectionTo))
                .filter(connection -> arrives(connection, readings))
                .map(connection ->
                        transport(connection, connection.dialledPort().orElse(port(readings))) + " from "
                                + connection.remote() + DROPPED_HERE);
        return Finding.of(
                Severity.WARNING,
                dropped.orElse(problem.text()) + "; incoming traffic uses sleeve, which is slower",
                dropped.isPresent() ? FIND_RULE : ALLOW);
    }

    private static String transport(ConnectionReport connection, int meshPort) {
        return connection.encrypted() && connection.wireGuard().isEmpty()
                ? "ESP (IP protocol 50)"
                : "UDP " + (meshPort + 1) + " (VXLAN)";
    }

    private static int port(NodeReadings readings) {
        return readings.agent().router().map(RouterReport::portOrDefault).orElse(MeshConfig.DEFAULT_PORT);
    }

    private static Finding blocked(BlockingRule rule) {
        String what = rule.port() == 0 ? "ESP (encrypted VXLAN)" : rule.protocol() + " " + rule.port();
        return Finding.of(
                Severity.CRITICAL,
                "this host's firewall drops " + (rule.incoming() ? "incoming " : "outgoing ") + what,
                "remove the rule, or insert a rule before it that accepts " + what,
                rule.place().isEmpty() ? rule.rule() : rule.place() + ": " + rule.rule());
    }

    /** A default denial is a fault only if connections suffer, because conntrack lets those pass that this node has opened. */
    private static Optional<Finding> denied(
            NodeReadings.DefaultDenial denial, Severity severity, List<ConnectionReport> connections) {
        boolean usesEsp = connections.stream().anyMatch(each -> each.encrypted() || !each.isEstablished());
        List<String> refused = denial.refused().stream()
                .filter(each -> usesEsp || !each.equals(NodeReadings.DefaultDenial.ESP))
                .toList();
        if (refused.isEmpty()) {
            return Optional.empty();
        }
        String commands = refused.stream()
                .map(each -> each.equals(NodeReadings.DefaultDenial.ESP)
                        ? "`ufw allow proto esp from any`"
                        : "`ufw allow " + each + "`")
                .collect(Collectors.joining(", "));
        return Optional.of(Finding.of(
                severity,
                "this host's firewall (" + denial.program() + ") refuses the other nodes' traffic: "
                        + String.join(", ", refused),
                denial.program().equals("ufw") ? "run " + commands : "accept all of these from the other nodes",
                denial.rule()));
    }

    /** Diagnoses an established connection, if it has fallen back to sleeve. */
    private static Optional<Finding> fallback(ConnectionReport connection, NodeReadings readings) {
        if (connection.fallbackText().isEmpty()) {
            return Optional.empty();
        }
        if (connection.fallback().isEmpty()) {
            return overSleeve(
                    connection,
                    "the connection to " + connection.remote() + " does not use the fast datapath",
                    "run `fastdp doctor` from the same version as the agent; this version does not know the reason");
        }
        String carrier = transport(connection, port(readings));
        String peer = connection.remote();
        return switch (connection.fallback().get()) {
            case NOT_RECEIVED ->
                overSleeve(
                        connection,
                        carrier + " from here does not arrive at " + peer,
                        ALLOW + ", or find the hop that drops full-size packets");
            case SILENCE ->
                arrives(connection, readings)
                        ? overSleeve(connection, carrier + " from " + peer + DROPPED_HERE, FIND_RULE)
                        : overSleeve(connection, carrier + " from " + peer + SILENCE, ALLOW);
            case UNPROVED ->
                overSleeve(
                        connection,
                        carrier + " to " + peer + " has not been confirmed by a heartbeat yet",
                        "check again in a minute; if this persists, " + ALLOW);
            case TOO_SMALL ->
                overSleeve(
                        connection,
                        "the VXLAN MTU to " + peer + " is too small for IPv6",
                        "raise the MTU between the nodes, then restart one of the two agents");
            case NAT -> Optional.empty(); // no fault; see NatAdvice
            case ENCRYPTION -> Optional.empty(); // reported once for all connections
            case NO_DATAPATH, NOT_OFFERED -> Optional.empty(); // the node without a datapath reports it
        };
    }

    /** Names peers and the error only as evidence, so that the findings of all nodes with this fault merge into one. */
    private static Optional<Finding> encryption(List<ConnectionReport> connections) {
        List<ConnectionReport> affected = connections.stream()
                .filter(connection -> connection.isEstablished())
                .filter(connection -> connection.fallback().equals(Optional.of(FallbackReason.Kind.ENCRYPTION)))
                .toList();
        return affected.stream()
                .findFirst()
                .map(first -> Finding.of(
                        Severity.WARNING,
                        "traffic cannot be encrypted by the kernel; it is encrypted over sleeve, which is slower",
                        "run `modprobe -a xfrm_user " + (first.address().startsWith("[") ? "esp6" : "esp4")
                                + "` and restart the agent; if a module is missing, use a kernel with ESP and AES-GCM",
                        affected.stream()
                                .map(connection -> connection.remote() + " at " + connection.address())
                                .collect(Collectors.joining(", ", "connections: ", "")),
                        "first error: " + first.fallbackText().orElse("")));
    }

    private static Optional<Finding> overSleeve(ConnectionReport connection, String what, String toDo) {
        String evidence = "connection to " + connection.address() + ": "
                + connection.fallbackText().orElse("");
        return Optional.of(
                Finding.of(Severity.WARNING, what + "; traffic uses sleeve, which is slower", toDo, evidence));
    }

    private static Finding pending(ConnectionReport connection, int port) {
        return Finding.of(
                Severity.CRITICAL,
                "no traffic reaches " + connection.remote() + ": UDP " + port + " and " + (port + 1) + " are blocked",
                "allow both UDP ports in both directions in the firewalls between the nodes",
                "the TCP connection to " + connection.address() + " works: " + connection.info());
    }

    /** Whether a dial timed out or was refused, and the mesh knows of no running agent at that address. */
    static boolean isUnanswered(ConnectionReport connection) {
        return connection.cause().isEmpty()
                && Stream.of(ConnectionFailure.DIAL_TIMEOUT, ConnectionFailure.TIMEOUT, ConnectionFailure.DIAL_REFUSED)
                        .anyMatch(connection::failedWith);
    }

    /** Returns the nickname of the node that was last at this address, if it has left the mesh. */
    private static Optional<String> lostName(ConnectionReport connection, NodeReadings readings) {
        return readings.agent()
                .report()
                .flatMap(report -> report.router().lostPeers().stream()
                        .filter(peer -> peer.host().equals(connection.host()))
                        .flatMap(peer ->
                                Stream.ofNullable(report.unreachableNodes().get(peer.name())))
                        .findFirst());
    }

    private static Optional<Finding> failed(ConnectionReport connection, Optional<String> lostName) {
        String node = "the node at " + connection.address();
        String named = lostName.map(name -> name + ": ").orElse("");
        if (connection.cause().isPresent()) {
            return relayed(connection, node);
        }
        return switch (connection.failure().orElse(ConnectionFailure.OTHER)) {
            case SELF, DUPLICATE -> Optional.empty();
            case PASSWORD ->
                critical(
                        connection,
                        node + " has a different password, or only one side has a password",
                        "set the same password on all nodes, and restart the agents that you change");
            case NAME_COLLISION ->
                critical(
                        connection,
                        node + " has a duplicate peer name, probably because the machine was cloned",
                        "there, run `rm /etc/machine-id && systemd-machine-id-setup` and `fastdp reset --force`,"
                                + " then start the agent; or launch it with another --name");
            case IPAM_SEEDS ->
                critical(
                        connection,
                        node + " belongs to another partition of the cluster, which allocates addresses independently",
                        "run `fastdp reset` (`weave reset`) on all nodes of one partition, then start their agents and recreate their pods or containers");
            case IPAM_RANGE ->
                critical(
                        connection,
                        node + " has a different --ipalloc-range",
                        "use the same range on all nodes: run `fastdp reset` on those that differ, then start them with that range");
            case DIAL_TIMEOUT, TIMEOUT ->
                critical(
                        connection,
                        named + node + " does not respond: it is down, or its TCP port is blocked",
                        "check that the host is up, then allow its TCP port in the firewalls between the nodes");
            case DIAL_REFUSED ->
                critical(
                        connection,
                        named + node + " refuses connections: no agent is running there, or a firewall rejects them",
                        "run `fastdp doctor` there");
            case NOT_ADMITTED ->
                critical(
                        connection,
                        named + node
                                + " resets connections at once, probably because it does not admit this host's address",
                        "run `fastdp status` there, which shows the `fastdp connect` command that admits this host;"
                                + " a host behind NAT, or whose address changes, needs a password or --admit");
            case NAME_UNRESOLVED, DIAL_ERROR, CONNECTION_LIMIT, OTHER ->
                critical(
                        connection,
                        named + "no connection to " + node + ": " + connection.info(),
                        "run `fastdp doctor` there, too");
        };
    }

    private static Optional<Finding> relayed(ConnectionReport connection, String node) {
        return connection
                .cause()
                .filter(known -> !known.isHarmless())
                .map(relayed -> Finding.of(
                        Severity.WARNING,
                        node
                                + " is running, but its TCP port is blocked; other nodes relay its traffic, which is slower",
                        "allow that port in the firewalls between the nodes, or forward it if that node is behind NAT",
                        evidence(connection)));
    }

    private static Optional<Finding> critical(ConnectionReport connection, String what, String toDo) {
        return Optional.of(Finding.of(Severity.CRITICAL, what, toDo, evidence(connection))
                .identifiedBy(
                        new Problem.Key(connection.failure().orElse(ConnectionFailure.OTHER), connection.address())));
    }

    private static String evidence(ConnectionReport connection) {
        return connection.address() + " " + connection.state().text() + ": " + connection.info();
    }

    /**
     * Reports a path MTU black hole. The agent adapts to the real MTU, but pods with a larger MTU get no ICMP error.
     */
    private static Optional<Finding> mtu(NodeReadings readings) {
        return readings.agent()
                .router()
                .flatMap(RouterReport::podMtu)
                .filter(RouterReport.PodMtu::blackHole)
                .map(pod -> Finding.of(
                                Severity.WARNING,
                                "a hop drops large packets without an ICMP error (MTU black hole): " + pod.reason(),
                                "allow ICMP 'fragmentation needed' from that hop, or lower the underlay device's MTU to the path MTU",
                                "containers get an MTU of " + pod.mtu() + " instead")
                        .about("black hole"));
    }
}
