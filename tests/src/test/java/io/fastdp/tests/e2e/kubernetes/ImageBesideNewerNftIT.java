package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.shipped.BundleArchive;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The image's nft is that of Debian 12, and a node's can be newer. This node has that of Debian 13. */
@AnyConfiguration(repeatedInMain = false)
@Needs({Need.IMAGE, Need.SYSTEMD_ROOT})
@Thorough
class ImageBesideNewerNftIT {
    @Test
    void setOfTheNodeDoesNotCostTheBundleItsOtherTables() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            String debian = lab.directory("debian").toString();
            Lab.shell("tar -C " + debian + " -xf \"${FASTDP_SYSTEMD_ROOT:?}\" --wildcards --no-wildcards-match-slash"
                            + " ./usr/sbin/nft './lib*' './usr/lib*/ld-*' './usr/lib/*-linux-gnu/*.so*'")
                    .orFail();
            node.run("chroot", debian, "/usr/sbin/nft", "table ip newer { set hosts { type ipv4_addr; }; }")
                    .orFail();

            BundleArchive bundle = ImageBundleIT.collect(node);

            bundle.assertCompleteBut();
            assertThat(bundle.part("kernel/nftables.txt")).contains("table ip newer");
        }
    }
}
