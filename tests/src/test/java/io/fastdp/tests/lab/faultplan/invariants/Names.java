package io.fastdp.tests.lab.faultplan.invariants;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;

/** The DNS server of each host resolves the name of a slot to the container in it, and to nothing else. */
record Names(FaultCluster cluster) implements Invariant {
    /** A query for the A records of a name with one letter (RFC 1035, section 4.1). */
    private static final String QUERY = "\0\1\1\0\0\1\0\0\0\0\0\0\1%s\5weave\5local\0\0\1\0\1";

    /** The length and the data of an A record in the cluster's range. */
    private static final Pattern ANSWER = Pattern.compile("(?s)\\x00\\x04\\x0a\\x20\\x00(.)");

    private static final int MAX_RESPONSE = 512;

    @Override
    public void check(Violations found) throws IOException {
        for (Host host : cluster.hosts()) {
            for (String slot : FaultCluster.SLOTS) {
                List<String> expected = cluster.containers().in(slot).map(Container::address).stream()
                        .toList();
                List<String> actual = resolve(host, slot);
                found.expect(
                        actual.equals(expected),
                        Kind.NAME,
                        host + " resolves " + slot + " to " + actual + " instead of " + expected);
            }
        }
    }

    private static List<String> resolve(Host host, String slot) throws IOException {
        try (DatagramSocket socket = host.node().inside(DatagramSocket::new)) {
            byte[] query = QUERY.formatted(slot).getBytes(ISO_8859_1);
            socket.send(new DatagramPacket(query, query.length, InetAddress.getLoopbackAddress(), 53));
            DatagramPacket response = new DatagramPacket(new byte[MAX_RESPONSE], MAX_RESPONSE);
            socket.setSoTimeout(Reachability.TIMEOUT_MILLIS);
            socket.receive(response);
            return ANSWER.matcher(new String(response.getData(), 0, response.getLength(), ISO_8859_1))
                    .results()
                    .map(match -> "10.32.0." + (int) match.group(1).charAt(0))
                    .toList();
        }
    }
}
