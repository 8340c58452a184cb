package io.fastdp.tests.lab.weave;

import io.fastdp.tests.lab.Node;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Simulates Weave Net's IPsec setup: a key for each direction, a policy for marked
 * frames, and rules that set the mark and block cleartext in both directions. It shares no code with the agent, so the
 * two cannot have the same bug. Not thread-safe.
 */
final class WeaveIpsec {
    private static final int NONCE_BYTES = 32;
    private static final int MESSAGE_BYTES = 64;
    private static final int KEY_BYTES = 36;

    /** Its tables, for (1) its own address, (2) the other's, (3) the SPI of what it receives. */
    private static final String RULES = """
            *mangle
            :WEAVE-IPSEC-IN - [0:0]
            :WEAVE-IPSEC-IN-MARK - [0:0]
            :WEAVE-IPSEC-OUT - [0:0]
            :WEAVE-IPSEC-OUT-MARK - [0:0]
            -A INPUT -j WEAVE-IPSEC-IN
            -A OUTPUT -j WEAVE-IPSEC-OUT
            -A WEAVE-IPSEC-IN -s %2$s -d %1$s -p esp -m esp --espspi %3$s -j WEAVE-IPSEC-IN-MARK
            -A WEAVE-IPSEC-IN-MARK -j MARK --set-xmark 0x20000/0x20000
            -A WEAVE-IPSEC-OUT -s %1$s -d %2$s -p udp --dport 6784 -j WEAVE-IPSEC-OUT-MARK
            -A WEAVE-IPSEC-OUT-MARK -j MARK --set-xmark 0x20000/0x20000
            COMMIT
            *filter
            :WEAVE-IPSEC-IN - [0:0]
            -A INPUT -j WEAVE-IPSEC-IN
            -A WEAVE-IPSEC-IN -s %2$s -d %1$s -p udp --dport 6784 -m mark ! --mark 0x20000/0x20000 -j DROP
            -A OUTPUT ! -p esp -m policy --dir out --pol none -m mark --mark 0x20000/0x20000 -j DROP
            COMMIT
            """;

    private final Node node;
    private final String here;
    private final String there;
    private final byte[] session;

    /**
     * Of one connection.
     *
     * @param there the other end's address on the underlay
     * @param session the key that both ends have from the handshake
     */
    WeaveIpsec(Node node, String there, byte[] session) {
        this.node = node;
        this.here = node.address();
        this.there = there;
        this.session = session;
    }

    /** Prepares to receive; what the other end has to be told. */
    byte[] receive(long self) {
        byte[] nonce = new byte[NONCE_BYTES];
        new SecureRandom().nextBytes(nonce);
        String from = "src " + there + " dst " + here + " proto esp";
        String allocated = sh("ip xfrm state allocspi " + from + " mode transport min 0x100 max 0xffffffff");
        Matcher spi = Pattern.compile("spi (0x[0-9a-f]+)").matcher(allocated);
        if (!spi.find()) {
            throw new AssertionError("no SPI in: " + allocated);
        }
        sh("ip xfrm state update " + association(from, spi.group(1), derive(nonce, self)));
        sh("iptables-legacy-restore <<'END'\n" + RULES.formatted(here, there, spi.group(1)) + "END");
        int number = Integer.parseUnsignedInt(spi.group(1).substring(2), 16);
        return ByteBuffer.allocate(MESSAGE_BYTES).put(nonce).putInt(number).array();
    }

    /** Prepares to send, as the other end told. */
    void send(byte[] told, long remote) {
        if (told.length != MESSAGE_BYTES) {
            throw new AssertionError("Weave Net refuses a key message of " + told.length + " octets");
        }
        String spi = "0x%08x".formatted(ByteBuffer.wrap(told).getInt(NONCE_BYTES));
        String to = "src " + here + " dst " + there + " proto esp";
        sh("ip xfrm state add " + association(to, spi, derive(Arrays.copyOf(told, NONCE_BYTES), remote)));
        String selected = "src " + here + " dst " + there + " proto udp";
        sh("ip xfrm policy update " + selected + " dir out mark 0x20000 mask 0x20000 tmpl " + to + " spi " + spi
                + " mode transport");
    }

    /** Removes the keys and the policy. The rules stay, so that frames of the remaining flows do not leave in cleartext. */
    void remove() {
        sh("ip xfrm state flush; ip xfrm policy flush");
    }

    private static String association(String hosts, String spi, byte[] key) {
        return hosts + " spi " + spi + " mode transport replay-window 256 flag esn aead 'rfc4106(gcm(aes))' 0x"
                + HexFormat.of().formatHex(key) + " 128";
    }

    /** RFC 5869 with SHA-256: two blocks are enough for key and salt of what {@code receiver} receives. */
    private byte[] derive(byte[] nonce, long receiver) {
        byte[] secret = hmac(nonce, session);
        byte[] info = ByteBuffer.allocate(Long.BYTES).putLong(receiver).array();
        byte[] first = hmac(secret, info, new byte[] {1});
        byte[] second = hmac(secret, first, info, new byte[] {2});
        return ByteBuffer.allocate(KEY_BYTES)
                .put(first)
                .put(second, 0, KEY_BYTES - first.length)
                .array();
    }

    private static byte[] hmac(byte[] key, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java has it", e);
        }
    }

    private String sh(String line) {
        return node.run("sh", "-c", line).orFail().output();
    }
}
