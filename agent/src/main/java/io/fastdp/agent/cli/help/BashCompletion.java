package io.fastdp.agent.cli.help;

import io.fastdp.feature.cli.CommandHelp;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the script with which bash completes commands, subcommands and options. Stateless. */
public final class BashCompletion {
    private static final String SCRIPT = """
            # Completion of fastdp for bash, printed by 'fastdp completion'.
            _fastdp() {
                local word=${COMP_WORDS[COMP_CWORD]} words=''
                case $COMP_CWORD:${COMP_WORDS[1]}:$word in
            @CASES@    esac
                mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
            }
            complete -o default -F _fastdp fastdp
            """;

    private BashCompletion() {}

    public static String script(List<CommandHelp> commands) {
        StringBuilder cases = new StringBuilder();
        for (CommandHelp command : commands) {
            cases.append(branch("*:" + command.name() + ":-*", options(command)));
            if (command.sections().containsKey(CommandHelp.SUBCOMMANDS)) {
                cases.append(branch("2:" + command.name() + ":*", command.subcommands().stream()));
            }
        }
        cases.append(branch("1:* | 2:help:*", commands.stream().map(CommandHelp::name)));
        return SCRIPT.replace("@CASES@", cases);
    }

    private static String branch(String pattern, Stream<String> words) {
        return "        " + pattern + ") words='" + words.distinct().collect(Collectors.joining(" ")) + "' ;;\n";
    }

    private static Stream<String> options(CommandHelp command) {
        Stream<String> described = command.sections().values().stream()
                .flatMap(List::stream)
                .flatMap(entry -> Arrays.stream(entry.term().split("[\\s,]+", -1)))
                .filter(word -> word.startsWith("-"));
        return Stream.concat(described, Stream.of("--help"));
    }
}
