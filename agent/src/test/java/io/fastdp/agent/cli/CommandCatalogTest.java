package io.fastdp.agent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.UsageFormatter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The list of commands, the help of each, and the completion in bash. */
class CommandCatalogTest {
    static List<String> names() {
        return CommandCatalog.commands().stream().map(CommandHelp::name).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"help", "--help", "-h"})
    void theListHasOneCommandOnEachLine(String word) {
        List<String> lines = output(word).lines().toList();

        assertThat(lines).allMatch(line -> line.length() < 80);
        assertThat(lines)
                .filteredOn(line -> line.matches(" {2}\\S.*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .isEqualTo(names());
    }

    @Test
    void theListNamesTheSubcommands() {
        assertThat(output("--help").replaceAll("\\s+", " "))
                .contains(": allocate, claim, lookup, free, list, reserve, release, gateway prime ")
                .contains(": explain, check, suggest setup-cni ");
    }

    @ParameterizedTest
    @MethodSource("names")
    void eachCommandHasAHelpOfItsOwn(String name) {
        String help = output(name, "--help");

        assertThat(help)
                .startsWithIgnoringCase("usage: fastdp " + name)
                .contains("\nExit status:\n")
                .doesNotContain("`");
        assertThat(help.lines()).allMatch(line -> line.length() < 80);
        assertThat(output("help", name)).isEqualTo(help);
        assertThat(output("help", "--all")).containsIgnoringCase(help);
    }

    @Test
    void theCatalogHasTheCommandsThatTheProgramRuns() {
        assertThat(CommandCatalog.commands())
                .map(CommandHelp::command)
                .filteredOn(Command.class::isInstance)
                .containsExactly(Command.values());
        assertThat(CommandCatalog.commands())
                .map(CommandHelp::name)
                .containsSequence("events", "flows")
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("names")
    void eachOptionOfAUsageLineIsExplained(String name) {
        CommandHelp command = CommandCatalog.commands().get(names().indexOf(name));
        String option = "(?<![\\w-])--?[a-z][\\w-]*";
        Stream<String> explained = command.sections().values().stream()
                .flatMap(List::stream)
                .flatMap(entry -> matches(option, entry.term()));

        assertThat(explained)
                .containsAll(matches(option, UsageFormatter.synopsis(command.command()))
                        .toList());
    }

    @Test
    void helpForAnUnknownCommandSuggestsOne() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(err, true, UTF_8);

        assertThat(Main.run(print, print, List.of("help", "captuer"))).isEqualTo(1);
        assertThat(err).asString().contains("did you mean 'capture'?");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "new- | new-password",
                "de | detach detach-bridge",
                "help ver | verify version",
                "status _ | connections peers targets ipam dns multicast",
                "ip l | lookup list",
                "launch 192.0.2.1 --pass | --password-file --password",
                "events --f | --follow",
                "policy check file - | --all --json --service -n --namespace --since --history --api-servers --add --exclude --help",
                "policy check _ | ''",
                "bundle _ | ''"
            })
    void bashCompletes(String typed, String offered) throws Exception {
        String script = output("completion") + "COMP_WORDS=(fastdp " + typed.replace("_", "''") + ")\n"
                + "COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _fastdp; echo \"${COMPREPLY[*]}\"";

        Process bash = new ProcessBuilder("bash", "-c", script)
                .redirectErrorStream(true)
                .start();

        assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8)).isEqualTo(offered + "\n");
        assertThat(bash.waitFor()).isZero();
    }

    private static Stream<String> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group);
    }

    private static String output(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, UTF_8);
        assertThat(Main.run(print, print, Arrays.asList(arguments))).isZero();
        return out.toString(UTF_8);
    }
}
