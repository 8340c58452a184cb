package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Filter;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirewallReaderKernelTest {
    @TempDir
    private Path folder;

    /** As after a start without a network. */
    @Test
    void hostWithoutPeersAndRoutesIsRead() throws IOException {
        KernelAccess.requireRoot();
        HostResourceNames parts = new HostResourceNames("weave", "datapath", folder + "/weave");
        try (NetworkNamespace own = NetworkNamespace.create()) {
            Filter filter = own.call(
                    () -> FirewallReader.read(NetlinkKernel.host(), parts, 6783, List.of(), false, Path.of("/")));

            assertThat(filter.rules()).isPresent();
            assertThat(filter.cuts()).isEmpty();
            assertThat(filter.blocks()).isEmpty();
        }
    }
}
