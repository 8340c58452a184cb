package io.fastdp.base.text;

import com.google.common.base.Ascii;
import java.util.regex.Pattern;

/** Validates, normalises and qualifies DNS names. Pure. */
public final class DomainNames {
    /** RFC 1035 limits the lengths. Underscores are allowed because Docker's container names have them. */
    private static final Pattern VALID = Pattern.compile("(?=.{2,254}$)([A-Za-z0-9_-]{1,63}\\.)+");

    private DomainNames() {}

    /** Whether the text is a valid absolute name, that is, one with a trailing dot. */
    public static boolean isValid(String name) {
        return VALID.matcher(name).matches();
    }

    /** The name with a trailing dot. */
    public static String absolute(String name) {
        return name.endsWith(".") ? name : name + ".";
    }

    /** The form in which names are compared: lower case, with a trailing dot. */
    public static String canonical(String name) {
        return Ascii.toLowerCase(absolute(name));
    }

    /** Whether a name is the domain or below it. */
    public static boolean isIn(String name, String domain) {
        return ("." + canonical(name)).endsWith("." + domain);
    }

    /** The absolute name, with the domain appended unless the name is already in it. */
    public static String qualified(String name, String domain) {
        return isIn(name, domain) ? absolute(name) : absolute(name) + domain;
    }
}
