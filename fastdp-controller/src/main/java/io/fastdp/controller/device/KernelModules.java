package io.fastdp.controller.device;

import io.fastdp.base.process.ChildProcess;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads kernel modules with {@code modprobe}. Stateless.
 *
 * <p>Tunnel modules are loaded before the first openvswitch vport needs them, to avoid a deadlock. The kernel would
 * otherwise load them on demand while it holds a lock of generic netlink. A module that registers its own netlink
 * family needs the same lock, and would wait forever.
 */
public final class KernelModules {
    private static final Logger LOG = LoggerFactory.getLogger(KernelModules.class);

    /** The IANA port of VXLAN. The link is never set up, so it does not listen. */
    private static final int ANY_PORT = 4789;

    /** Bit of {@code linux/capability.h}. */
    private static final int CAP_SYS_MODULE = 16;

    private static final Path LOADED = Path.of("/sys/module");
    private static final Duration MODPROBE_TIMEOUT = Duration.ofSeconds(10);

    private KernelModules() {}

    /** Loads the modules where possible. A container without {@code modprobe} may run on a kernel that has them. */
    public static void load(RouteNetlink route) throws NetlinkException {
        if (isLoaded("openvswitch") && isLoaded("vport_vxlan")) {
            // Skips the processes and probe links below, which take a considerable part of the agent's start.
            return;
        }
        load("openvswitch", MODPROBE_TIMEOUT);
        // Linux 7.3 has no such module, and needs only the one that the link loads.
        load("vport-vxlan", MODPROBE_TIMEOUT);
        // Loads the tunnel code through rtnetlink, which can load modules without that deadlock.
        hasVxlan(route);
    }

    /** Whether this process has the capability to load modules. */
    public static boolean mayLoad() {
        return NetAdminCapability.has(CAP_SYS_MODULE);
    }

    /** Built-in modules are not always listed; loading them again is harmless. */
    public static boolean isLoaded(String module) {
        return Files.isDirectory(LOADED.resolve(module.replace('-', '_')));
    }

    /**
     * Runs the host's {@code modprobe}, unless the module is loaded.
     *
     * @return whether the module was loaded, or {@code modprobe} succeeded
     */
    public static boolean load(String module, Duration timeout) {
        if (isLoaded(module)) {
            return true;
        }
        try {
            ProcessBuilder modprobe = new ProcessBuilder("modprobe", module)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            return new ChildProcess(modprobe).run(timeout).status() == 0;
        } catch (TimeoutException e) {
            LOG.warn("modprobe {} timed out; continuing without the module", module);
        } catch (IOException e) {
            LOG.debug("no modprobe: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /**
     * Whether the kernel creates a VXLAN device. It loads the module by itself. No other agent may be starting.
     *
     * @return false if the kernel answers that it has no VXLAN
     */
    public static boolean hasVxlan(RouteNetlink route) throws NetlinkException {
        try {
            route.links().create(LinkSpec.vxlan(DeviceNames.PROBE, ANY_PORT));
        } catch (NetlinkException e) {
            // The vport's request reports missing modules.
            LOG.debug("vxlan probe: {}", e.getMessage());
            return !e.is(Errno.EOPNOTSUPP);
        }
        try {
            route.links().delete(DeviceNames.PROBE);
        } catch (NetlinkException e) {
            // Repeated, because a start that fails is to leave no device.
            route.links().delete(DeviceNames.PROBE);
            throw e;
        }
        return true;
    }
}
