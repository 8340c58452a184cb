package io.fastdp.agent.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** docs/reference/configuration.md and the flags must not drift apart: an operator reads the one and types the other. */
class ConfigurationDocumentTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "reference", "configuration.md");
    private static final Pattern FLAG_ROW =
            Pattern.compile("(?m)^\\| `(--?[A-Za-z0-9-]+)` \\| (off|on|–|`.*?`) \\| [^|\\s]");
    private static final Pattern VARIABLE = Pattern.compile("(?m)^\\| `([A-Z0-9_]+)` \\| `--([a-z0-9-]+)` \\|");
    private static final Pattern WITHOUT_EFFECT = Pattern.compile("(?ms)^## Flags without effect$(.*?)^## ");
    private static final Pattern LISTED_FLAG = Pattern.compile("`(--?[A-Za-z0-9-]+)`");

    @Test
    void everyFlagWithEffectHasARowWithItsDefaultAndMeaning() throws IOException {
        List<String> listed = matches(FLAG_ROW, Files.readString(DOCUMENT))
                .map(row -> row.group(1) + " " + row.group(2))
                .toList();

        List<String> expected = flags(LaunchFlag::hasEffect)
                .map(flag -> flag.dashed() + " " + defaultCell(flag))
                .toList();

        assertThat(listed).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void everyFlagWithoutEffectIsListedAsSuch() throws IOException {
        String section = matches(WITHOUT_EFFECT, Files.readString(DOCUMENT))
                .findFirst()
                .orElseThrow()
                .group(1);

        List<String> listed =
                matches(LISTED_FLAG, section).map(flag -> flag.group(1)).toList();

        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(
                        flags(flag -> !flag.hasEffect()).map(LaunchFlag::dashed).toList());
    }

    @Test
    void everyVariableHasARowWithItsFlag() throws IOException {
        List<String> listed = matches(VARIABLE, Files.readString(DOCUMENT))
                .map(row -> row.group(1) + " " + row.group(2))
                .toList();

        assertThat(listed)
                .containsExactlyElementsOf(Arrays.stream(LaunchVariable.values())
                        .map(variable -> variable.name() + " " + variable.flag().flagName())
                        .toList());
    }

    private static String defaultCell(LaunchFlag flag) {
        if (flag.kind() == LaunchFlag.Kind.SWITCH) {
            return flag.defaultValue().equals("true") ? "on" : "off";
        }
        return flag.defaultValue().isEmpty() ? "–" : "`" + flag.defaultValue() + "`";
    }

    private static Stream<LaunchFlag> flags(Predicate<LaunchFlag> which) {
        return Arrays.stream(LaunchFlag.values()).filter(which);
    }

    private static Stream<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results();
    }
}
