package io.fastdp.policy.explain;

import io.fastdp.base.log.LogMessageFormatter;

/**
 * Formats policy reports for a terminal of 80 columns. Longer lines are wrapped and indented, and control characters in
 * names and values are escaped. Confined to one thread.
 */
public final class TextPage {
    private static final int WIDTH = 80;
    private static final String STEP = "  ";

    private final StringBuilder text = new StringBuilder();

    public TextPage line(String line) {
        return line(0, line);
    }

    /** Adds a line with this depth of indentation. */
    public TextPage line(int depth, String line) {
        int column = 0;
        for (String word : LogMessageFormatter.singleLine(line).split(" ", -1)) {
            if (column == 0) {
                text.append(STEP.repeat(depth));
                column = STEP.length() * depth;
            } else if (column + 1 + word.length() > WIDTH) {
                text.append('\n').append(STEP.repeat(depth + 2));
                column = STEP.length() * (depth + 2);
            } else {
                text.append(' ');
                column++;
            }
            text.append(word);
            column += word.length();
        }
        text.append('\n');
        return this;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
