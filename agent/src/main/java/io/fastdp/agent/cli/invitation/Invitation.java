package io.fastdp.agent.cli.invitation;

import com.google.common.base.Preconditions;
import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import com.google.common.primitives.Bytes;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.controller.config.Secret;
import io.fastdp.mesh.Mesh;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * All that a host needs to join a network. Its text is a secret, so no message quotes it. Immutable.
 *
 * @param addresses of members, each as {@code host:port}, the preferred one first
 * @param passwords the oldest first; there are two while the password is being changed
 */
public record Invitation(List<String> addresses, List<Secret> passwords, NetworkFlags flags) {
    public static final int MAX_ADDRESSES = 16;
    static final String GET_ANOTHER = "run 'fastdp invite' on a member again";

    private static final String PREFIX = "fastdp_invitation_";
    private static final String VERSION = "1";
    private static final Pattern TEXT = Pattern.compile(PREFIX + "(\\d++)_([a-z2-7]++)_end");
    private static final BaseEncoding BASE32 = BaseEncoding.base32().lowerCase().omitPadding();
    private static final int MAX_INPUT = 1 << 20;

    private record Content(List<String> addresses, List<String> passwords, Map<String, String> flags)
            implements JsonRecord {}

    /** Throws an {@link IllegalArgumentException} if a value could not be installed. */
    public Invitation {
        Preconditions.checkArgument(
                !addresses.isEmpty() && addresses.size() <= MAX_ADDRESSES, "it needs 1 to %s addresses", MAX_ADDRESSES);
        Preconditions.checkArgument(
                addresses.stream()
                        .allMatch(each -> each.matches("(\\w[\\w.-]*|\\[[\\p{XDigit}:.]+]):\\d+")
                                && Mesh.faultOf(each).isEmpty()),
                "an address is neither a host name nor an IP address");
        Preconditions.checkArgument(passwords.size() == 1 || passwords.size() == 2, "it needs one or two passwords");
        Preconditions.checkArgument(
                passwords.stream().allMatch(each -> each.reveal().matches("[^\r\n]+")),
                "a password is not a single line");
    }

    /** Returns one word of letters, digits and underscores. */
    public Secret text() {
        byte[] json = JsonWriter.compact(
                        new Content(addresses, Lists.transform(passwords, Secret::reveal), flags.byName()))
                .getBytes(StandardCharsets.UTF_8);
        return Secret.of(PREFIX + VERSION + "_" + BASE32.encode(withChecksum(json)) + "_end");
    }

    private static byte[] withChecksum(byte[] json) {
        return Bytes.concat(json, Hashing.crc32().hashBytes(json).asBytes());
    }

    /** Finds the invitation in a text, which may be a whole mail. The exception's message is for the operator. */
    public static Invitation read(InputStream input) throws IOException {
        byte[] bytes = input.readNBytes(MAX_INPUT + 1);
        if (bytes.length > MAX_INPUT) {
            throw new IOException("the input is larger than 1 MiB: give only the line that 'fastdp invite' prints");
        }
        // This removes line breaks, quotation marks, hyphenation, byte order marks and the zero bytes of UTF-16.
        String text = new String(bytes, StandardCharsets.ISO_8859_1)
                .replaceAll("\\W", "")
                .toLowerCase(Locale.ROOT);
        if (!text.contains(PREFIX)) {
            throw new IOException((text.isEmpty() ? "the input is empty" : "the input holds no invitation")
                    + ": give the line that 'fastdp invite' prints on a member");
        }
        List<MatchResult> found = TEXT.matcher(text).results().toList();
        if (found.stream().map(MatchResult::group).distinct().count() > 1) {
            throw new IOException("the input holds several different invitations: give only the newest");
        }
        try {
            Preconditions.checkArgument(!found.isEmpty(), "it is cut off or has foreign characters");
            if (!found.get(0).group(1).equals(VERSION)) {
                throw new IOException("the invitation has the format of a newer release: upgrade fastdp on this host");
            }
            Content content = decode(found.get(0).group(2));
            return new Invitation(
                    content.addresses(),
                    content.passwords().stream().map(Secret::of).toList(),
                    NetworkFlags.named(content.flags()));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the invitation is damaged, since " + e.getMessage() + ": copy it whole, or " + GET_ANOTHER, e);
        }
    }

    private static Content decode(String base32) {
        byte[] all = BASE32.canDecode(base32) ? BASE32.decode(base32) : new byte[0];
        byte[] json = Arrays.copyOf(all, Math.max(0, all.length - Integer.BYTES));
        Preconditions.checkArgument(Arrays.equals(withChecksum(json), all), "its checksum is wrong");
        try {
            return JsonField.parse(json).as(Content.class);
        } catch (IOException | JsonFieldException _) {
            // The parser's message could quote a password.
            throw new IllegalArgumentException("its content cannot be read");
        }
    }
}
