package io.fastdp.agent.cli.install;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DockerNameServerTest {
    private static final String AGENT = "172.17.0.1";

    @TempDir
    Path root;

    private final ByteArrayOutputStream notes = new ByteArrayOutputStream();
    private DockerNameServer docker;
    private Path settings;

    @BeforeEach
    void createHost() throws IOException {
        docker = new DockerNameServer(
                new InstallHost(root, true, command -> Optional.of("42\n"), List::of),
                new PrintStream(notes, true, UTF_8));
        Files.createDirectories(root.resolve("etc/fastdp"));
        settings = Files.createDirectories(root.resolve("etc/docker")).resolve("daemon.json");
        runDockerAs("/usr/bin/dockerd -H fd:// --dns-search example.org");
    }

    @Test
    void fileIsCreatedOnceAndRemovedAgain() throws IOException {
        assertThat(docker.adopt(AGENT)).isTrue();
        assertThat(docker.adopt(AGENT)).isFalse();
        assertThat(content()).isEqualTo("{\"dns\":[\"172.17.0.1\"]}");

        assertThat(docker.release()).isTrue();

        assertThat(settings).doesNotExist();
        assertThat(notes.toString(UTF_8)).isEmpty();
    }

    @Test
    void failedWriteIsTriedAgain() throws IOException {
        Files.delete(settings.getParent());
        Files.createFile(settings.getParent());
        assertThat(docker.adopt(AGENT)).isFalse();

        Files.delete(settings.getParent());

        assertThat(docker.adopt(AGENT)).isTrue();
    }

    @Test
    void otherSettingsTheLinkAndThePermissionsStay() throws IOException {
        String own = "{\"mtu\":1400,\"labels\":[\"café\"],\"debug\":null,\"builder\":{\"gc\":{\"enabled\":true}}}";
        Path target = Files.writeString(root.resolve("managed.json"), own + "\r\n");
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-r-----"));
        Files.createSymbolicLink(settings, target);

        assertThat(docker.adopt(AGENT)).isTrue();
        assertThat(docker.adopt("172.18.0.1")).isTrue();
        assertThat(content()).endsWith("\"dns\":[\"172.18.0.1\"]}");
        assertThat(docker.release()).isTrue();

        assertThat(content()).isEqualTo(own);
        assertThat(settings).isSymbolicLink();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                .isEqualTo("rw-r-----");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"dns\": []} | only if Docker uses the agent for DNS",
                "{\"dns\": [\"192.0.2.1\"]} | write {\"dns\": [\"172.17.0.1\"]} into /etc/docker/daemon.json",
                "{\"dns\": [\"172.17.0.1\", \"192.0.2.1\"]} | other name servers besides the agent",
                "{\"debug\": true,} | cannot make the agent Docker's DNS server",
                "[] | cannot make the agent Docker's DNS server"
            })
    void operatorsChoiceAndAMalformedFileOnlyGetANote(String text, String note) throws IOException {
        Files.writeString(settings, text);

        assertThat(docker.adopt(AGENT)).isFalse();
        assertThat(docker.release()).isFalse();

        assertThat(settings).hasContent(text);
        assertThat(notes.toString(UTF_8)).contains(note);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"dns\":[\"192.0.2.1\"]}"})
    void laterChangeByTheOperatorStays(String text) throws IOException {
        docker.adopt(AGENT);
        Files.writeString(settings, text);

        assertThat(docker.adopt(AGENT)).isFalse();
        assertThat(docker.release()).isFalse();

        assertThat(settings).hasContent(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dockerd --dns 192.0.2.1", "dockerd --dns=192.0.2.1", "dockerd --config-file=/x", "sh run"})
    void dockerWithOtherSourcesOfSettingsIsLeftAlone(String command) throws IOException {
        runDockerAs(command);

        assertThat(docker.adopt(AGENT)).isFalse();

        assertThat(settings).doesNotExist();
    }

    private void runDockerAs(String command) throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("proc/42")).resolve("cmdline"), command.replace(' ', '\0') + "\0");
    }

    private String content() throws IOException {
        return Files.readString(settings).replaceAll("\\s", "");
    }
}
