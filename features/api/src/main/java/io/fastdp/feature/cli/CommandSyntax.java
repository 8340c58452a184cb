package io.fastdp.feature.cli;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The syntax of a command, from which its parsing, usage lines, help and completion follow. Its string form is its name. */
public interface CommandSyntax {
    List<Form> forms();

    /**
     * One way to call a command.
     *
     * @param pattern the usage line after the command's name. Each {@code %} stands for the next option, together with
     *     its value unless a space follows. The remaining options are appended in brackets.
     * @param isListed whether the form has a usage line
     */
    record Form(String pattern, List<CommandOption> options, boolean isListed) {
        String line() {
            String line = pattern;
            for (CommandOption option : options) {
                int at = line.indexOf('%');
                String shown = line.startsWith("% ", at) ? option.toString() : option.synopsis();
                line = at < 0 ? line + " [" + shown + "]" : line.substring(0, at) + shown + line.substring(at + 1);
            }
            return line.strip();
        }

        String subcommand() {
            return pattern.isEmpty() || !Character.isLowerCase(pattern.charAt(0)) ? "" : pattern.split(" ", 2)[0];
        }
    }

    static Form form(String pattern, CommandOption... options) {
        return new Form(pattern, List.of(options), true);
    }

    /** Options that are too rare for a usage line. */
    static Form unlisted(CommandOption... options) {
        return new Form("", List.of(options), false);
    }

    /** A command that a feature declares. */
    record Declared(String name, List<Form> forms) implements CommandSyntax {
        @Override
        public String toString() {
            return name;
        }
    }

    /** The options of all forms, in the order of the help. */
    default Set<CommandOption> options() {
        Set<CommandOption> options = new LinkedHashSet<>();
        for (Form form : forms()) {
            options.addAll(form.options());
        }
        return options;
    }

    /** Parses arguments with the options of all forms. */
    default Arguments parse(List<String> arguments) throws UsageException {
        return Arguments.parse(arguments, options(), usage());
    }

    /** Parses arguments with the options of one subcommand. An empty name selects the forms without a subcommand. */
    default Arguments parse(String subcommand, List<String> arguments) throws UsageException {
        Set<CommandOption> options = new HashSet<>();
        for (Form form : forms()) {
            if (form.subcommand().equals(subcommand)) {
                options.addAll(form.options());
            }
        }
        return Arguments.parse(arguments, options, usage());
    }

    default void requireNoArguments(List<String> arguments) throws UsageException {
        if (!arguments.isEmpty()) {
            throw new UsageException(usage());
        }
    }

    /** The ways to call the command, each without the program's name. */
    default List<String> usageLines() {
        List<String> lines = new ArrayList<>();
        for (Form form : forms()) {
            if (form.isListed()) {
                lines.add((this + " " + form.line()).strip());
            }
        }
        return lines;
    }

    /** The text that follows the message about a wrong argument. */
    default String usage() {
        return UsageFormatter.usage(this);
    }
}
