package io.fastdp.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the manual keeps every flag, variable, metric, path and command that users look up in it. */
@Tag("slow")
class DocumentedNamesTest {

    private static final Path ROOT = Path.of("..");
    private static final Path NAMES = Path.of("src/test/resources/documented-names.txt");

    @Test
    void whatUsersOfTheLastReleaseLookedUpIsStillNamed() throws IOException {
        String manual = manual();

        List<String> missing = names().filter(name -> !isIn(manual, name)).toList();

        assertThat(missing).isEmpty();
    }

    private static Stream<String> names() throws IOException {
        return Files.readAllLines(NAMES).stream().filter(line -> !line.isBlank() && !line.startsWith("#"));
    }

    /** As a whole: {@code --host} is not named by {@code --host-root}. */
    private static boolean isIn(String manual, String name) {
        return Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "(?![\\w-])")
                .matcher(manual)
                .find();
    }

    private static String manual() throws IOException {
        StringBuilder manual = new StringBuilder(Files.readString(ROOT.resolve("README.md")));
        try (Stream<Path> pages =
                Files.walk(ROOT.resolve("docs")).filter(page -> !page.startsWith(ROOT.resolve("docs/adr")))) {
            for (Path page :
                    pages.filter(file -> file.toString().endsWith(".md")).toList()) {
                manual.append('\n').append(Files.readString(page));
            }
        }
        return manual.toString();
    }
}
