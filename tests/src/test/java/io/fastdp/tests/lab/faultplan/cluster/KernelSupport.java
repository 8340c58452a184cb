package io.fastdp.tests.lab.faultplan.cluster;

import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;

/** What the lab's kernel offers. The kernel itself is asked, so an agent cannot excuse a feature that it failed to start. */
public record KernelSupport(boolean nftables, boolean esp, boolean tcx) {
    static KernelSupport probe() {
        try {
            return new KernelSupport(
                    Lab.shell("unshare -n nft 'table inet t { chain c { type filter hook input priority 0; }; };"
                                    + " table bridge t { chain c { type filter hook input priority 0; }; }'")
                            .succeeded(),
                    Environment.encryptedOverlay().equals("fastdp"),
                    new Tcx().isSupported());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
