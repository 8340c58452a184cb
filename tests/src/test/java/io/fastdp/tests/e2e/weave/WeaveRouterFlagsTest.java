package io.fastdp.tests.e2e.weave;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.fastdp.agent.cli.launch.LaunchCommand;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.PasswordSource;
import io.fastdp.tests.lab.CommandTable;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Passes every flag and environment variable of Weave Net's router to fastdp. */
class WeaveRouterFlagsTest {
    private static final String NAME = "--name=00:00:00:00:00:01";

    @TempDir
    static Path state;

    static List<CommandTable> flags() {
        return CommandTable.read("weave/flags");
    }

    static List<CommandTable> variables() {
        return CommandTable.read("weave/variables");
    }

    @ParameterizedTest
    @MethodSource("flags")
    void flagWorksOrSaysThatItHasNoEffect(CommandTable flag) {
        LaunchConfig with = launched(Map.of(), NAME, flag.call());

        check(flag, with, flag.call().replaceAll("=.*", ""));
    }

    @ParameterizedTest
    @MethodSource("variables")
    void variableDoesWhatItsFlagDoesOrSaysThatItHasNoEffect(CommandTable variable) {
        String[] assignment = variable.call().split("=", 2);

        LaunchConfig with = launched(Map.of(assignment[0], assignment[1]), NAME);

        if (variable.outcome().startsWith("-")) {
            assertThat(withoutWords(with))
                    .usingRecursiveComparison()
                    .withEqualsForType((one, other) -> one.current().equals(other.current()), PasswordSource.class)
                    .isEqualTo(withoutWords(launched(Map.of(), NAME, variable.outcome())));
        } else {
            check(variable, with, assignment[0]);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--version | 0 | weave ",
                "--help | 0 | Usage: ",
                "--print-peer-name --name=4a:0f:f6:ec:1c:93 | 0 | 4a:0f:f6:ec:1c:93",
                "--nosuch | 125 | flag provided but not defined: --nosuch"
            })
    void whatOnlyAsksIsAnswered(String flags, int status, String words) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream all = new PrintStream(printed, true, StandardCharsets.UTF_8);

        int ended = new LaunchCommand(Map.of(), all, all, config -> 77).run(List.of(flags.split(" ")));

        assertThat(ended).isEqualTo(status);
        assertThat(printed).asString().startsWith(words);
    }

    private static void check(CommandTable call, LaunchConfig with, String name) {
        LaunchConfig without = launched(Map.of(), NAME);
        switch (call.outcome()) {
            case "works" -> assertThat(withoutWords(with)).isNotEqualTo(withoutWords(without));
            case "no effect" ->
                assertThat(with.withoutEffect())
                        .singleElement()
                        .asString()
                        .contains(" " + name + " has no effect yet: ");
            default -> assertThat(withoutWords(with)).isEqualTo(withoutWords(without));
        }
        assertThat(with.withoutEffect().isEmpty()).isEqualTo(!call.outcome().equals("no effect"));
    }

    /** How the agent runs, without what was typed to have it so. */
    private static LaunchConfig withoutWords(LaunchConfig config) {
        return new LaunchConfig(
                config.identity(),
                config.mesh(),
                config.datapath(),
                config.listeners(),
                config.ipam(),
                config.names(),
                config.docker(),
                config.features(),
                Map.of(),
                config.logLevel(),
                Collections.emptySortedMap(),
                List.of(),
                List.of());
    }

    /** With {@code --plugin}, the default of {@code --isolate-subnets} would ask this machine's kernel, and be saved. */
    private static LaunchConfig launched(Map<String, String> environment, String... flags) {
        List<LaunchConfig> launched = new ArrayList<>();
        int status = new LaunchCommand(environment, System.out, System.err, config -> {
                    launched.add(config);
                    return 0;
                })
                .run(Lists.asList("--isolate-subnets=false", "--db-prefix=" + state.resolve("weave"), flags));
        assertThat(status).isZero();
        return launched.get(0);
    }
}
