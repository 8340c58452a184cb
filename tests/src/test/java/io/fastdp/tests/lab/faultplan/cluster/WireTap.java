package io.fastdp.tests.lab.faultplan.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.traffic.PayloadWatch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Looks for the containers' payload in what hosts with a password send to the switch. Thread-safe. */
public final class WireTap {
    private static final byte[] MARK = "a container's secret".getBytes(US_ASCII);

    private final Map<Host, PayloadWatch> watches = new HashMap<>();
    private final Set<Host> unguarded = new HashSet<>();
    private final Violations seen = new Violations();

    /** Writes the mark that the tap looks for into a payload, without moving its position. */
    public static ByteBuffer mark(ByteBuffer payload, int offset) {
        return payload.put(offset, MARK);
    }

    /** Watches a host until it is switched off. */
    public synchronized void attach(Host host) {
        watches.put(host, PayloadWatch.on(host.node(), MARK));
    }

    public synchronized void detach(Host host) {
        read();
        PayloadWatch watch = watches.remove(host);
        if (watch != null) {
            watch.close();
        }
    }

    /**
     * Notes that a host may lack the agent's nftables table. Its ICMP errors may then quote frames, as the security page
     * says.
     */
    public synchronized void onUnguarded(Host host) {
        read();
        unguarded.add(host);
    }

    public synchronized void onGuarded(Host host) {
        read();
        unguarded.remove(host);
    }

    public synchronized boolean isGuarded(Host host) {
        return !unguarded.contains(host);
    }

    /** Empties the captures' buffers. */
    synchronized void read() {
        watches.forEach((host, watch) -> watch.take().stream()
                .filter(packet -> !packet.isIcmp() || !unguarded.contains(host))
                .forEach(packet -> seen.add(Kind.CLEARTEXT, host + " has sent " + packet)));
    }

    /** Reports each kind of readable packet once. */
    public synchronized void check(Violations found) {
        read();
        found.addAll(seen);
        seen.clear();
    }

    synchronized void close() {
        watches.values().forEach(PayloadWatch::close);
        watches.clear();
    }
}
