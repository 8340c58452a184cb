package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.Arm64Host;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Runs the files of the arm64 image on Debian's arm64 kernel with pages of 16 kB, under emulation. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.ARM64_ARTIFACTS, Need.ARM64_ROOT})
class Arm64ImageIT {
    /** Copies the image, and adds a script that mounts what a container runtime would and runs a command inside. */
    private static final String UNPACK = """
            cp -a /project/target/image-arm64/root /image
            cat >/image/enter <<'END'
            #!/bin/sh -e
            for directory in proc sys dev run usr/lib/modules; do mount --rbind /$directory /image/$directory; done
            FASTDP_JAVA_HOME=/opt/java exec chroot /image "$@"
            END
            chmod +x /image/enter
            """;

    private static final String ENTER = "unshare --mount /image/enter ";

    @Test
    void podsTalkThroughAKernelWithLargePages() throws IOException {
        try (Arm64Host host = Arm64Host.boot(16)) {
            assertThat(host.shell("uname -m; getconf PAGESIZE").lines()).containsExactly("aarch64", "16384");
            host.shell(UNPACK);
            Arm64Checks fastdp = new Arm64Checks(host, ENTER + "/opt/fastdp/bin/fastdp");

            fastdp.assertUsesClassData();
            assertThat(host.shell("echo '{}' | CNI_COMMAND=VERSION " + ENTER + "/usr/lib/fastdp/cni/portmap"))
                    .contains("supportedVersions");
            fastdp.assertKernelForwards(true);
        }
    }
}
