package io.fastdp.agent.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.config.PasswordSource;
import io.fastdp.controller.config.Secret;
import io.fastdp.feature.flag.FlagException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running agent's passwords follow real files. */
class PasswordReaderTest {
    private Path file;
    private Path next;
    private PasswordSource source;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        file = Files.writeString(directory.resolve("password"), "old\n");
        next = directory.resolve("password.next");
        open();
    }

    private void open() throws FlagException {
        FlagValues values = FlagParser.parse(List.of("--password-file=" + file));
        source = PasswordReader.open(values, LaunchCommand.readPassword(values)).orElseThrow();
    }

    private List<String> afterPolls(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            source.poll();
        }
        return source.current().accepted().stream().map(Secret::reveal).toList();
    }

    @Test
    void changeNeedsTwoIdenticalReads() throws IOException {
        Files.writeString(next, "ne");
        assertThat(afterPolls(1)).containsExactly("old");
        Files.writeString(next, "\ufeffnew\r\n");
        assertThat(afterPolls(1)).containsExactly("old");
        assertThat(afterPolls(1)).containsExactly("old", "new");

        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
        assertThat(afterPolls(1)).containsExactly("old", "new");
        assertThat(afterPolls(1)).containsExactly("new");
    }

    @Test
    void unreadableFileOrTheLossOfBothKeepsThePasswords() throws IOException {
        Files.writeString(next, "new");
        afterPolls(2);

        Files.writeString(file, "");
        assertThatThrownBy(source::poll).hasMessageContaining("is empty");
        Files.delete(file);
        Files.delete(next);
        assertThatThrownBy(source::poll).hasMessage("There is no password file " + file);

        assertThat(afterPolls(0)).containsExactly("old", "new");
    }

    @Test
    void secondFileAloneIsEnoughAlsoForAStart() throws Exception {
        Files.writeString(next, "new");
        afterPolls(2);
        Files.delete(file);

        assertThat(afterPolls(2)).containsExactly("new");
        open();
        assertThat(afterPolls(0)).containsExactly("new");
    }

    @Test
    void onlyPasswordStaysAcceptedWhenItIsOverwritten() throws IOException {
        Files.writeString(file, "new");
        assertThat(afterPolls(2)).containsExactly("old", "new");
        assertThat(source.current().keepsReplaced()).isTrue();

        Files.writeString(file, "old");
        assertThat(afterPolls(2)).containsExactly("old");
    }
}
