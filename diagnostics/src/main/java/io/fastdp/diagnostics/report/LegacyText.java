package io.fastdp.diagnostics.report;

import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.mesh.peer.ConnectionFailure;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Translates the status messages of older agents into the machine-readable codes that current agents report, such as
 * problem codes. The older agents are Weave Net's router and the fastdp releases whose status report has only text.
 * Pure.
 *
 * <p>The strings in this class are what those programs print. Never reword them, and do not add messages of later
 * versions.
 */
public final class LegacyText {
    private static final String PEER_NAME = "((?:[0-9a-f]{2}:){5}[0-9a-f]{2})";
    private static final Pattern PEER = Pattern.compile(PEER_NAME + "\\((.*)\\)$");
    private static final Pattern PROBLEM_LINE = Pattern.compile(" *(?:NotReady|Problem): (.*)");
    private static final Pattern NOT_RECEIVED = Pattern.compile(".* from " + PEER_NAME + "\\(.* does not arrive here");
    private static final Pattern IPAM_STATUS = Pattern.compile("Service: ipam\\s+Status: (.*)");
    private static final String HUNG = "the agent has been at one piece of work for ";

    // In these tables the first pattern that is found decides.
    private static final List<Rule<ProblemCode>> PROBLEMS = List.of(
            rule("^no connection to |^\\d+ more connections failed", ProblemCode.CONNECTION_FAILED),
            rule("^\\d+ of \\d+ connections by sleeve", ProblemCode.SLEEVE_FALLBACK),
            rule("^\\d+ address(es are| is) in use at another peer", ProblemCode.IPAM_CONFLICT),
            rule("^\\d+ peers? that owns? addresses cannot be reached", ProblemCode.IPAM_OWNER_UNREACHABLE),
            rule("^no other node can be reached", ProblemCode.NO_PEER_REACHABLE),
            rule("^another program changed ", ProblemCode.DEVICES_CHANGED),
            rule("^host rules: ", ProblemCode.HOST_RULES));

    private static final List<Rule<ConnectionFailure>> FAILURES = List.of(
            rule("^cannot connect to ourself", ConnectionFailure.SELF),
            rule("^Multiple connections to", ConnectionFailure.DUPLICATE),
            rule("password", ConnectionFailure.PASSWORD),
            rule("peer names collision|two machines have the peer name", ConnectionFailure.NAME_COLLISION),
            rule("seeded by different peers", ConnectionFailure.IPAM_SEEDS),
            rule("Incompatible IP allocation ranges", ConnectionFailure.IPAM_RANGE),
            rule("^Connection limit reached", ConnectionFailure.CONNECTION_LIMIT),
            rule("^dial tcp.*(timed out|i/o timeout|no route to host)", ConnectionFailure.DIAL_TIMEOUT),
            rule("timed out|i/o timeout|no route to host", ConnectionFailure.TIMEOUT),
            rule("connection refused", ConnectionFailure.DIAL_REFUSED),
            rule("^dial tcp", ConnectionFailure.DIAL_ERROR));

    private static final List<Rule<FallbackReason.Kind>> FALLBACKS = List.of(
            rule("^this node has ", FallbackReason.Kind.NO_DATAPATH),
            rule("^the peer no longer receives ", FallbackReason.Kind.NOT_RECEIVED),
            rule("^the peer ", FallbackReason.Kind.NOT_OFFERED),
            rule("^the path ", FallbackReason.Kind.TOO_SMALL),
            rule("^no heartbeat was acknowledged", FallbackReason.Kind.UNPROVED),
            rule("^no heartbeat arrived", FallbackReason.Kind.SILENCE));

    private static final List<Rule<SkipReason.Code>> SKIPPED = List.of(
            rule("--no-fastdp", SkipReason.Code.NO_FASTDP_FLAG),
            rule("no openvswitch", SkipReason.Code.OPENVSWITCH_MISSING),
            rule("has no VXLAN", SkipReason.Code.OPENVSWITCH_LACKS_VXLAN));

    private LegacyText() {}

    private record Rule<T>(Pattern pattern, T code) {}

    private static <T> Rule<T> rule(String pattern, T code) {
        return new Rule<>(Pattern.compile(pattern), code);
    }

    private static <T> Optional<T> translate(List<Rule<T>> rules, String text) {
        return rules.stream()
                .filter(rule -> rule.pattern().matcher(text).find())
                .map(Rule::code)
                .findFirst();
    }

    /** The problems on the pages {@code /status} and {@code /live}. */
    static List<Problem> problems(String status, String live) {
        Stream<Problem> listed = status.lines()
                .map(PROBLEM_LINE::matcher)
                .filter(Matcher::matches)
                .map(line -> problem(line.group(1)));
        Stream<Problem> hung = Stream.of(live.strip())
                .filter(text -> text.startsWith(HUNG))
                .map(text -> new Problem(ProblemCode.AGENT_HUNG, text));
        return Stream.concat(listed, hung).toList();
    }

    private static Problem problem(String text) {
        Matcher notReceived = NOT_RECEIVED.matcher(text);
        return notReceived.matches()
                ? new Problem(ProblemCode.VXLAN_NOT_RECEIVED, text, Optional.of(notReceived.group(1)))
                : new Problem(translate(PROBLEMS, text).orElse(ProblemCode.OTHER), text);
    }

    /** The allocator's summary on the page {@code /status}. */
    static Optional<IpamReport.Status> ipamStatus(String status) {
        return IPAM_STATUS
                .matcher(status)
                .results()
                .map(found -> found.group(1).strip())
                .map(text -> new IpamReport.Status(text.equals("ready"), text, Optional.empty()))
                .findFirst();
    }

    static ConnectionFailure failure(String info) {
        return translate(FAILURES, info).orElse(ConnectionFailure.OTHER);
    }

    /** The peer in the info text of a live connection. */
    static Optional<ConnectionReport.Peer> peer(String info) {
        return PEER.matcher(info)
                .results()
                .map(found -> new ConnectionReport.Peer(found.group(1), found.group(2)))
                .findFirst();
    }

    /** Only IPsec failures have no fixed beginning. */
    static FallbackReason.Kind fallback(String reason) {
        return translate(FALLBACKS, reason).orElse(FallbackReason.Kind.ENCRYPTION);
    }

    /** These releases say only in each connection's fallback reason that the node has no kernel data path. */
    static Optional<List<SkipReason.Code>> sleeveOnly(List<ConnectionReport> connections) {
        return connections.stream()
                .flatMap(connection -> connection.fallbackText().stream())
                .filter(text -> text.startsWith("this node has no "))
                .findFirst()
                .map(text -> translate(SKIPPED, text).stream().toList());
    }

    /** Whether a log line is the one with which an agent without a password starts. */
    public static boolean isStartWithoutPassword(String line) {
        return line.equals("Communication between peers is unencrypted.");
    }

    static boolean isBlackHole(String mtuReason) {
        return mtuReason.contains("in vain");
    }
}
