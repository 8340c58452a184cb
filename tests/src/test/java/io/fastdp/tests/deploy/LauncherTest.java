package io.fastdp.tests.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the script {@code bin/fastdp} with a fake Java that prints its arguments and the password in its environment.
 */
class LauncherTest {

    private static final Path SCRIPT = Path.of("..", "agent", "src", "dist", "bin", "fastdp");

    @TempDir
    Path directory;

    @BeforeEach
    void aJava() throws IOException {
        Files.createDirectory(directory.resolve("bin"));
        Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        Path java = Files.writeString(directory.resolve("bin/java"), """
                #!/bin/sh
                tr '\\0' '|' </proc/$$/cmdline
                echo
                printf '%s\\n' "$WEAVE_PASSWORD"
                """);
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "launch|--password=two words|--mtu=1400|peer",
                "launch|--mtu=1400|-password|two words|peer",
                "launch|--mtu=1400|peer|--password=first|--password|two words",
                "kube-launch|--mtu=1400|--password=two words|peer"
            })
    void aPasswordIsInTheEnvironmentAndNotInTheProcessList(String line) throws Exception {
        List<String> printed = run(line.split("\\|"));

        assertThat(printed.get(0)).contains("Main|" + line.substring(0, line.indexOf('|')) + "|--mtu=1400|peer|");
        assertThat(printed.get(0)).doesNotContain("password", "words", "first");
        assertThat(printed.get(1)).isEqualTo("two words");
    }

    @Test
    void aBlankOneStillOverridesTheEnvironmentAndAMissingOneIsLeftToTheProgram() throws Exception {
        assertThat(run("launch", "--password=", "peer").get(0)).endsWith("|launch|peer|--password=|");
        assertThat(run("launch", "peer", "--password").get(0)).endsWith("|launch|peer|--password|");
        assertThat(run("launch", "peer")).last().isEqualTo("of the environment");
    }

    /** That program is replaced by an update of Java, and then refuses to serve a running agent. */
    @Test
    void programsAreStartedWithoutAHelperProgram() throws Exception {
        assertThat(run("launch").get(0)).contains("|-Djdk.lang.Process.launchMechanism=FORK|");
    }

    /** The JVM uses the last value of a property. */
    @Test
    void theUsersOptionsFollowTheDefaults() throws Exception {
        assertThat(run("launch").get(0)).containsSubsequence("|-Djdk.lang.Process.launchMechanism=", "|-Dof=user|");
    }

    @Test
    void anOlderJavaIsRefusedByName() throws Exception {
        Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"21.0.8\"\n");

        assertThat(run(SCRIPT, 1, "status"))
                .singleElement()
                .asString()
                .contains("is Java 21.0.8; ", "Java 25 or later");
    }

    /** A host's settings may still name the Java that an earlier package has used. */
    @Test
    void theInstallationsOwnJavaTakesPrecedence(@TempDir Path home) throws Exception {
        Path script =
                Files.copy(SCRIPT, Files.createDirectory(home.resolve("bin")).resolve("fastdp"));
        Files.createDirectory(home.resolve("java"));
        Files.move(directory.resolve("bin"), home.resolve("java/bin"));
        Files.move(directory.resolve("release"), home.resolve("java/release"));

        assertThat(run(script, 0, "status").get(0)).contains("/java/bin/java|");
    }

    private List<String> run(String... arguments) throws IOException, InterruptedException {
        return run(SCRIPT, 0, arguments);
    }

    private List<String> run(Path script, int status, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(script.toString()));
        command.addAll(Arrays.asList(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("FASTDP_JAVA_HOME", directory.toString());
        builder.environment().put("FASTDP_JAVA_OPTS", "-Dof=user");
        builder.environment().put("WEAVE_PASSWORD", "of the environment");
        Process process = builder.start();
        List<String> lines = new String(process.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
        assertThat(process.waitFor()).as(lines.toString()).isEqualTo(status);
        return lines;
    }
}
