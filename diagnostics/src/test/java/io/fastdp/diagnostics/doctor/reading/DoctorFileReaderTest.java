package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.reading.NodeReadings.HostFiles;
import io.fastdp.diagnostics.host.CniDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DoctorFileReaderTest {
    @TempDir
    private Path root;

    private void write(String file, String content) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, content);
    }

    @Test
    void pluginsAreInTheOrderOfRuntimes() throws IOException {
        write("etc/cni/net.d/10-weave.conflist", "{\"plugins\":[{\"type\":\"weave-net\"}]}");
        write("etc/cni/net.d/05-bridge.conf", "{\"type\":\"bridge\"}");
        write("etc/cni/net.d/00-off.conf.disabled", "");

        HostFiles files = new DoctorFileReader(root, CniDirectories.USUAL)
                .read(root + "/weave", List.of(), new DoctorScan(DoctorTimeout.DEFAULT, what -> {}));

        assertThat(files.plugins()).containsExactly("05-bridge.conf", "10-weave.conflist");
        assertThat(files.ours()).contains("10-weave.conflist");
    }

    @Test
    void diskProbeLeavesNoFile() throws IOException {
        HostFiles files = new DoctorFileReader(root, CniDirectories.USUAL)
                .read(root + "/weave", List.of(), new DoctorScan(DoctorTimeout.DEFAULT, what -> {}));

        assertThat(files.unwritable()).isEmpty();
        assertThat(files.free()).isPositive();
        try (Stream<Path> left = Files.list(root)) {
            assertThat(left).isEmpty();
        }
    }

    @Test
    void flagsOfTheServiceAreRead() throws IOException {
        write("etc/fastdp/fastdp.env", "FASTDP_PEERS=\"a b\"\nFASTDP_FLAGS=\"--no-fastdp --host-rules=off\"\n");

        assertThat(new DoctorFileReader(root, CniDirectories.USUAL).flags())
                .containsExactly("--no-fastdp", "--host-rules=off");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"--nickname=\\\"rack 4\\\" --no-fastdp\"",
                "'--nickname=\"rack 4\" --no-fastdp'",
                "--nickname=\"rack 4\" --no-fastdp",
                "\"--nickname='rack 4' --no-fastdp\"\r"
            })
    void flagsOfTheServiceMayHaveQuotes(String value) throws IOException {
        write("etc/fastdp/fastdp.env", "FASTDP_FLAGS=" + value + "\n");

        assertThat(new DoctorFileReader(root, CniDirectories.USUAL).flags())
                .containsExactly("--nickname=rack 4", "--no-fastdp");
    }
}
