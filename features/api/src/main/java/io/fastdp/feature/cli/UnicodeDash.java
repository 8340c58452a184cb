package io.fastdp.feature.cli;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Detects a command-line option whose two hyphens a word processor replaced with a Unicode dash. */
public final class UnicodeDash {
    /** A leading Unicode dash, from the hyphen to the horizontal bar, or a minus sign. */
    private static final Pattern BEGINNING = Pattern.compile("^[\\u2010-\\u2015\\u2212]-?");

    private UnicodeDash() {}

    /** The error message for an argument that begins with such a dash, including the correct spelling. */
    public static Optional<String> errorMessage(String word) {
        Matcher dash = BEGINNING.matcher(word);
        return dash.find()
                ? Optional.of("\"" + word + "\" begins with a long dash instead of two hyphens: type --"
                        + dash.replaceFirst(""))
                : Optional.empty();
    }
}
