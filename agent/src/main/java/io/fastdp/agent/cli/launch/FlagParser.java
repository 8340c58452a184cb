package io.fastdp.agent.cli.launch;

import io.fastdp.agent.feature.Features;
import io.fastdp.base.text.SpellingSuggestion;
import io.fastdp.feature.cli.BooleanText;
import io.fastdp.feature.cli.UnicodeDash;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.Flag.Kind;
import io.fastdp.feature.flag.FlagException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses launch flags with Weave Net's grammar: {@code --flag value}, {@code --flag=value}, {@code --switch} and {@code
 * --switch=false}, with one or two dashes. The last occurrence of a flag wins, and all other arguments are peers.
 *
 * <p>Unlike in Weave Net, flags may also follow peers, which is unambiguous because no host name starts with a dash.
 * {@code --} ends the flags.
 */
public final class FlagParser {
    private static final List<String> NAMES =
            Features.allFlags().stream().map(Flag::dashed).sorted().toList();
    private static final Pattern DURATION = Pattern.compile("0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+");

    private final List<String> arguments;
    private final FlagValues values = new FlagValues();
    private int position;

    private FlagParser(List<String> arguments) {
        this.arguments = arguments;
    }

    /**
     * Parses the arguments.
     *
     * @throws FlagException for an unknown flag, or a missing or malformed value
     */
    public static FlagValues parse(List<String> arguments) throws FlagException {
        return new FlagParser(arguments).parse();
    }

    /** Returns the valid flags and skips all other arguments, so that a mistake does not prevent its own repair. */
    public static FlagValues parseValid(List<String> arguments) {
        FlagParser parser = new FlagParser(arguments);
        while (true) {
            try {
                return parser.parse();
            } catch (FlagException e) {
                // The parser resumes after the invalid argument.
            }
        }
    }

    private FlagValues parse() throws FlagException {
        List<String> peers = new ArrayList<>();
        Optional<Flag> precedingSwitch = Optional.empty();
        while (position < arguments.size()) {
            String argument = arguments.get(position++);
            if (argument.equals("--")) {
                peers.addAll(arguments.subList(position, arguments.size()));
                break;
            }
            Optional<String> wrong = UnicodeDash.errorMessage(argument);
            if (wrong.isPresent()) {
                throw FlagException.badFlag(wrong.get());
            }
            if (argument.length() > 1 && argument.startsWith("-")) {
                precedingSwitch = Optional.of(flag(argument))
                        .filter(flag -> flag.kind() == Kind.SWITCH && !argument.contains("="));
            } else {
                warnIfBoolean(argument, precedingSwitch);
                precedingSwitch = Optional.empty();
                peers.add(argument);
            }
        }
        values.peers(peers);
        return values;
    }

    /** The word stays a peer, as in Weave Net. */
    private void warnIfBoolean(String peer, Optional<Flag> precedingSwitch) {
        Optional<Boolean> value = BooleanText.parse(peer);
        if (value.isEmpty()) {
            return;
        }
        String what = "\"" + peer + "\" is taken for the name of a peer";
        if (precedingSwitch.isPresent()) {
            String name = precedingSwitch.get().dashed();
            values.warn(new SettingWarning(name + " is on, and " + what, "write " + name + "=" + value.get()));
        } else {
            values.warn(new SettingWarning(
                    what,
                    "write a switch as --NAME=" + value.get()
                            + "; FASTDP_DOCKER, FASTDP_FLAGS and EXTRA_ARGS hold flags, and are empty for none"));
        }
    }

    private Flag flag(String argument) throws FlagException {
        int equals = argument.indexOf('=');
        String typed = equals < 0 ? argument : argument.substring(0, equals);
        Flag flag = Features.flagNamed(typed.substring(typed.startsWith("--") ? 2 : 1))
                .orElseThrow(() -> FlagException.badFlag("flag provided but not defined: " + typed
                        + SpellingSuggestion.of(
                                typed.replaceFirst("^-+", "--"), NAMES, "'fastdp launch --help' lists all")));
        String value;
        if (equals >= 0) {
            value = argument.substring(equals + 1);
        } else if (flag.kind() == Kind.SWITCH) {
            value = "true";
        } else if (position < arguments.size()) {
            value = arguments.get(position++);
        } else {
            throw FlagException.badFlag("flag needs an argument: " + typed);
        }
        values.set(flag, checked(flag, value));
        return flag;
    }

    /**
     * Validates a value and returns its canonical form.
     *
     * @throws FlagException with the flag and its value; never for a secret, for which any text is valid
     */
    static String checked(Flag flag, String value) throws FlagException {
        return switch (flag.kind()) {
            case SWITCH ->
                Boolean.toString(BooleanText.parse(value).orElseThrow(() -> invalid(flag, value, "not true or false")));
            case NUMBER -> Integer.toString(number(flag, value));
            case DURATION -> {
                if (!DURATION.matcher(value).matches()) {
                    throw invalid(flag, value, "not a duration such as 5s or 1m30s");
                }
                yield value;
            }
            case TEXT, SECRET, LIST -> value;
        };
    }

    private static int number(Flag flag, String value) throws FlagException {
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw invalid(flag, value, "not a whole number");
        }
    }

    private static FlagException invalid(Flag flag, String value, String why) {
        return FlagException.badFlag("invalid value \"" + value + "\" for flag " + flag.dashed() + ": " + why);
    }
}
