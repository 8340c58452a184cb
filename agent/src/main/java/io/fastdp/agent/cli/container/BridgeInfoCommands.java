package io.fastdp.agent.cli.container;

import io.fastdp.controller.datapath.selection.DataPathSelector;
import io.fastdp.controller.device.DeviceAddress;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code fastdp bridge-type} and {@code fastdp docker-bridge-ip}: print facts about this host's bridges for scripts.
 * They need no agent. Stateless.
 */
public record BridgeInfoCommands(Console console) {
    /** Prints {@code none}, or one of the bridge types that {@code launch} logs. */
    public int type(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.BRIDGE_TYPE.parse(arguments).requireWords(0, 0);
        console.out()
                .println(DataPathSelector.of(NetlinkKernel.host())
                        .detect(read.value(Option.BRIDGE), read.value(Option.DATAPATH_NAME)));
        return Console.OK;
    }

    /** The name of Docker's own bridge. */
    static String dockerBridge(Map<String, String> environment) {
        return environment.getOrDefault("DOCKER_BRIDGE", "docker0");
    }

    /** Prints the host's IPv4 address on Docker's default bridge. */
    public int dockerAddress(List<String> arguments, Map<String, String> environment)
            throws UsageException, IOException {
        Command.DOCKER_BRIDGE_IP.requireNoArguments(arguments);
        String bridge = dockerBridge(environment);
        Optional<Inet4Address> address = DeviceAddress.of(bridge);
        if (address.isEmpty()) {
            return console.failed(
                    "there is no device " + bridge + " with an IPv4 address; set DOCKER_BRIDGE to use another");
        }
        console.out().println(address.get().getHostAddress());
        return Console.OK;
    }
}
