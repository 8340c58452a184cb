package io.fastdp.agent.cli.node;

import io.fastdp.agent.cli.client.DbPrefixLocator;
import io.fastdp.agent.teardown.NodeTeardown;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.bridge.NetworkTeardown;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code fastdp reset}: removes this node from the network permanently. A running agent first transfers its address
 * ranges to a peer and exits. The command then removes the agent's devices, firewall rules and state files. If the
 * address ranges would be lost rather than transferred, the command refuses to continue without {@code --force}.
 */
public final class ResetCommand {
    private static final HostResourceNames DEFAULT_PARTS = new HostResourceNames(
            Option.BRIDGE.defaultValue(), Option.DATAPATH_NAME.defaultValue(), Option.DB_PREFIX.defaultValue());
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);

    private final AgentClient agent;
    private final Devices devices;
    private final Console console;
    private final Duration timeout;

    public ResetCommand(AgentClient agent, Console console) {
        this(agent, new KernelDevices(), console, LEAVE_TIMEOUT);
    }

    /** Removes the agent's devices and rules from this host; returns what was removed, for the operator. */
    public static List<String> removeAll(String bridge, String datapath) throws IOException {
        NetlinkKernel kernel = NetlinkKernel.host();
        List<String> removed = new ArrayList<>(NodeTeardown.removeNetwork(kernel, bridge, datapath));
        removed.addAll(NodeTeardown.removeFirewall(kernel, bridge));
        return removed;
    }

    ResetCommand(AgentClient agent, Devices devices, Console console, Duration timeout) {
        this.agent = agent;
        this.devices = devices;
        this.console = console;
        this.timeout = timeout;
    }

    /** Removes the devices and firewall rules that an agent created. */
    public interface Devices {
        List<String> remove(String bridge, String datapath) throws IOException;

        /** Fails without the necessary privileges, so that the agent is not stopped needlessly. */
        default void requireRights() throws IOException {}
    }

    private static final class KernelDevices implements Devices {
        @Override
        public List<String> remove(String bridge, String datapath) throws IOException {
            return removeAll(bridge, datapath);
        }

        @Override
        public void requireRights() throws IOException {
            NetworkTeardown.requireRights();
        }
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.RESET.parse(arguments).requireWords(0, 0);
        devices.requireRights();
        boolean runs = agent.isReachable();
        HostResourceNames parts = runs
                ? DbPrefixLocator.hostResources(agent, ResponseTimeout.DEFAULT).orElse(DEFAULT_PARTS)
                : DEFAULT_PARTS;
        String dbPrefix = read.option(Option.DB_PREFIX).orElse(parts.dbPrefix());
        Optional<String> error = runs ? leave() : notRunning(dbPrefix);
        if (error.isPresent() && !read.has(Option.FORCE)) {
            return console.failed(error.get());
        }
        List<String> removed = new ArrayList<>(devices.remove(
                read.option(Option.STOPPED_BRIDGE).orElse(parts.bridge()),
                read.option(Option.STOPPED_DATAPATH).orElse(parts.datapath())));
        if (error.isEmpty() || !agent.isReachable()) {
            removed.addAll(AgentFile.removeAll(dbPrefix, AgentFile.Lifetime.UNTIL_RESET));
        }
        console.out().println(removed.isEmpty() ? "nothing to remove" : "removed " + String.join(", ", removed));
        AgentFile.WEAVE_DATABASE.find(dbPrefix).ifPresent(this::warn);
        return Console.OK;
    }

    private void warn(Path weaveDatabase) {
        console.err()
                .println("kept " + weaveDatabase
                        + " of Weave Net: the next agent on this host would import its addresses"
                        + " again; remove it");
    }

    private static Optional<String> notRunning(String dbPrefix) {
        return AgentFile.IPAM_JOURNAL
                .find(dbPrefix)
                .map(file -> "the agent is not running: the addresses of this node, in " + file
                        + ", cannot be handed over. Start it and reset again, or use 'fastdp reset --force' here and"
                        + " 'fastdp rmpeer' on another node");
    }

    /**
     * Asks the running agent to leave the network, and waits for it to exit. Returns an error message if it does not.
     */
    private Optional<String> leave() {
        long start = System.nanoTime();
        try {
            HttpReply reply = agent.delete("/peer");
            if (!reply.isSuccess()) {
                return Optional.of("the agent does not hand over: "
                        + reply.body().strip() + "; 'fastdp reset --force' leaves anyway");
            }
            while (agent.isReachable()) {
                if (System.nanoTime() - start > timeout.toNanos()) {
                    return stillRunning();
                }
                Thread.sleep(100);
            }
            return Optional.empty();
        } catch (IOException e) {
            return agent.isReachable() ? stillRunning() : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return stillRunning();
        }
    }

    private static Optional<String> stillRunning() {
        return Optional.of(
                "the agent is still running and would lose its devices: stop it, or use 'fastdp reset --force'");
    }
}
