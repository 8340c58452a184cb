package io.fastdp.guard;

import static io.fastdp.guard.owner.TestAddresses.ranked;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.guard.owner.PortAllocation;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedOwnersTest {
    private static final SavedOwners SAVED = new SavedOwners(
            "boot",
            List.of(new PortAllocation(
                    new LinkIndex(7), "vethwepl1", 5, ranked(5, "10.32.0.5", "fd00::5", "02:00:00:00:00:07"))),
            List.of(new byte[] {1, 2}));

    private final OpenProblems problems = new OpenProblems();

    @TempDir
    private Path folder;

    @Test
    void aPendingChangeIsWrittenWhenTheWriterCloses() {
        try (DeferredWriter store = open()) {
            store.saveWithin(Duration.ofHours(1));
        }

        assertThat(SavedOwners.load(file()).encode()).isDeepEqualTo(SAVED.encode());
    }

    @Test
    void aFileOfAnUnknownFormatIsMovedAside() throws IOException {
        file().write(new byte[] {2});

        assertThat(SavedOwners.load(file())).isEqualTo(SavedOwners.NONE);

        assertThat(folder.resolve("owners.damaged")).exists();
    }

    @Test
    void aFailedWriteIsAProblem() throws IOException {
        Files.createDirectory(folder.resolve("owners.new"));

        try (DeferredWriter store = open()) {
            store.saveWithin(Duration.ZERO);
        }

        assertThat(problems.all()).map(Problem::code).containsExactly(ProblemCode.STATE_NOT_SAVED);
    }

    @Test
    void malformedContentIsRefusedWithOneException() {
        assertThat(Fuzzing.run(1, List.of(Bytes.concat(SAVED.encode())), IOException.class, SavedOwners::decode))
                .isPositive();
    }

    private DeferredWriter open() {
        return new DeferredWriter(file(), "test", problems, "owners are lost", SAVED::encode);
    }

    private StateFile file() {
        return new StateFile(folder.resolve("owners"));
    }
}
