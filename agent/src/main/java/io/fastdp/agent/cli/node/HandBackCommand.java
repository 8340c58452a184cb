package io.fastdp.agent.cli.node;

import io.fastdp.agent.WeaveNetHandBackResult;
import io.fastdp.agent.cli.kubernetes.CniInstaller;
import io.fastdp.agent.cli.launch.HostIdentity;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.teardown.NodeTeardown;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.bridge.NetworkTeardown;
import io.fastdp.feature.Feature;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code fastdp hand-back}: prepares a node to run Weave Net's router again in place of fastdp. The node's pods stay
 * attached, and the node keeps its IP addresses.
 *
 * <p>If an agent is running, the command asks it to do the work. That agent keeps its peer connections open until it
 * has finished, so that other nodes keep sending traffic to this node.
 */
public final class HandBackCommand {
    private final AgentClient agent;
    private final Devices devices;
    private final Console console;

    public HandBackCommand(AgentClient agent, Console console) {
        this(agent, new KernelDevices(), console);
    }

    HandBackCommand(AgentClient agent, Devices devices, Console console) {
        this.agent = agent;
        this.devices = devices;
        this.console = console;
    }

    /** The host's devices and firewall rules. */
    interface Devices extends WeaveNetHandBackResult.Host {
        /** Fails without the necessary privileges, before anything is written. */
        default void requireRights() throws IOException {}

        /** Stops the standby DNS forwarder, because Weave Net's router does not start while its DNS port is in use. */
        default void freeNameServerPort() {}
    }

    private static final class KernelDevices implements Devices {
        @Override
        public List<String> release(String bridge, String datapath) throws IOException {
            NetlinkKernel kernel = NetlinkKernel.host();
            List<String> removed = new ArrayList<>(NodeTeardown.handBackNetwork(kernel, bridge, datapath));
            removed.addAll(NodeTeardown.removeFirewall(kernel, bridge));
            return removed;
        }

        @Override
        public void requireRights() throws IOException {
            NetworkTeardown.requireRights();
        }

        @Override
        public void freeNameServerPort() {
            Features.ALL.forEach(Feature::dismissStandby);
        }
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.HAND_BACK.parse(arguments).requireWords(0, 0);
        devices.requireRights();
        if (agent.isReachable()) {
            HttpReply reply = agent.post("/hand-back", Map.of());
            return reply.isSuccess()
                    ? done(WeaveNetHandBackResult.parse(reply.body()), read)
                    : console.failed(reply.body().strip());
        }
        String bridge = read.value(Option.STOPPED_BRIDGE);
        Optional<String> given = read.option(Option.PEER_NAME);
        Optional<String> name = given.isPresent() ? given : new HostIdentity().macOf(bridge);
        if (name.isEmpty()) {
            return console.failed(
                    "there is no bridge \"" + bridge + "\", whose MAC address is the peer's name: give --name, and"
                            + " --weave-bridge if the bridge has another name");
        }
        return done(WeaveNetHandBackResult.of(read.hostResources(), peer(name.get()), devices), read);
    }

    private static PeerName peer(String name) throws UsageException {
        try {
            return PeerName.parse(name);
        } catch (IllegalArgumentException e) {
            throw new UsageException("invalid peer name \"" + name + "\", should be like 4a:0f:f6:ec:1c:93");
        }
    }

    private int done(WeaveNetHandBackResult back, Arguments read) throws IOException {
        devices.freeNameServerPort();
        back.done().forEach(console.out()::println);
        back.warnings().forEach(console.err()::println);
        CniInstaller plugin = new CniInstaller();
        plugin.prepareForWeaveNet(Path.of(read.value(Option.WEAVE_CONF_DIR)));
        plugin.done().forEach(console.out()::println);
        return Console.OK;
    }
}
