package io.fastdp.diagnostics.report;

import io.fastdp.mesh.peer.ConnectionFailure;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Translates the messages of Weave Net's router into the codes that fastdp's agents report. The strings in this class
 * are what the router prints, so never reword them. Pure.
 */
public final class WeaveNetText {
    private static final String PEER_NAME = "((?:[0-9a-f]{2}:){5}[0-9a-f]{2})";
    private static final Pattern PEER = Pattern.compile(PEER_NAME + "\\((.*)\\)$");
    private static final Pattern IPAM_STATUS = Pattern.compile("Service: ipam\\s+Status: (.*)");

    /** The first pattern that is found decides. */
    private static final List<Rule> FAILURES = List.of(
            rule("^cannot connect to ourself", ConnectionFailure.SELF),
            rule("^Multiple connections to", ConnectionFailure.DUPLICATE),
            rule("password", ConnectionFailure.PASSWORD),
            rule("peer names collision", ConnectionFailure.NAME_COLLISION),
            rule("seeded by different peers", ConnectionFailure.IPAM_SEEDS),
            rule("Incompatible IP allocation ranges", ConnectionFailure.IPAM_RANGE),
            rule("^Connection limit reached", ConnectionFailure.CONNECTION_LIMIT),
            rule("^dial tcp.*(timed out|i/o timeout|no route to host)", ConnectionFailure.DIAL_TIMEOUT),
            rule("timed out|i/o timeout|no route to host", ConnectionFailure.TIMEOUT),
            rule("connection refused", ConnectionFailure.DIAL_REFUSED),
            rule("^dial tcp", ConnectionFailure.DIAL_ERROR));

    private WeaveNetText() {}

    private record Rule(Pattern pattern, ConnectionFailure code) {}

    private static Rule rule(String pattern, ConnectionFailure code) {
        return new Rule(Pattern.compile(pattern), code);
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
        return FAILURES.stream()
                .filter(rule -> rule.pattern().matcher(info).find())
                .map(Rule::code)
                .findFirst()
                .orElse(ConnectionFailure.OTHER);
    }

    /** The peer in the info text of a live connection. */
    static Optional<ConnectionReport.Peer> peer(String info) {
        return PEER.matcher(info)
                .results()
                .map(found -> new ConnectionReport.Peer(found.group(1), found.group(2)))
                .findFirst();
    }

    /** Whether a log line is the one with which a router without a password starts. Agents log the same line. */
    public static boolean isStartWithoutPassword(String line) {
        return line.equals("Communication between peers is unencrypted.");
    }
}
