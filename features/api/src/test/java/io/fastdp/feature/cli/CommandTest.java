package io.fastdp.feature.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Parsing and usage lines follow from the declaration of a command. */
class CommandTest {
    private static final CommandOption NAMESPACE =
            new CommandOption.Declared("-n, --namespace NAMESPACE", "default", "");
    private static final CommandSyntax POLICY = new CommandSyntax.Declared(
            "policy",
            List.of(
                    CommandSyntax.form("", new CommandOption.Declared("--all", "")),
                    CommandSyntax.form("explain"),
                    CommandSyntax.form("check", NAMESPACE)));

    @ParameterizedTest
    @EnumSource(Command.class)
    void noSpellingHasTwoMeaningsInOneCommand(Command command) {
        assertThat(command.options()).flatMap(CommandOption::spellings).doesNotHaveDuplicates();
    }

    @Test
    void usageLinesPlaceOptionsAndShowTheirDefaults() {
        assertThat(Command.BUNDLE.usageLines())
                .containsExactly(
                        "bundle [--anonymous] [--db-prefix /weavedb/weave] [--timeout TIME] [--node NODE | --all] [FILE]");
        assertThat(Command.PRIME.usageLines()).containsExactly("prime [--timeout TIME]");
    }

    @ParameterizedTest
    @CsvSource({"file, default", "-n a, a", "--namespace=b, b", "-n a --namespace b, a"})
    void aValueComesFromEitherSpellingOrTheDefault(String line, String value) throws UsageException {
        Arguments read = POLICY.parse("check", List.of(line.split(" ", -1)));

        assertThat(read.value(NAMESPACE)).isEqualTo(value);
    }

    @Test
    void aSubcommandRejectsTheOptionsOfAnother() {
        assertThatThrownBy(() -> POLICY.parse("explain", List.of("--all")))
                .hasMessageStartingWith("unknown option --all");
    }
}
