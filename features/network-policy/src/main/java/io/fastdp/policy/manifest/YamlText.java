package io.fastdp.policy.manifest;

import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Constant;

/**
 * Gives SnakeYAML's scanner a text that is already in memory. The library's own reader copies the token that is being
 * scanned for each further kilobyte, so its time grows with the square of a value's length. Positions count UTF-16
 * units. Not thread-safe.
 */
final class YamlText extends StreamReader {
    private static final int[] NO_SNIPPET = {};
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final String text;
    private int index;
    private int line;
    private int column;

    YamlText(String text) {
        super("");
        this.text = text;
    }

    @Override
    public int peek() {
        return peek(0);
    }

    @Override
    public int peek(int ahead) {
        return index + ahead < text.length() ? text.charAt(index + ahead) : 0;
    }

    @Override
    public String prefix(int length) {
        return text.substring(index, Math.min(index + length, text.length()));
    }

    /** The scanner calls this only for text without a line break. */
    @Override
    public String prefixForward(int length) {
        String prefix = prefix(length);
        index += prefix.length();
        column += prefix.length();
        return prefix;
    }

    @Override
    public void forward(int length) {
        for (int end = Math.min(index + length, text.length()); index < end; ) {
            char passed = text.charAt(index++);
            if (Constant.LINEBR.has(passed) || (passed == '\r' && peek() != '\n')) {
                line++;
                column = 0;
            } else if (passed != BYTE_ORDER_MARK) {
                column++;
            }
        }
    }

    @Override
    public Mark getMark() {
        return new Mark("", index, line, column, NO_SNIPPET, 0);
    }

    @Override
    public int getIndex() {
        return index;
    }

    @Override
    public int getLine() {
        return line;
    }

    @Override
    public int getColumn() {
        return column;
    }
}
