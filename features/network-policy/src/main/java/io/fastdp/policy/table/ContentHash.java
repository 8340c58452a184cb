package io.fastdp.policy.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.Collection;
import java.util.HexFormat;

/**
 * Computes the hashes by which nftables sets and chains are named after their content, so that a restarted agent
 * recognises those that are already in the kernel. The input is a list of strings, each hashed together with its
 * length. The hash is long enough to resist deliberate collisions. Stateless.
 */
public final class ContentHash {
    private static final int OCTETS = 16;

    private ContentHash() {}

    /** The hash of these texts, in order. */
    public static String of(Collection<String> texts) {
        Hasher hasher = Hashing.sha256().newHasher();
        for (String text : texts) {
            byte[] octets = text.getBytes(UTF_8);
            hasher.putString(octets.length + ":", UTF_8).putBytes(octets);
        }
        return HexFormat.of().formatHex(hasher.hash().asBytes(), 0, OCTETS);
    }
}
