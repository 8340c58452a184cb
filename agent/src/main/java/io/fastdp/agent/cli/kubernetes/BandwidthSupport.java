package io.fastdp.agent.cli.kubernetes;

import io.fastdp.base.process.ChildProcess;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Redirects;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Decides whether a CNI configuration can name the standard plugin {@code bandwidth}. If that plugin does not run, no
 * pod starts. If the kernel cannot shape traffic, no pod with a bandwidth annotation starts. Stateless.
 */
final class BandwidthSupport {
    private static final String PROBE = DeviceNames.PREFIX + "-shaping";
    private static final int PROBE_BYTES = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_OUTPUT = 4096;

    private BandwidthSupport() {}

    /** Asks a kernel whether it can shape traffic. */
    @FunctionalInterface
    interface KernelProbe {
        /** Names what the kernel lacks, for the operator; empty if it lacks nothing. */
        Optional<String> missingModule() throws IOException;
    }

    /**
     * Returns why the plugin cannot be used, for the operator; empty if it can.
     *
     * @throws IOException if the plugin runs, but the kernel cannot be asked
     */
    static Optional<String> obstacle(Path plugin, KernelProbe kernel) throws IOException {
        Optional<String> notRunning = whyNotRunning(plugin);
        return notRunning.isPresent() ? notRunning : kernel.missingModule().map("this kernel has no module "::concat);
    }

    private static Optional<String> whyNotRunning(Path plugin) {
        if (!Files.exists(plugin)) {
            return Optional.of(plugin + " is a link that cannot be followed from here");
        }
        ProcessBuilder version = new ProcessBuilder(plugin.toAbsolutePath().toString()).redirectErrorStream(true);
        version.environment().put("CNI_COMMAND", "VERSION");
        try {
            ChildProcess.Result result =
                    new ChildProcess(version).maxOutput(MAX_OUTPUT).run(TIMEOUT);
            if (result.status() != 0) {
                return Optional.of(plugin + " exits with status " + result.status() + ": "
                        + result.output().lines().findFirst().orElse("no output"));
            }
            return result.output().contains('"' + CniInstaller.VERSION + '"')
                    ? Optional.empty()
                    : Optional.of(plugin + " does not support CNI version " + CniInstaller.VERSION);
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (TimeoutException e) {
            return Optional.of(plugin + " did not answer within " + TIMEOUT.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("the test of " + plugin + " was interrupted");
        }
    }

    /**
     * Does on a temporary device what the plugin does for a pod. The kernel loads the modules by itself, so this needs
     * neither {@code /lib/modules} nor the capability {@code SYS_MODULE}.
     */
    static Optional<String> probeHost() throws IOException {
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            // A run that was killed may have left the device.
            route.links().delete(PROBE);
            String needed = "ifb";
            try {
                route.shaping().createIfb(PROBE);
                LinkIndex probe = LinkSettings.present(route, PROBE).index();
                needed = "sch_tbf";
                route.shaping().addTokenBucket(probe, PROBE_BYTES, PROBE_BYTES);
                needed = "sch_ingress, cls_u32 or act_mirred";
                route.redirects().add(probe, 1, new Redirects.Redirect(probe, false));
                return Optional.empty();
            } catch (NetlinkException e) {
                if (e.is(Errno.EOPNOTSUPP, Errno.ENOENT)) {
                    return Optional.of(needed);
                }
                throw e;
            } finally {
                route.links().delete(PROBE);
            }
        }
    }
}
