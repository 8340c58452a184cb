package io.fastdp.fixed.pod;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import java.net.Inet4Address;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Parses the lists of addresses in annotations. Entries are separated by commas, semicolons or white space, and may be
 * written as a list of JSON or YAML. Both methods throw {@link IllegalArgumentException} with a clause for the user.
 */
public final class AddressList {
    private static final Pattern YAML_ITEM = Pattern.compile("(?m)^\\h*-\\h+");
    private static final Pattern DASH = Pattern.compile("\\h*[-\\u2010-\\u2015]\\h*");
    /** Invisible format characters, which come with pasted text, count as white space. */
    private static final Splitter ENTRIES =
            Splitter.onPattern("(?U)[\\s\\p{Cf},;\\[\\]\"']").omitEmptyStrings();

    private static final int MAX_SHOWN = 50;

    private AddressList() {}

    /** Reads a pod's addresses, in their order. A prefix length is ignored, unless the entry looks like a network. */
    public static List<Span> ofPod(String text) {
        return parse(text, network -> {
            Span all = Span.of(network);
            throw new IllegalArgumentException(
                    network + " is a network: write one address without a prefix length, or a range such as "
                            + new Span(all.start() + 1, all.end()));
        });
    }

    /** Reads a namespace's addresses. An entry with a prefix length is a network unless it has host bits. */
    public static List<Span> ofNamespace(String text) {
        return Spans.join(parse(text, Span::of));
    }

    private static List<Span> parse(String text, Function<Cidr, Span> network) {
        String plain = DASH.matcher(YAML_ITEM.matcher(text).replaceAll("")).replaceAll("-");
        return ENTRIES.splitToStream(plain).map(entry -> entry(entry, network)).toList();
    }

    private static Span entry(String text, Function<Cidr, Span> network) {
        int dash = text.indexOf('-');
        if (dash < 0) {
            Cidr one = address(text, text);
            return one.isNetwork() && one.size() > 1 ? network.apply(one) : Span.ofAddress(Ipv4.toLong(one.address()));
        }
        Inet4Address first = address(text.substring(0, dash), text).address();
        String end = text.substring(dash + 1);
        // A range may end with only the last octet.
        String leading = end.contains(".") ? "" : first.getHostAddress().replaceAll("\\d+$", "");
        long last = Ipv4.toLong(address(leading + end, text).address());
        if (last < Ipv4.toLong(first)) {
            throw new IllegalArgumentException("the range " + text + " ends before it begins");
        }
        return new Span(Ipv4.toLong(first), last + 1);
    }

    private static Cidr address(String text, String entry) {
        try {
            return Cidr.parse(text.contains("/") ? text : text + "/32");
        } catch (IllegalArgumentException e) {
            String advice = entry.contains(":")
                    ? "give the IPv4 address, from which the IPv6 address is derived"
                    : "write addresses such as 10.47.0.10, or ranges such as 10.47.0.10-10.47.0.19";
            throw new IllegalArgumentException(
                    "\"" + Ascii.truncate(entry, MAX_SHOWN, "…") + "\" is not an IPv4 address: " + advice, e);
        }
    }

    /** Writes a span as users type it. */
    static String format(Span span) {
        return span.size() == 1 ? Ipv4.format(span.start()) : span.toString();
    }
}
