package io.fastdp.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the documents' links, script names and references to ADRs. */
@Tag("slow")
class DocumentsTest {

    private static final Path ROOT = Path.of("..");
    private static final Path DECISIONS = ROOT.resolve("docs/adr");
    private static final Pattern SCRIPT = Pattern.compile("scripts/[a-z0-9][a-z0-9/-]*[a-z0-9](?:\\.[a-z0-9]+)?");
    private static final Pattern TEST_CLASS = Pattern.compile("`(\\w+(?:IT|Test))`");
    private static final Pattern TITLE = Pattern.compile("# (\\d+)\\. (.+)");

    /** As in "ADR 7, 20", where a comment may break the line after the first word, or in the path docs/adr/0007. */
    private static final Pattern DECISION = Pattern.compile("(?:\\bADR[\\s*]+|\\badr/)(\\d+(?:, \\d+)*)");

    private final LinkChecker checker;

    DocumentsTest() throws IOException {
        checker = new LinkChecker(ROOT);
    }

    @Test
    void linksLeadToFilesAndHeadingsThatExist() throws IOException {
        assertThat(checker.brokenLinks()).isEmpty();
    }

    @Test
    void pagesThatCodeAndScriptsNameExist() throws IOException {
        assertThat(checker.brokenPaths()).isEmpty();
    }

    @Test
    void readmeLinksToEveryPage() throws IOException {
        assertThat(checker.pagesMissingFromReadme()).isEmpty();
    }

    @Test
    void scriptsThatAreNamedExist() throws IOException {
        List<String> missing = new ArrayList<>();

        for (Path document : checker.files(".md")) {
            SCRIPT.matcher(Files.readString(document))
                    .results()
                    .map(MatchResult::group)
                    .filter(script ->
                            !Files.exists(ROOT.resolve(script)) && !Files.exists(ROOT.resolve(script + ".sh")))
                    .forEach(script -> missing.add(document + " names " + script));
        }

        assertThat(missing).isEmpty();
    }

    @Test
    void eachRowOfTheSecurityModelNamesTestsThatExist() throws IOException {
        Set<String> classes = checker.files(".java").stream()
                .map(MoreFiles::getNameWithoutExtension)
                .collect(Collectors.toSet());

        List<String> rows = Files.readAllLines(ROOT.resolve("docs/operate/security.md")).stream()
                .dropWhile(line -> !line.startsWith("|---"))
                .skip(1)
                .takeWhile(line -> line.startsWith("|"))
                .toList();

        assertThat(rows)
                .isNotEmpty()
                .allSatisfy(row -> assertThat(TEST_CLASS.matcher(row).results().map(each -> each.group(1)))
                        .isNotEmpty()
                        .isSubsetOf(classes));
    }

    @Test
    void decisionsHaveTheirSectionsAndAreListed() throws IOException {
        String list = Files.readString(DECISIONS.resolve("README.md"));

        for (Path record : decisions()) {
            String name = record.getFileName().toString();
            List<String> lines = Files.readAllLines(record);
            Matcher title = TITLE.matcher(lines.get(0));
            assertThat(title.matches()).as(name + ": " + lines.get(0)).isTrue();
            assertThat(Integer.parseInt(title.group(1))).as(name).isEqualTo(number(name));
            assertThat(list.lines()).contains("* [" + title.group(1) + "](" + name + ") " + title.group(2));
            assertThat(lines).as(name).contains("## Context", "## Decision", "## Consequences");
        }
    }

    @Test
    void decisionsThatAreNamedExist() throws IOException {
        List<Integer> existing = decisions().stream()
                .map(record -> number(record.getFileName().toString()))
                .toList();
        List<Path> files = new ArrayList<>(checker.files(".md"));
        files.addAll(checker.files(".java"));
        List<String> missing = new ArrayList<>();

        for (Path file : files) {
            DECISION.matcher(Files.readString(file))
                    .results()
                    .flatMap(named -> Stream.of(named.group(1).split(", ")))
                    .filter(number -> !existing.contains(Integer.valueOf(number)))
                    .forEach(number -> missing.add(file + " names ADR " + number));
        }

        assertThat(existing).isNotEmpty().doesNotHaveDuplicates();
        assertThat(missing).isEmpty();
    }

    private static List<Path> decisions() throws IOException {
        return markdown(DECISIONS).stream()
                .filter(file -> !file.endsWith("README.md"))
                .toList();
    }

    /** Returns the number with which the file name of an ADR begins. */
    private static int number(String name) {
        return Integer.parseInt(name.substring(0, 4));
    }

    private static List<Path> markdown(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }
}
