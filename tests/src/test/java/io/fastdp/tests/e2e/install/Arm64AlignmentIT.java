package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that every program and library that we ship for arm64 can be loaded by a kernel with pages of 64 kB, and so
 * with any smaller ones. The offsets are those of {@code Elf64_Ehdr} and {@code Elf64_Phdr} in {@code elf.h}.
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs(Need.ARM64_ARTIFACTS)
class Arm64AlignmentIT {
    private static final long LARGEST_PAGE = 64 * 1024;
    private static final int ELF_MAGIC = 0x464c457f;
    private static final short EM_AARCH64 = 183;
    private static final int PT_LOAD = 1;
    private static final Path TARGET = Environment.installation().resolveSibling("target");

    private static final List<String> OURS =
            List.of("fastdp-cni", "fastdp-docker", "libjffi-1.2.so", "libnetty_transport_native_epoll_aarch_64.so");

    @Test
    void thePackageSuitsEveryPageSize(@TempDir Path folder) throws IOException {
        Lab.shell("dpkg-deb -x " + TARGET + "/package-arm64/*.deb " + folder).orFail();

        assertThat(checkElfFiles(folder)).containsAll(OURS);
    }

    @Test
    void theArchiveSuitsEveryPageSize(@TempDir Path folder) throws IOException {
        Lab.shell("tar -C " + folder + " -xzf " + TARGET + "/package-arm64/*.tar.gz")
                .orFail();

        assertThat(checkElfFiles(folder)).containsAll(OURS);
    }

    @Test
    void theImageSuitsEveryPageSize() throws IOException {
        assertThat(checkElfFiles(TARGET.resolve("image-arm64/root")))
                .containsAll(OURS)
                .contains("libjvm.so", "libc.so.6", "xtables-nft-multi")
                .anyMatch(name -> name.startsWith("libsodium.so"));
    }

    /** Returns the names of the files that it checked. The libraries for amd64 are shipped too, but never loaded. */
    private static List<String> checkElfFiles(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS))
                    .filter(each -> !each.toString().matches(".*/lib/native/.*x86_64.*"))
                    .toList()) {
                ByteBuffer elf = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
                if (elf.limit() >= Integer.BYTES && elf.getInt(0) == ELF_MAGIC) {
                    checkSegments(file, elf);
                    names.add(file.getFileName().toString());
                }
            }
        }
        return names;
    }

    private static void checkSegments(Path file, ByteBuffer elf) {
        assertThat(elf.getShort(18)).as("e_machine of %s", file).isEqualTo(EM_AARCH64);
        for (int segment = 0; segment < elf.getShort(56); segment++) {
            int at = (int) elf.getLong(32) + segment * elf.getShort(54);
            if (elf.getInt(at) == PT_LOAD) {
                assertThat(elf.getLong(at + 48)).as("p_align in %s", file).isGreaterThanOrEqualTo(LARGEST_PAGE);
                assertThat((elf.getLong(at + 16) - elf.getLong(at + 8)) % LARGEST_PAGE)
                        .as("p_vaddr - p_offset in %s", file)
                        .isZero();
            }
        }
    }
}
