package io.fastdp.tests.e2e.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.xfrm.AeadKey;
import io.fastdp.netlink.xfrm.Association;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.InstalledAssociation;
import io.fastdp.netlink.xfrm.Limits;
import io.fastdp.netlink.xfrm.Policy;
import io.fastdp.netlink.xfrm.Spi;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the netlink module's XFRM security associations and policies between two nodes on a real kernel. */
class XfrmStateIT {
    private static final int PORT = 6784;
    private static final int REQ_ID = 0x66640001;
    private static final Duration SILENCE = Duration.ofMillis(700);

    @Test
    void whatAPolicyNamesTravelsInEspOrNotAtAll() throws IOException {
        try (Lab lab = Lab.open();
                Host one = new Host(lab.node(1));
                Host two = new Host(lab.node(2))) {
            Spi spi = new Spi(0x1234);
            Association association = new Association(one.address, two.address, spi, REQ_ID, Limits.NONE);

            assertThat(two.hears(one, "plain")).isTrue();

            two.ipsec.put(Policy.between(Direction.IN, one.address, two.address, PORT, REQ_ID));
            assertThat(two.hears(one, "plaintext that must be encrypted", SILENCE))
                    .isFalse();
            assertThat(two.dropped("XfrmInNoPols", "XfrmInTmplMismatch")).isPositive();

            one.ipsec.put(Policy.between(Direction.OUT, one.address, two.address, PORT, REQ_ID));
            assertThat(two.hears(one, "nothing to encrypt it with", SILENCE)).isFalse();

            assertThat(two.ipsec.add(association, key(1))).isTrue();
            assertThat(one.ipsec.add(association, key(1))).isTrue();
            assertThat(one.ipsec.add(association, key(1))).as("the same again").isFalse();
            assertThat(two.hears(one, "in ESP")).isTrue();
            assertThat(carried(two, spi)).isPositive();
            assertThat(carried(one, spi)).isEqualTo(carried(two, spi));

            one.ipsec.put(Policy.between(Direction.OUT, one.address, two.address, PORT, REQ_ID));
            assertThat(one.ipsec.allPolicies()).hasSize(1);
        }
    }

    @Test
    void aNewKeyTakesOverWithoutLoss() throws IOException {
        try (Lab lab = Lab.open();
                Host one = new Host(lab.node(1));
                Host two = new Host(lab.node(2))) {
            Association before = new Association(one.address, two.address, new Spi(0x1000), REQ_ID, Limits.NONE);
            Association after = new Association(one.address, two.address, new Spi(0x2000), REQ_ID, Limits.NONE);
            one.ipsec.put(Policy.between(Direction.OUT, one.address, two.address, PORT, REQ_ID));
            two.ipsec.put(Policy.between(Direction.IN, one.address, two.address, PORT, REQ_ID));
            two.ipsec.add(before, key(1));
            one.ipsec.add(before, key(1));
            assertThat(two.hears(one, "old key")).isTrue();

            two.ipsec.add(after, key(2));
            one.ipsec.add(after, key(2));
            assertThat(two.hears(one, "either key")).isTrue();
            assertThat(one.ipsec.delete(before)).isTrue();
            assertThat(two.hears(one, "new key")).isTrue();
            assertThat(carried(two, after.spi())).isPositive();

            assertThat(two.ipsec.delete(before)).isTrue();
            assertThat(two.ipsec.delete(before)).as("once more").isFalse();
            Policy out = one.ipsec.allPolicies().get(0);
            assertThat(one.ipsec.delete(out)).isTrue();
            assertThat(one.ipsec.delete(out)).as("once more").isFalse();
            assertThat(one.ipsec.allAssociations()).hasSize(1);
        }
    }

    /** Of two connections that cross, either may be the one that stays. */
    @Test
    void theOlderKeyServesAgainWhenTheNewerOneGoes() throws IOException {
        try (Lab lab = Lab.open();
                Host one = new Host(lab.node(1));
                Host two = new Host(lab.node(2))) {
            one.ipsec.put(Policy.between(Direction.OUT, one.address, two.address, PORT, REQ_ID));
            two.ipsec.put(Policy.between(Direction.IN, one.address, two.address, PORT, REQ_ID));
            List<Association> keys = List.of(
                    new Association(one.address, two.address, new Spi(0x1000), REQ_ID, Limits.NONE),
                    new Association(one.address, two.address, new Spi(0x2000), REQ_ID, Limits.NONE));
            for (Association key : keys) {
                two.ipsec.add(key, key(1));
                one.ipsec.add(key, key(1));
                Await.pause(Duration.ofMillis(1100)); // their age counts in seconds
            }
            assertThat(two.hears(one, "newer key")).isTrue();
            assertThat(carried(two, keys.get(1).spi())).isEqualTo(1);

            assertThat(one.ipsec.delete(keys.get(1))).isTrue();

            for (int i = 1; i <= 20; i++) {
                assertThat(two.hears(one, "older key")).isTrue();
                assertThat(carried(two, keys.get(0).spi())).isEqualTo(i);
            }
        }
    }

    private static long carried(Host host, Spi spi) throws IOException {
        return host.ipsec.allAssociations().stream()
                .filter(installed -> installed.association().spi().equals(spi))
                .mapToLong(InstalledAssociation::packets)
                .sum();
    }

    private static AeadKey key(int fill) {
        byte[] octets = new byte[AeadKey.BYTES];
        Arrays.fill(octets, (byte) fill);
        return AeadKey.of(octets);
    }

    /** A node with a UDP socket on the port that is protected. */
    private static final class Host implements AutoCloseable {
        final NetworkNamespace namespace;
        final Inet4Address address;
        final XfrmNetlink ipsec;
        final DatagramSocket socket;

        Host(Node node) throws IOException {
            address = (Inet4Address) InetAddress.getByName(node.address());
            namespace = NetworkNamespace.ofPath(node.namespace());
            ipsec = XfrmNetlink.open(namespace.kernel());
            socket = call(() -> new DatagramSocket(new InetSocketAddress(address, PORT)));
        }

        private <T> T call(java.util.concurrent.Callable<T> work) throws IOException {
            try {
                return namespace.call(work);
            } catch (IOException e) {
                throw e;
            } catch (Exception e) {
                throw new IOException(e);
            }
        }

        /** Whether one datagram of the other host arrives here. On a new link, it may wait a second for ARP to retry. */
        boolean hears(Host other, String text) throws IOException {
            return hears(other, text, Lab.COMMAND_LIMIT);
        }

        boolean hears(Host other, String text, Duration timeout) throws IOException {
            socket.setSoTimeout((int) timeout.toMillis());
            byte[] sent = text.getBytes(StandardCharsets.UTF_8);
            try {
                other.socket.send(new DatagramPacket(sent, sent.length, address, PORT));
            } catch (IOException refusedByPolicy) {
                return false;
            }
            DatagramPacket received = new DatagramPacket(new byte[100], 100);
            try {
                socket.receive(received);
            } catch (SocketTimeoutException e) {
                return false;
            }
            assertThat(new String(received.getData(), 0, received.getLength(), StandardCharsets.UTF_8))
                    .isEqualTo(text);
            return true;
        }

        /** The sum of some counters of the kernel's IPsec statistics. */
        long dropped(String... counters) throws IOException {
            return call(() -> Files.readAllLines(Path.of("/proc/thread-self/net/xfrm_stat")).stream()
                    .map(line -> line.strip().split("\\s+"))
                    .filter(words -> List.of(counters).contains(words[0]))
                    .mapToLong(words -> Long.parseLong(words[1]))
                    .sum());
        }

        @Override
        public void close() {
            socket.close();
            ipsec.close();
            namespace.close();
        }
    }
}
