package io.fastdp.agent.cli.help;

import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.CommandHelp.Entry;
import io.fastdp.feature.cli.UsageFormatter;
import java.util.List;
import java.util.Map;

/** Lays out the help texts of the {@code fastdp} commands for a terminal of 80 columns. Stateless. */
public final class HelpFormatter {
    private static final String INDENT = "      ";
    private static final String SUMMARY_INDENT = " ".repeat(38);

    private HelpFormatter() {}

    /** The command's entry in the list of commands, which names all its subcommands. */
    public static String summary(CommandHelp command) {
        String line = "  %-32s  %s".formatted(command.headline(), command.summary());
        return command.subcommands().isEmpty()
                ? line + "\n"
                : line + ":\n" + paragraph(SUMMARY_INDENT, SUMMARY_INDENT, String.join(", ", command.subcommands()));
    }

    /** The text of {@code fastdp COMMAND --help}. */
    public static String help(CommandHelp command) {
        StringBuilder text = new StringBuilder(UsageFormatter.synopsis(command.command()));
        for (String paragraph : command.paragraphs()) {
            text.append('\n').append(paragraph("", "", paragraph));
        }
        for (Map.Entry<String, List<Entry>> section : command.sections().entrySet()) {
            text.append('\n').append(section.getKey()).append(":\n");
            for (Entry entry : section.getValue()) {
                String term = "  " + entry.term().replace("\n", "\n  ");
                text.append(
                        term.length() < INDENT.length()
                                ? paragraph(term + INDENT.substring(term.length()), INDENT, entry.text())
                                : term + "\n" + paragraph(INDENT, INDENT, entry.text()));
            }
        }
        if (!command.examples().isEmpty()) {
            text.append(command.examples().size() == 1 ? "\nExample:\n" : "\nExamples:\n");
            command.examples().forEach(line -> text.append("  ").append(line).append('\n'));
        }
        return text.toString();
    }

    /** A terminal shows typed words as they are, and several of them in quotes. */
    private static String paragraph(String first, String indent, String markup) {
        StringBuilder plain = new StringBuilder();
        String[] parts = markup.split("`", -1);
        for (int i = 0; i < parts.length; i++) {
            plain.append(i % 2 == 1 && parts[i].contains(" ") ? "'" + parts[i] + "'" : parts[i]);
        }
        return UsageFormatter.wrap(first, indent, plain.toString().split(" ", -1), UsageFormatter.WIDTH);
    }
}
