package io.fastdp.base.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AgentFileTest {
    @TempDir
    Path directory;

    private String[] leftAfter(AgentFile.Lifetime ended, String... names) throws IOException {
        for (String name : names) {
            Files.createFile(directory.resolve(name));
        }
        AgentFile.removeAll(directory + "/", ended);
        return directory.toFile().list();
    }

    @Test
    void resetRemovesEveryGenerationButNoBackup() throws IOException {
        assertThat(leftAfter(
                        AgentFile.Lifetime.UNTIL_RESET,
                        "kubeadm-network.old",
                        "names.changes",
                        "password-use",
                        "fixed-addresses",
                        "ipam.journal.bak",
                        "data.db"))
                .containsExactlyInAnyOrder("ipam.journal.bak", "data.db");
    }

    @Test
    void nodeThatJoinsAnewKeepsOnlyItsIdentity() throws IOException {
        assertThat(leftAfter(AgentFile.Lifetime.UNTIL_REJOIN, "owners", "state.json.changes", "data.db", "peer-name"))
                .containsExactly("peer-name");
    }

    @ParameterizedTest
    @EnumSource
    void manualListsTheFile(AgentFile file) {
        assertThat(Path.of("../docs/reference/node.md"))
                .content(StandardCharsets.UTF_8)
                .contains("`" + file.path("<db-prefix>") + "`");
    }
}
