package io.fastdp.base.text;

import com.google.common.base.Strings;
import io.fastdp.base.log.LogMessageFormatter;
import java.util.ArrayList;
import java.util.List;

/** Lays out a table as lines of text, with each column as wide as its longest cell. All rows have the same length. Control characters are escaped. */
public final class Columns {
    private Columns() {}

    /** Returns a mutable list of lines without trailing spaces, with {@code gap} spaces between the columns. */
    public static List<String> align(List<List<String>> rows, int gap) {
        return align(rows, gap, Integer.MAX_VALUE);
    }

    /** Like {@link #align(List, int)}, but a cell longer than {@code maxWidth} shifts only the rest of its own line. */
    public static List<String> align(List<List<String>> rows, int gap, int maxWidth) {
        List<List<String>> printable = rows.stream()
                .map(row -> row.stream().map(LogMessageFormatter::singleLine).toList())
                .toList();
        int[] widths = new int[rows.isEmpty() ? 0 : rows.get(0).size()];
        for (List<String> row : printable) {
            for (int column = 0; column < widths.length; column++) {
                int length = row.get(column).length();
                widths[column] = Math.max(widths[column], length <= maxWidth ? length : 0);
            }
        }
        List<String> lines = new ArrayList<>();
        for (List<String> row : printable) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                line.append(Strings.padEnd(row.get(column), widths[column], ' '))
                        .append(" ".repeat(gap));
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
