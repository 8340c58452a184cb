package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.Arm64Host;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Installs the arm64 package on Debian's arm64 kernel, under emulation. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.ARM64_ARTIFACTS, Need.ARM64_ROOT})
class Arm64PackageIT {
    @Test
    void podsTalkThroughTheKernelPlainAndEncrypted() throws IOException {
        try (Arm64Host host = Arm64Host.boot(4)) {
            assertThat(host.shell("dpkg --install /project/target/package-arm64/*.deb"))
                    .contains("fastdp is installed")
                    .doesNotContain("start slowly");
            Arm64Checks fastdp = new Arm64Checks(host, "fastdp");

            fastdp.assertUsesClassData();
            assertThat(host.shell("echo '{}' | CNI_COMMAND=VERSION /opt/fastdp/bin/fastdp-cni"))
                    .contains("supportedVersions");
            fastdp.assertKernelForwards(false);
            fastdp.assertKernelForwards(true);
        }
    }
}
