package io.fastdp.policy.model;

import com.google.common.base.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An entry of {@code domainNames} in a ClusterNetworkPolicy rule: a name, or {@code *.} and a name for all names below
 * that one. Immutable.
 *
 * @param pattern in lower case and without a final dot
 */
public record DomainName(String pattern) implements PolicyPeer {
    /** The length of the longest name, without a final dot (RFC 1035). */
    public static final int MAX_LENGTH = 253;

    private static final String LABEL = "[a-z0-9_]([-a-z0-9_]*[a-z0-9_])?";
    private static final Pattern SYNTAX = Pattern.compile("(\\*\\.)?" + LABEL + "(\\." + LABEL + ")+");

    /** Empty unless the text is a name of at least two labels, with an optional wildcard before them. */
    public static Optional<DomainName> parse(String text) {
        String pattern = normalised(text);
        return pattern.length() <= MAX_LENGTH && SYNTAX.matcher(pattern).matches()
                ? Optional.of(new DomainName(pattern))
                : Optional.empty();
    }

    /** The name in lower case and without a final dot. */
    public static String normalised(String name) {
        return Ascii.toLowerCase(name.endsWith(".") ? name.substring(0, name.length() - 1) : name);
    }

    /** All patterns that match a {@linkplain #normalised normalised} name. */
    public static List<DomainName> matching(String name) {
        List<DomainName> patterns = new ArrayList<>(List.of(new DomainName(name)));
        for (int dot = name.indexOf('.', 1); dot > 0; dot = name.indexOf('.', dot + 1)) {
            patterns.add(new DomainName("*" + name.substring(dot)));
        }
        return patterns;
    }

    @Override
    public String toString() {
        return pattern;
    }
}
