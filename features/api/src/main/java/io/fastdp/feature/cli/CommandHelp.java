package io.fastdp.feature.cli;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The description of one command. In its texts, backticks mark what a user types. Immutable.
 *
 * @param headline the name and the main arguments, for the list of commands
 * @param summary the purpose in a few words, for that list
 * @param paragraphs what it does
 * @param sections its arguments, options and exit statuses, by title, in the order in which they are shown
 * @param examples command lines
 */
public record CommandHelp(
        CommandSyntax command,
        String headline,
        String summary,
        List<String> paragraphs,
        Map<String, List<Entry>> sections,
        List<String> examples) {
    /** The title of the section whose terms start with a word that follows the command's name. */
    public static final String SUBCOMMANDS = "Subcommands";

    /** The title of the last section. */
    public static final String EXIT_STATUS = "Exit status";

    private static final String ARGUMENTS = "Arguments";

    /** An argument, option, variable or exit status, and its meaning. Terms with one meaning have a line each. */
    public record Entry(String term, String text) {}

    /** Starts a description. The list of commands shows the main arguments and the summary. */
    public static Builder describe(CommandSyntax command, String mainArguments, String summary) {
        return new Builder(command, (command + " " + mainArguments).strip(), summary);
    }

    public static List<CommandHelp> listOf(Builder... commands) {
        return Stream.of(commands).map(Builder::build).toList();
    }

    public String name() {
        return command.toString();
    }

    /** Continues this description. */
    public Builder toBuilder() {
        Builder builder = new Builder(command, headline, summary);
        builder.paragraphs.addAll(paragraphs);
        sections.forEach((title, entries) -> builder.sections.put(title, new ArrayList<>(entries)));
        builder.examples.addAll(examples);
        return builder;
    }

    /** The words that may follow the command's name. */
    public List<String> subcommands() {
        return sections.getOrDefault(SUBCOMMANDS, List.of()).stream()
                .map(entry -> entry.term().split(" ", 2)[0])
                .toList();
    }

    /** Collects the parts of a description. Line breaks in its texts count as spaces. */
    public static final class Builder {
        private final CommandSyntax command;
        private final String headline;
        private final String summary;
        private final List<String> paragraphs = new ArrayList<>();
        private final Map<String, List<Entry>> sections = new LinkedHashMap<>();
        private final List<String> examples = new ArrayList<>();

        private Builder(CommandSyntax command, String headline, String summary) {
            this.command = command;
            this.headline = headline;
            this.summary = summary;
            for (String title : List.of(SUBCOMMANDS, ARGUMENTS)) {
                sections.put(title, new ArrayList<>()); // These precede the options.
            }
            for (CommandOption option : command.options()) {
                entry("Options", option.term(), option.help());
            }
        }

        public Builder text(String paragraph) {
            paragraphs.add(paragraph.replace('\n', ' '));
            return this;
        }

        public Builder subcommand(String term, String text) {
            return entry(SUBCOMMANDS, term, text);
        }

        public Builder argument(String term, String text) {
            return entry(ARGUMENTS, term, text);
        }

        public Builder variable(String name, String text) {
            return entry("Environment variables", name, text);
        }

        /** Adds an exit status. Without one, the command has 0 for success and 1 for failure. */
        public Builder exit(int status, String text) {
            return entry(EXIT_STATUS, String.valueOf(status), text);
        }

        /** Adds the exit statuses of a command that needs the agent's address allocation. */
        public Builder allocationExits() {
            return usualExits().exit(4, "This agent allocates no addresses: its `--ipalloc-range` is empty.");
        }

        private Builder usualExits() {
            return exit(0, "The command succeeded.").exit(1, "The command failed; standard error gives the reason.");
        }

        public Builder entry(String section, String term, String text) {
            sections.computeIfAbsent(section, _ -> new ArrayList<>()).add(new Entry(term, text.replace('\n', ' ')));
            return this;
        }

        public Builder example(String commandLine) {
            examples.add(commandLine);
            return this;
        }

        public CommandHelp build() {
            if (!sections.containsKey(EXIT_STATUS)) {
                usualExits();
            }
            Map<String, List<Entry>> filled = Maps.filterValues(sections, entries -> !entries.isEmpty());
            Map<String, List<Entry>> copy = ImmutableMap.copyOf(Maps.transformValues(filled, List::copyOf));
            return new CommandHelp(command, headline, summary, List.copyOf(paragraphs), copy, List.copyOf(examples));
        }
    }
}
