package io.fastdp.agent.cli.container;

import io.fastdp.agent.cli.client.ResponsePrinter;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * {@code fastdp attach-bridge} and {@code fastdp detach-bridge}: connect another Linux bridge of this host, such as
 * {@code docker0}, to the network, or disconnect it. Stateless.
 */
public record AttachBridgeCommand(AgentClient agent, Console console) {
    public int attach(List<String> arguments, Map<String, String> environment) throws UsageException, IOException {
        return post("/attach-bridge", arguments, environment, Command.ATTACH_BRIDGE.usage());
    }

    public int detach(List<String> arguments, Map<String, String> environment) throws UsageException, IOException {
        return post("/detach-bridge", arguments, environment, Command.DETACH_BRIDGE.usage());
    }

    private int post(String path, List<String> arguments, Map<String, String> environment, String usage)
            throws UsageException, IOException {
        if (arguments.size() > 1 || arguments.stream().anyMatch(word -> word.startsWith("-"))) {
            throw new UsageException(usage);
        }
        String bridge = arguments.isEmpty() ? BridgeInfoCommands.dockerBridge(environment) : arguments.get(0);
        return new ResponsePrinter(console).print(agent.post(path, Map.of("bridge", List.of(bridge))));
    }
}
