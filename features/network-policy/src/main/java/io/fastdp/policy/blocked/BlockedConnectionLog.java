package io.fastdp.policy.blocked;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Deduplicates, logs and counts the connections that network policies block. The first attempt between two endpoints is
 * logged at once, and further attempts in a summary once a minute. Confined to one thread.
 */
final class BlockedConnectionLog {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
    /** The maximum number of endpoint pairs logged per minute; others are only counted. */
    static final int MAX_PAIRS = 100;
    /** The maximum number of ports with their own counter; others share port 0. */
    static final int MAX_PORTS = 200;
    /** The maximum number of Deny rules with their own counter. */
    static final int MAX_RULES = 200;

    private final Consumer<String> log;
    private final Map<Pair, Attempts> pairs = new LinkedHashMap<>();
    private final Map<BlockedPort, Long> total = new HashMap<>();
    private final Map<DenyRule, Long> denied = new HashMap<>();
    private long minuteStart;
    private long others;

    private record Pair(
            Optional<PolicyType> refusedBy, InetAddress source, InetAddress destination, int protocol, int port) {}

    /** The attempts of one pair. */
    private static final class Attempts {
        private final String line;
        /** Source ports of TCP attempts in this minute, and in the previous one. */
        private Set<Integer> ports = new HashSet<>();

        private Set<Integer> portsBefore = Set.of();
        private boolean isActive;
        private long more;

        private Attempts(String line) {
            this.line = line;
        }

        /** Whether the packet is a retransmitted TCP SYN rather than a new attempt. */
        private boolean isRetransmission(DroppedPacket packet) {
            return packet.protocol() == IpProtocols.TCP
                    && (!ports.add(packet.sourcePort()) || portsBefore.contains(packet.sourcePort()));
        }

        private void beginMinute() {
            more = 0;
            isActive = false;
            portsBefore = ports;
            ports = new HashSet<>();
        }
    }

    /** @param log receives lines for the operator */
    BlockedConnectionLog(Consumer<String> log) {
        this.log = log;
    }

    /**
     * Records a dropped packet.
     *
     * @param now in ns
     */
    void add(DroppedPacket packet, long now, DropExplainer explainer) {
        if (pairs.isEmpty() && others == 0) {
            minuteStart = now;
        }
        Pair pair =
                new Pair(packet.refusedBy(), packet.source(), packet.destination(), packet.protocol(), packet.port());
        Attempts known = pairs.get(pair);
        if (known != null) {
            known.isActive = true;
            if (known.isRetransmission(packet)) {
                return;
            }
        }
        DropExplainer.Explanation why = explainer.explain(packet);
        if (known != null) {
            known.more++;
        } else if (pairs.size() == MAX_PAIRS) {
            others++;
        } else {
            Attempts first = new Attempts(linePrefix(packet) + why.text().get());
            first.isActive = true;
            first.ports.add(packet.sourcePort());
            pairs.put(pair, first);
            log.accept(first.line);
        }
        count(packet);
        why.denial().map(DenyRule::of).ifPresent(rule -> {
            boolean isCounted = denied.containsKey(rule) || denied.size() < MAX_RULES;
            denied.merge(isCounted ? rule : DenyRule.OTHERS, 1L, Long::sum);
        });
    }

    private void count(DroppedPacket packet) {
        BlockedPort port = new BlockedPort(packet.protocolName(), packet.port());
        boolean isCounted = total.containsKey(port) || total.size() < MAX_PORTS;
        total.merge(isCounted ? port : new BlockedPort(port.protocol(), 0), 1L, Long::sum);
    }

    /** The start of the log line, in the words of Weave Net's policy controller, which operators search for. */
    private static String linePrefix(DroppedPacket packet) {
        return packet.protocolName() + " connection from " + end(packet.source(), packet.sourcePort()) + " to "
                + end(packet.destination(), packet.port()) + " blocked by Weave NPC: ";
    }

    private static String end(InetAddress address, int port) {
        return port == 0 ? InetAddresses.toAddrString(address) : InetAddresses.toUriString(address) + ":" + port;
    }

    /** Writes summaries when they are due; to be called regularly. */
    void logSummaries(long now) {
        if ((pairs.isEmpty() && others == 0) || now - minuteStart < MINUTE) {
            return;
        }
        minuteStart = now;
        for (Attempts each : pairs.values()) {
            if (each.more > 0) {
                log.accept(each.line + ", and " + each.more + " more in the last minute");
            }
        }
        pairs.values().removeIf(each -> !each.isActive);
        pairs.values().forEach(Attempts::beginMinute);
        if (others > 0) {
            log.accept(others + " connections between other endpoints blocked by Weave NPC in the last minute");
            others = 0;
        }
    }

    /** The number of attempts by protocol and port. */
    Map<BlockedPort, Long> total() {
        return total;
    }

    /** The number of attempts that cluster policies denied, by rule. */
    Map<DenyRule, Long> denied() {
        return denied;
    }
}
