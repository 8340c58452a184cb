package io.fastdp.agent.cli.terminal;

import io.fastdp.base.text.SpellingSuggestion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The parsed arguments of a subcommand: positional words, options ({@code --name value} or {@code --name=value}) and
 * switches. Immutable.
 */
public final class Arguments {
    private final List<String> words = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, Boolean> switches = new HashMap<>();

    private Arguments() {}

    /**
     * Parses the arguments.
     *
     * @param options the names, with dashes, of the options that take a value
     * @param switches the names, with dashes, of the options that take none
     * @param usage the usage text, which follows the error message
     * @throws UsageException if an option is unknown or misused
     */
    public static Arguments parse(List<String> arguments, Set<String> options, Set<String> switches, String usage)
            throws UsageException {
        Arguments read = new Arguments();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            Optional<String> error = UnicodeDash.errorMessage(argument);
            if (error.isPresent()) {
                throw new UsageException(error.get());
            }
            int equals = argument.indexOf('=');
            String name = equals < 0 ? argument : argument.substring(0, equals);
            Optional<Boolean> isOn = equals < 0 ? Optional.of(true) : BooleanText.parse(argument.substring(equals + 1));
            if (!argument.startsWith("-") || argument.equals("-")) {
                read.words.add(argument);
            } else if (switches.contains(name) && isOn.isPresent()) {
                read.switches.put(name, isOn.get());
            } else if (options.contains(name) && (equals >= 0 || i + 1 < arguments.size())) {
                read.options.put(name, equals >= 0 ? argument.substring(equals + 1) : arguments.get(++i));
            } else {
                throw new UsageException(errorMessage(argument, name, options, switches) + "\n" + usage);
            }
        }
        return read;
    }

    private static String errorMessage(String argument, String name, Set<String> options, Set<String> switches) {
        if (options.contains(name)) {
            return name + " needs a value";
        }
        if (switches.contains(name)) {
            return name + " takes no value other than true or false";
        }
        Set<String> known = new TreeSet<>(options);
        known.addAll(switches);
        return "unknown option " + argument + SpellingSuggestion.of(name, known, "it is used like this");
    }

    /** The positional arguments. */
    public List<String> words() {
        return List.copyOf(words);
    }

    /** An option's value. */
    public Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    /** Whether a switch is on. */
    public boolean has(String name) {
        return switches.getOrDefault(name, false);
    }
}
