package io.fastdp.feature.cli;

/** Lays out usage lines for a terminal of 80 columns. Stateless. */
public final class UsageFormatter {
    public static final int WIDTH = 79;

    private UsageFormatter() {}

    /** The ways to call related commands, and where to read more. It has no final line break. */
    public static String usage(CommandSyntax... commands) {
        String name = commands.length == 1 ? commands[0].toString() : "COMMAND";
        return synopsis(commands) + "Run 'fastdp " + name + " --help' for an explanation.";
    }

    /** The ways to call the commands, one for each line unless it is too long. */
    public static String synopsis(CommandSyntax... commands) {
        StringBuilder text = new StringBuilder();
        for (CommandSyntax command : commands) {
            for (String form : command.usageLines()) {
                String start = text.isEmpty() ? "usage: fastdp " : "       fastdp ";
                text.append(wrap(
                        start,
                        " ".repeat(start.length()),
                        form.replace(" [", "\0[").split("\0", -1),
                        WIDTH));
            }
        }
        return text.toString();
    }

    /** Joins words into lines. The first line starts with {@code first}, and the others with {@code indent}. */
    public static String wrap(String first, String indent, String[] words, int width) {
        StringBuilder text = new StringBuilder(first).append(words[0]);
        int lineStart = 0;
        for (int i = 1; i < words.length; i++) {
            if (text.length() - lineStart + 1 + words[i].length() > width) {
                lineStart = text.append('\n').length();
                text.append(indent);
            } else {
                text.append(' ');
            }
            text.append(words[i]);
        }
        return text.append('\n').toString();
    }
}
