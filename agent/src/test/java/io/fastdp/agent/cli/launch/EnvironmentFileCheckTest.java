package io.fastdp.agent.cli.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.diagnostics.host.EnvironmentFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentFileCheckTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "export WEAVE_PASSWORD=s3cret",
                "\ufeffWEAVE_PASSWORD=s3cret",
                "\u00a0WEAVE_PASSWORD_FILE=/s3cret",
                "WEAVE_PASSWORD: s3cret",
                "weave_password=s3cret",
                "--password s3cret",
                "FASTDP_FLAGS=a WEAVE_PASSWORD=s3cret",
                "FASTDP_FLAGS=a \\\nWEAVE_PASSWORD=s3cret",
                "FASTDP_FLAGS=\"a\nWEAVE_PASSWORD=\"s3cret\"",
                "FASTDP_FLAGS='a\nWEAVE_PASSWORD=s3cret",
                "FASTDP_FLAGS=a \\\r\n --password=s3cret\r\n",
                "FASTDP_FLAGS=\u201c--password=s3cret\u201d"
            })
    void aLostPasswordPreventsTheStart(String text) throws IOException {
        Map<String, String> environment = environment(text.getBytes(UTF_8));

        assertThatThrownBy(() -> EnvironmentFileCheck.ofService(List.of(), environment))
                .hasMessageContaining("fastdp.env, line 1: ")
                .hasMessageNotContaining("s3cret");
        assertThat(new LaunchCommand(environment, System.out, System.err, config -> 0).run(List.of("--name=::1")))
                .isEqualTo(1);
    }

    @Test
    void aPasswordInUtf16PreventsTheStart() throws IOException {
        Map<String, String> environment = environment("WEAVE_PASSWORD=s3cret".getBytes(StandardCharsets.UTF_16));

        assertThatThrownBy(() -> EnvironmentFileCheck.ofService(List.of(), environment))
                .hasMessageContaining("UTF-16");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "export WEAVE_MTU=1400",
                "\ufeffWEAVE_MTU=1400",
                "FASTDP_FLAGS=$MORE",
                "FASTDP_FLAGS=a # no password",
                "\ufeff\ufeff# WEAVE_PASSWORD=old"
            })
    void otherMisreadLinesAreWarnings(String text) throws Exception {
        assertThat(EnvironmentFileCheck.ofService(List.of(), environment(text.getBytes(UTF_8))))
                .hasSize(1);
    }

    @Test
    void anIgnoredPasswordIsAWarningIfAnotherOneApplies() throws Exception {
        assertThat(EnvironmentFileCheck.ofService(
                        List.of("--password-file=/a"), environment("export WEAVE_PASSWORD=b".getBytes(UTF_8))))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {" FASTDP_FLAGS = a \r\n", "\ufeff# WEAVE_PASSWORD=old\nFASTDP_FLAGS='a'"})
    void whatSystemdReadsAsIntendedPasses(String text) throws Exception {
        assertThat(EnvironmentFileCheck.ofService(List.of(), environment(text.getBytes(UTF_8))))
                .isEmpty();
    }

    @Test
    void theUnitNamesItsFile() throws IOException {
        assertThat(Files.readAllLines(Path.of("../deploy/host/fastdp.service")))
                .contains("Environment=" + EnvironmentFileCheck.VARIABLE + "=/" + EnvironmentFile.OF_SERVICE);
    }

    @Test
    void passwordFileBesideAFileWithoutVariablesStopsTheStart() throws Exception {
        Map<String, String> empty = environment("# nothing\n".getBytes(UTF_8));
        assertThat(EnvironmentFileCheck.ofService(List.of(), empty)).isEmpty();

        Files.writeString(directory.resolve("password"), "s3cret");

        assertThatThrownBy(() -> EnvironmentFileCheck.ofService(List.of(), empty))
                .hasMessageContaining("sets no variable");
        assertThat(EnvironmentFileCheck.ofService(List.of("--password-file=/a"), empty))
                .isEmpty();
    }

    @Test
    void unusedPasswordFileIsAWarning() throws Exception {
        Files.writeString(directory.resolve("password"), "s3cret");

        assertThat(EnvironmentFileCheck.ofService(List.of(), environment("FASTDP_FLAGS=a".getBytes(UTF_8))))
                .singleElement()
                .matches(warning -> warning.what().contains("password is not used"));
    }

    private Map<String, String> environment(byte[] content) throws IOException {
        Path file = Files.write(directory.resolve("fastdp.env"), content);
        return Map.of(EnvironmentFileCheck.VARIABLE, file.toString(), "FASTDP_FLAGS", "a");
    }
}
