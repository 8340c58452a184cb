package io.fastdp.policy.explain;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.ConnectionVerdict.Reason;
import io.fastdp.policy.ConnectionVerdict.Side;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Builds the report of {@code fastdp policy explain}: whether network policies allow a connection, which policies
 * decide that, and why their rules do not match. Confined to one thread.
 */
final class ConnectionReport {
    private final PolicyEvaluator evaluator;
    private final PolicyStatus status;
    private final ConnectionEndpoint source;
    private final ConnectionEndpoint destination;
    private final AttemptedConnection flow;
    private final Port port;
    private final List<String> notes = new ArrayList<>();

    private record Explanation(
            Verdict verdict,
            End source,
            End destination,
            String port,
            Decision egress,
            Decision ingress,
            List<String> notes,
            Optional<Boolean> service,
            Optional<String> dnsBlocked)
            implements JsonRecord {}

    private record End(InetAddress address, Optional<NamespacedName> pod, Optional<String> node)
            implements JsonRecord {}

    private record Decision(
            Verdict verdict,
            String reason,
            List<NamespacedName> isolatedBy,
            Optional<String> rule,
            List<String> misses,
            @JsonInclude(NON_EMPTY) List<ClusterRuleReport> clusterRules)
            implements JsonRecord {}

    private ConnectionReport(
            PolicyEvaluator evaluator,
            PolicyStatus status,
            ConnectionEndpoint source,
            ConnectionEndpoint destination,
            PortArgument port) {
        this.evaluator = evaluator;
        this.status = status;
        this.source = source;
        this.destination = destination;
        List<InetAddress> pair = pair(source, destination);
        this.port = port.at(destination, pair.get(0).getAddress().length > 4);
        this.flow = new AttemptedConnection(pair.get(0), pair.get(1), this.port.protocol(), this.port.port());
    }

    /**
     * Explains one connection.
     *
     * @param source as {@link ConnectionEndpoint} reads it
     * @param port as {@link PortArgument} reads it
     * @throws InvalidQueryException one of them is invalid
     */
    static PolicyReport answer(
            String source,
            String destination,
            String port,
            DestinationNat nat,
            PolicyEvaluator evaluator,
            PolicyStatus status,
            Predicate<InetAddress> isServiceAddress) {
        ConnectionEndpoint from = ConnectionEndpoint.find(source, evaluator);
        ConnectionReport report = new ConnectionReport(
                nat == DestinationNat.FORWARDED
                        ? evaluator.ofForwardedHere(from.addresses().get(0))
                        : evaluator,
                status,
                from,
                ConnectionEndpoint.findDestination(destination, from, evaluator),
                PortArgument.parse(port));
        if (report.isOutside(report.destination) && isServiceAddress.test(report.flow.destination())) {
            return report.ofService(" is the address of a Service, and policies see the pod behind it");
        }
        return nat == DestinationNat.PENDING
                        && report.destination.pod().filter(Pod::active).isEmpty()
                ? report.ofService(" forwards " + report.port.shown() + " to a pod, and policies see that pod")
                : report.answer(nat == DestinationNat.DONE);
    }

    /** The first pair of addresses of one family. */
    private static List<InetAddress> pair(ConnectionEndpoint source, ConnectionEndpoint destination) {
        for (InetAddress from : source.addresses()) {
            for (InetAddress to : destination.addresses()) {
                if (from.getAddress().length == to.getAddress().length) {
                    return List.of(from, to);
                }
            }
        }
        throw new InvalidQueryException(source.name() + " and " + destination.name() + " have no IP family in common");
    }

    private PolicyReport answer(boolean throughService) {
        ConnectionVerdict found = throughService ? evaluator.explain(flow) : exemptSamePod(evaluator.explain(flow));
        Verdict verdict = verdict(found);
        String connection =
                source.shown(flow.source()) + " to " + destination.shown(flow.destination()) + ", " + port.shown();
        TextPage page = new TextPage()
                .line(
                        verdict == Verdict.UNKNOWN
                                ? "unknown: policies forbid " + connection + ", but are not in force on this node"
                                : verdict + ": " + connection);
        Decision egress = side(found.egress(), source, page);
        Decision ingress = side(found.ingress(), destination, page);
        Optional<String> dnsBlocked = source.pod()
                .filter(pod -> status.obstacle().isEmpty() || isElsewhere(source))
                .flatMap(pod -> DnsAccess.blocked(pod, flow.source(), evaluator));
        dnsBlocked.ifPresent(why -> notes.add(why + "."));
        note(found);
        notes.forEach(page::line);
        End from = end(source, flow.source());
        End to = end(destination, flow.destination());
        return new PolicyReport(
                page.toString(),
                new Explanation(
                        verdict, from, to, port.toString(), egress, ingress, notes, Optional.empty(), dnsBlocked));
    }

    /** The evaluator takes a pod's connection to itself for one through a Service, because no other kind passes the node. */
    private ConnectionVerdict exemptSamePod(ConnectionVerdict found) {
        if (!flow.source().equals(flow.destination())) {
            return found;
        }
        UnaryOperator<Side> exempt = side -> {
            if (side.reason() != Reason.DENIED) {
                return side;
            }
            notes.add("Through a Service, its " + side.type() + " is "
                    + side.deciding().orElseThrow().outcome() + ".");
            return new Side(side.type(), Reason.SAME_POD, side.pod(), List.of(), Optional.empty(), List.of());
        };
        return new ConnectionVerdict(exempt.apply(found.egress()), exempt.apply(found.ingress()));
    }

    /** The agent does not watch Services, so it does not know the pod that the policies will see. */
    private PolicyReport ofService(String translation) {
        String reason = destination.name() + translation;
        String advice =
                "Give that pod and its target port, or run 'kubectl fastdp policy explain SOURCE svc/NAME PORT'.";
        Decision open = new Decision(Verdict.UNKNOWN, reason, List.of(), Optional.empty(), List.of(), List.of());
        return new PolicyReport(
                new TextPage()
                        .line(Verdict.UNKNOWN + ": " + reason)
                        .line(advice)
                        .toString(),
                new Explanation(
                        Verdict.UNKNOWN,
                        end(source, flow.source()),
                        end(destination, flow.destination()),
                        port.toString(),
                        open,
                        open,
                        List.of(advice),
                        Optional.of(true),
                        Optional.empty()));
    }

    private Verdict verdict(ConnectionVerdict found) {
        if (found.allowed()) {
            return Verdict.ALLOWED;
        }
        boolean isBlockedElsewhere = (!found.egress().reason().allowed() && isElsewhere(source))
                || (!found.ingress().reason().allowed() && isElsewhere(destination));
        return status.obstacle().isEmpty() || isBlockedElsewhere ? Verdict.BLOCKED : Verdict.UNKNOWN;
    }

    private boolean isElsewhere(ConnectionEndpoint end) {
        return end.pod().filter(pod -> !pod.node().equals(evaluator.node())).isPresent();
    }

    private End end(ConnectionEndpoint end, InetAddress address) {
        return new End(
                address, end.pod().map(Pod::name), end.pod().map(Pod::node).or(() -> evaluator.nodeAt(address)));
    }

    /** Explains one end of the connection: appends text to the page, and returns the JSON fields. */
    private Decision side(Side side, ConnectionEndpoint end, TextPage page) {
        String reason = reason(side, end);
        side.matches().stream()
                .filter(each -> each.action() == ClusterRule.Action.PASS)
                .forEach(each -> page.line(1, side.type() + ": " + each.outcome()));
        page.line(1, side.type() + ": " + reason);
        List<String> misses = new ArrayList<>();
        if (side.reason() == Reason.NO_RULE) {
            end.pod()
                    .map(pod -> evaluator.isolating(pod, side.type()))
                    .orElse(List.of())
                    .forEach(policy -> misses.addAll(RuleMismatches.lines(evaluator, policy, side.type(), flow)));
        }
        misses.forEach(line -> page.line(2, line));
        Verdict verdict = side.reason().allowed() ? Verdict.ALLOWED : Verdict.BLOCKED;
        return new Decision(
                verdict,
                reason,
                side.isolating(),
                side.rule().map(Object::toString).or(() -> side.deciding().map(Object::toString)),
                misses,
                side.matches().stream().map(ClusterRuleReport::of).toList());
    }

    private String reason(Side side, ConnectionEndpoint end) {
        return switch (side.reason()) {
            case RULE -> "allowed by " + side.rule().orElseThrow();
            case NO_RULE -> "blocked, no rule matches. " + end.name() + " is isolated by";
            case ACCEPTED -> "allowed, " + side.deciding().orElseThrow().outcome();
            case DENIED -> "blocked, " + side.deciding().orElseThrow().outcome();
            case NOT_ISOLATED -> "allowed, no policy isolates " + end.name();
            case SAME_POD -> "allowed, a pod always reaches itself";
            case OWN_NODE -> "allowed, a pod and its own node always reach each other";
            case UNKNOWN_POD -> "blocked until the API server reports the pod of " + end.name();
            case NO_POD -> isGroup(end) ? ofGroup(side, end) : "not filtered, " + whyNoPod(end);
            case MULTICAST_EXEMPT -> "allowed, --allow-mcast exempts multicast and broadcast";
            case ANNOTATED ->
                "allowed, an annotation of its namespace allows multicast and broadcast for " + end.name();
            case NOT_ANNOTATED, MULTICAST_DENIED, MULTICAST_FORBIDDEN -> "blocked, " + side.refusal();
        };
    }

    private boolean isGroup(ConnectionEndpoint end) {
        return end.pod().isEmpty() && evaluator.isGroup(end.addresses().get(0));
    }

    private static String ofGroup(Side side, ConnectionEndpoint group) {
        return side.type() == PolicyType.INGRESS
                ? "depends on each receiver; to check one, give " + group.name()
                        + " as the source and that pod as the destination"
                : "depends on each sender; to check one, give that pod as the source and " + group.name()
                        + " as the destination";
    }

    private String whyNoPod(ConnectionEndpoint end) {
        Optional<String> node = evaluator.nodeAt(end.addresses().get(0));
        return end.pod().isPresent()
                ? end.name() + " shares the network of its node"
                : end.name() + (node.isPresent() ? " is node " + node.get() : " is not a pod");
    }

    private void note(ConnectionVerdict found) {
        if (!status.isInForce()) {
            notes.add("Network policies on this node: " + status.described());
        }
        notes.addAll(status.doubts());
        noteNode(found.egress(), source);
        noteNode(found.ingress(), destination);
        noteNames(found.egress());
        if (isOutside(destination) && domainName().isEmpty()) {
            notes.add("Policies see the pod behind a Service: if " + destination.name()
                    + " is a Service address, give that pod and its target port instead.");
        }
        if (found.ingress().deciding().isEmpty() && isIsolated(found.ingress()) && isOutside(source)) {
            notes.add("If " + source.name()
                    + " comes in through another node, by a NodePort or a load balancer, policies may see that node's"
                    + " address instead.");
        }
    }

    private Optional<String> domainName() {
        return source.pod().flatMap(pod -> evaluator.domainNameOf(pod.name(), flow.destination()));
    }

    private void noteNames(Side egress) {
        if (domainName().isPresent()) {
            notes.add(source.name() + " was given this address for "
                    + domainName().get() + ".");
        } else if (!egress.reason().allowed()
                && isOutside(destination)
                && egress.pod().filter(evaluator::hasNameRules).isPresent()) {
            notes.add("Rules with domainNames allow an address once the cluster's DNS server has given it to a pod"
                    + (isElsewhere(source) ? ". Only the node of " + source.name() + " knows those addresses." : "."));
            notes.add(ConnectionEndpoint.UNREAD_ANSWERS);
        }
    }

    /** Policies mean the same on all nodes, but this node does not know whether other nodes enforce them. */
    private void noteNode(Side side, ConnectionEndpoint end) {
        Optional<String> other =
                end.pod().map(Pod::node).filter(node -> !node.isEmpty() && !node.equals(evaluator.node()));
        if (isIsolated(side) && other.isPresent()) {
            notes.add("Node " + other.get() + " enforces the " + side.type() + " policies of " + end.name()
                    + "; run 'fastdp policy' there to see if they are in force.");
        }
    }

    private static boolean isIsolated(Side side) {
        return side.reason() == Reason.RULE
                || side.reason() == Reason.NO_RULE
                || side.reason() == Reason.NOT_ANNOTATED
                || side.deciding().isPresent();
    }

    private boolean isOutside(ConnectionEndpoint end) {
        return end.pod().isEmpty()
                && !isGroup(end)
                && evaluator.nodeAt(end.addresses().get(0)).isEmpty();
    }
}
