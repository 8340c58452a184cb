package io.fastdp.diagnostics.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Replaces addresses and host names in a support bundle with pseudonyms that are consistent within the bundle and
 * differ between bundles. The IPv4 mapping is prefix-preserving, so routes and subnets remain readable. Not
 * thread-safe.
 */
final class Anonymizer {
    private static final Pattern MAC =
            Pattern.compile("(?<![0-9a-fA-F])(?:[0-9a-fA-F]{2}:){5}[0-9a-fA-F]{2}(?![0-9a-fA-F])");
    /** An IPv4 address with an optional prefix length. */
    private static final Pattern IPV4 =
            Pattern.compile("(?<![\\w.])(\\d{1,3}(?:\\.\\d{1,3}){3})(?:/(\\d{1,2}))?(?!\\w|\\.\\d)");
    /** An IPv6 address, which may directly follow a word and a colon. An embedded IPv4 address is left to {@link #IPV4}. */
    private static final Pattern IPV6 =
            Pattern.compile("(?=[0-9a-fA-F]{0,4}:[0-9a-fA-F:])(?:(?<![\\w:.])|(?<=\\b[A-Za-z]{1,20}:))"
                    + "[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){2,7}(?!\\w|(?:\\.\\d{1,3}){3})");

    /** A peer's nickname after its MAC address, or the value of a field that names a host, pod or namespace. */
    private static final Pattern NAME = Pattern.compile("(?:[0-9a-f]{2}:){5}[0-9a-f]{2}\\((?<nick>[^()\\s]+)\\)"
            + "|(?i:\"?\\b(?:nick_?name|host_?name|node_?name|pod_?name|namespace|pod|node)\\b\"?\\s?[=: ]\\s?\"?)"
            + "(?<named>[\\w][\\w.-]*(?:/[\\w][\\w.-]*)?)");

    /** The registry and the folders of a container image, which often name the company. */
    private static final Pattern IMAGE_LOCATION = Pattern.compile("\"image(?:ID)?\": \"([^\"\\s]+)/");

    /** English words and names that occur in every cluster, which identify nobody. */
    private static final Set<String> COMMON = Set.of("""
            default kube-system weave fastdp datapath localhost host node pod name ip address addresses network
            true false null none
            is of the and was has in on to for that this with are from no a an its at by it not or""".split("\\s", -1));

    /** The first octets of unicast addresses, except 10 and 127. */
    private static final List<Integer> PUBLIC_FIRST = IntStream.range(1, 224)
            .filter(octet -> octet != 10 && octet != 127)
            .boxed()
            .toList();

    /** The maximum length of a host name. */
    private static final int MAX_NAME_LENGTH = 253;

    /** Addresses and prefixes that every host has. */
    private static final Set<String> WELL_KNOWN_IPV6 =
            Set.of("::", "::1", "::ffff", "fe80::", "ff00::", "ff02::1", "ff02::2");

    private final HashFunction hash;
    private final List<Integer> publicFirst;
    private final Map<String, String> names = new LinkedHashMap<>();

    /** Creates an anonymizer for these names and those that {@link #learn} finds. */
    Anonymizer(List<String> known) {
        SecureRandom random = new SecureRandom();
        this.hash = Hashing.sipHash24(random.nextLong(), random.nextLong());
        this.publicFirst = new ArrayList<>(PUBLIC_FIRST);
        Collections.shuffle(publicFirst, random);
        known.forEach(this::addName);
    }

    /** Collects the names that occur in a text. */
    void learn(String text) {
        IMAGE_LOCATION
                .matcher(text)
                .results()
                .flatMap(image -> WORD.matcher(image.group(1)).results())
                .forEach(word -> addName(word.group()));
        Matcher found = NAME.matcher(text);
        while (found.find()) {
            String name = found.group("nick") == null ? found.group("named") : found.group("nick");
            for (String word : name.split("/", -1)) {
                addName(word.replaceFirst("[.-]+$", ""));
            }
        }
    }

    private void addName(String name) {
        boolean isIdentifying = name.length() > 1
                && !COMMON.contains(name.toLowerCase(Locale.ROOT))
                && !name.chars().allMatch(c -> Character.isDigit(c) || c == '.');
        if (isIdentifying && !names.containsKey(name)) {
            names.put(name, "name-" + (names.size() + 1));
        }
    }

    /** Returns the text with all addresses and known names replaced. */
    String anonymize(String text) {
        String clean = MAC.matcher(text).replaceAll(found -> mac(found.group()));
        clean = IPV6.matcher(clean).replaceAll(found -> ipv6(found.group()));
        clean = IPV4.matcher(clean)
                .replaceAll(found -> found.group(2) == null
                        ? ipv4(found.group(), 32)
                        : ipv4(found.group(1), Integer.parseInt(found.group(2))) + "/" + found.group(2));
        return WORD.matcher(clean).replaceAll(found -> Matcher.quoteReplacement(name(found.group())));
    }

    private static final Pattern WORD = Pattern.compile("\\w[\\w.-]*");

    /** Replaces a known name that is the word or begins it, as in {@code node1.example.org} or {@code node1.}. */
    private String name(String word) {
        for (int end = Math.min(word.length(), MAX_NAME_LENGTH);
                end > 0;
                end = Math.max(word.lastIndexOf('.', end - 1), word.lastIndexOf('-', end - 1))) {
            String alias = names.get(word.substring(0, end));
            if (alias != null) {
                return alias + word.substring(end);
            }
        }
        return word;
    }

    private String mac(String text) {
        String mac = text.toLowerCase(Locale.ROOT);
        if (mac.equals("00:00:00:00:00:00") || mac.startsWith("01:") || mac.startsWith("ff:")) {
            return text; // the zero, multicast or broadcast address
        }
        byte[] octets = hash.hashString(mac, UTF_8).asBytes();
        octets[0] = 0x02;
        return HexFormat.ofDelimiter(":").formatHex(octets, 0, 6);
    }

    private String ipv6(String text) {
        if (text.matches(".*[^:]:")) {
            return ipv6(text.substring(0, text.length() - 1)) + ":"; // the colon is punctuation
        }
        if (!InetAddresses.isInetAddress(text) || WELL_KNOWN_IPV6.contains(text)) {
            return text;
        }
        String whole = InetAddresses.toAddrString(InetAddresses.forString(text));
        String prefix = whole.startsWith("fe80:") ? "fe80::" : whole.startsWith("ff") ? "ff02::" : "fd00::";
        return prefix
                + HexFormat.of()
                        .toHexDigits(hash.hashString(whole, UTF_8).asLong())
                        .replaceAll("(....)(?=.)", "$1:");
    }

    /** @param length the prefix length; a network address is mapped to a network address */
    private String ipv4(String text, int length) {
        if (!InetAddresses.isInetAddress(text)) {
            return text;
        }
        int address = Ints.fromByteArray(InetAddresses.forString(text).getAddress());
        int first = address >>> 24;
        if (first == 0 || first == 127 || first >= 224) {
            return text; // unspecified, loopback, multicast or a netmask
        }
        int kept = prefix(address);
        int next = address & (-1 << (32 - kept));
        if (kept == 0) {
            kept = 8;
            next = publicFirst.get(PUBLIC_FIRST.indexOf(first)) << 24;
        }
        for (int bit = kept; bit < 32; bit++) {
            int before = address >>> (32 - bit);
            int flip =
                    hash.hashLong(((long) bit << 32) | (before & 0xffffffffL)).asInt() & 1;
            next |= (((address >>> (31 - bit)) & 1) ^ flip) << (31 - bit);
        }
        boolean isNetwork = length < 32 && address << length == 0;
        return InetAddresses.fromInteger(isNetwork ? next & ~(-1 >>> length) : next)
                .getHostAddress();
    }

    /** The length of the private or link-local prefix that contains an address, which is preserved; otherwise 0. */
    private static int prefix(int address) {
        int first = address >>> 24;
        int second = (address >>> 16) & 0xff;
        if (first == 10) {
            return 8;
        }
        if (first == 172 && second >> 4 == 1) {
            return 12;
        }
        if (first == 100 && second >> 6 == 1) {
            return 10;
        }
        return (first == 192 && second == 168) || (first == 169 && second == 254) ? 16 : 0;
    }
}
