package io.fastdp.controller.datapath.selection;

import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks periodically whether the openvswitch kernel module has become available, and then restarts the agent so that
 * it can switch to openvswitch. {@link DataPathSelector} makes the same check when the agent starts, so a restart
 * happens only if the kernel has changed since then.
 */
record OpenvswitchModuleWatch(NetlinkKernel kernel, Runnable restart) implements KernelScheduler.KernelWork {
    /** Each check makes the kernel run modprobe. */
    static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(OpenvswitchModuleWatch.class);

    @Override
    public void run() throws NetlinkException {
        try {
            OdpClient.open(kernel).close();
        } catch (OdpUnavailableException e) {
            return;
        }
        LOG.info("The openvswitch module is now loaded; restarting the agent to use it");
        restart.run();
    }
}
