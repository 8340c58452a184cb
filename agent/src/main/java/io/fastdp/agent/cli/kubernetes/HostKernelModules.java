package io.fastdp.agent.cli.kubernetes;

import io.fastdp.controller.device.KernelModules;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The modules of the running kernel, for {@code fastdp kube-init}. Stateless. */
public final class HostKernelModules implements KubeInitCommand.Modules {
    private static final Duration MODPROBE_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public boolean mayLoad() {
        return KernelModules.mayLoad();
    }

    @Override
    public boolean load(String module) {
        return KernelModules.load(module, MODPROBE_TIMEOUT) || hasFeatureOf(module);
    }

    /** {@code modprobe} also fails for a module that the kernel has, if the node keeps none in {@code /lib/modules}. */
    private boolean hasFeatureOf(String module) {
        try {
            return switch (module) {
                case "openvswitch" -> hasOpenvswitch();
                case "vxlan" -> hasVxlan();
                case "br_netfilter" -> Files.isDirectory(Path.of("/proc/sys/net/bridge"));
                case "xt_set" ->
                    Files.readAllLines(Path.of("/proc/net/ip_tables_matches")).contains("set");
                default -> false;
            };
        } catch (IOException e) {
            // Without an answer from the kernel, that of modprobe stands.
            return false;
        }
    }

    private static boolean hasVxlan() throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            return KernelModules.hasVxlan(route);
        }
    }

    /** The request makes the kernel load the module, which needs no capability. */
    @Override
    public boolean hasOpenvswitch() {
        try {
            OdpClient.open(NetlinkKernel.host()).close();
            return true;
        } catch (NetlinkException e) {
            // Any other failure says nothing about the module, and the agent reports it.
            return !(e instanceof OdpUnavailableException);
        }
    }
}
