package io.fastdp.feature.cli;

import io.fastdp.base.text.SpellingSuggestion;
import io.fastdp.controller.bridge.HostResourceNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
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
    private final Map<String, String> values = new HashMap<>();
    private final Set<String> enabled = new HashSet<>();
    private final String usage;

    private Arguments(String usage) {
        this.usage = usage;
    }

    /**
     * Parses the arguments.
     *
     * @param usage the usage text, which follows the error message
     * @throws UsageException if an option is unknown or misused
     */
    public static Arguments parse(List<String> arguments, Set<? extends CommandOption> accepted, String usage)
            throws UsageException {
        Set<String> options = new HashSet<>();
        Set<String> switches = new HashSet<>();
        for (CommandOption option : accepted) {
            (option.placeholder().isEmpty() ? switches : options).addAll(option.spellings());
        }
        Arguments read = new Arguments(usage);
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
                if (isOn.get()) {
                    read.enabled.add(name);
                } else {
                    read.enabled.remove(name);
                }
            } else if (options.contains(name) && (equals >= 0 || i + 1 < arguments.size())) {
                read.values.put(name, equals >= 0 ? argument.substring(equals + 1) : arguments.get(++i));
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

    /** Returns these arguments if the number of positional ones is within the inclusive bounds. */
    public Arguments requireWords(int min, int max) throws UsageException {
        if (words.size() < min || words.size() > max) {
            throw misuse();
        }
        return this;
    }

    /** Returns the exception that shows the command's usage. */
    public UsageException misuse() {
        return new UsageException(usage);
    }

    /** The value that was given for an option. Its first spelling takes precedence. */
    public Optional<String> option(CommandOption option) {
        for (String name : option.spellings()) {
            if (values.containsKey(name)) {
                return Optional.of(values.get(name));
            }
        }
        return Optional.empty();
    }

    /** The value that was given for an option, or else its default. */
    public String value(CommandOption option) {
        return option(option).orElse(option.defaultValue());
    }

    /** The devices and state files that the options name, for use when no agent reports its own. */
    public HostResourceNames hostResources() {
        return new HostResourceNames(
                value(Option.STOPPED_BRIDGE), value(Option.STOPPED_DATAPATH), value(Option.DB_PREFIX));
    }

    /** Whether a switch is on. */
    public boolean has(CommandOption option) {
        return !Collections.disjoint(enabled, option.spellings());
    }
}
