package io.fastdp.odp;

import java.util.function.Supplier;

/**
 * A read position in text that has the flow syntax of {@code ovs-dpctl}. The parsers use it to read tokens and numbers.
 * Not thread-safe.
 */
final class TextCursor {
    /** Deeper nesting than any flow has could only be meant to overflow the stack. */
    private static final int MAX_DEPTH = 32;

    private final String text;
    private int at;
    private int depth;

    TextCursor(String text) {
        this.text = text;
    }

    FlowTextException failure(String problem) {
        return new FlowTextException(text, at, problem);
    }

    /** Runs a parser that does not know the position, and adds the position to its error. */
    <T> T checked(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw e instanceof FlowTextException ? e : failure(String.valueOf(e.getMessage()));
        }
    }

    boolean atEnd() {
        return at >= text.length();
    }

    boolean sees(String token) {
        return text.startsWith(token, at);
    }

    boolean seesDigit() {
        return !atEnd() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
    }

    /** Steps over a token if it comes next. */
    boolean accept(String token) {
        if (sees(token)) {
            at += token.length();
            return true;
        }
        return false;
    }

    void expect(String token) {
        if (!accept(token)) {
            throw failure("expected '" + token + "'");
        }
    }

    /** Steps into parentheses. */
    void enter() {
        expect("(");
        if (++depth > MAX_DEPTH) {
            throw failure("nested deeper than " + MAX_DEPTH);
        }
    }

    /** Steps out of parentheses. */
    void leave() {
        expect(")");
        depth--;
    }

    /** Between the members of a list: true if another follows, false if the closing parenthesis does. */
    boolean more() {
        return accept(",") || !sees(")");
    }

    /** The characters up to one of these, or to the end. */
    String until(String stops) {
        int start = at;
        while (at < text.length() && stops.indexOf(text.charAt(at)) < 0) {
            at++;
        }
        return text.substring(start, at);
    }

    /** Like {@link #until}, but fails if the result is empty. */
    String word(String stops) {
        String word = until(stops);
        if (word.isEmpty()) {
            throw failure("expected a name or a value");
        }
        return word;
    }

    /** A non-negative number in decimal, or in hexadecimal after 0x, of up to 64 bits. */
    long number() {
        String digits = word(",()/-:=%{}+| ");
        try {
            return digits.startsWith("0x") || digits.startsWith("0X")
                    ? Long.parseUnsignedLong(digits.substring(2), 16)
                    : Long.parseUnsignedLong(digits);
        } catch (NumberFormatException e) {
            throw failure("'" + digits + "' is not a number;");
        }
    }

    /** A number that fits so many bits. */
    int number(int bits) {
        long number = number();
        if (bits < 64 && number >>> bits != 0) {
            throw failure("the number does not fit " + bits + " bits;");
        }
        return (int) number;
    }
}
