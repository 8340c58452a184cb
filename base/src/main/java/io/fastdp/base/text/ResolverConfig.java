package io.fastdp.base.text;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The content of a {@code resolv.conf}. Immutable.
 *
 * @param ndots a name with fewer dots than this is first tried in the search domains
 */
public record ResolverConfig(List<InetAddress> servers, List<String> search, int ndots) {
    private static final Pattern SERVER = Pattern.compile("^[ \\t]*nameserver[ \\t]+([^\\s#;]+)", Pattern.MULTILINE);
    private static final Pattern SEARCH =
            Pattern.compile("^[ \\t]*(?:search|domain)[ \\t]+([^#;\\r\\n]*)", Pattern.MULTILINE);
    private static final Pattern NDOTS =
            Pattern.compile("^[ \\t]*options[ \\t].*\\bndots:(\\d{1,2})", Pattern.MULTILINE);

    public static ResolverConfig parse(String text) {
        return new ResolverConfig(
                SERVER.matcher(text)
                        .results()
                        .map(line -> line.group(1))
                        .filter(InetAddresses::isInetAddress)
                        .map(InetAddresses::forString)
                        .toList(),
                Splitter.on(CharMatcher.whitespace())
                        .trimResults(CharMatcher.is('.'))
                        .omitEmptyStrings()
                        .splitToList(last(SEARCH, text).orElse("")),
                last(NDOTS, text).map(Integer::parseInt).orElse(1));
    }

    private static Optional<String> last(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(line -> line.group(1)).reduce((earlier, later) -> later);
    }

    /** The names that a resolver tries for a name, in their order. */
    public List<String> candidates(String name) {
        if (name.endsWith(".")) {
            return List.of(name);
        }
        List<String> names = new ArrayList<>(
                search.stream().map(domain -> name + "." + domain + ".").toList());
        names.add(CharMatcher.is('.').countIn(name) >= ndots ? 0 : names.size(), name + ".");
        return Collections.unmodifiableList(names);
    }
}
