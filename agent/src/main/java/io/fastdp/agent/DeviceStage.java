package io.fastdp.agent;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.agent.components.NodeDevices;
import io.fastdp.agent.teardown.NodeTeardown;
import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.PortHooks;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.secondary.HostIsolation;
import io.fastdp.controller.startup.AdoptedState;
import io.fastdp.controller.startup.DeviceSetupContext;
import io.fastdp.feature.Feature;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first stage of the start: selects the data path, and creates or adopts its devices.
 *
 * @param isFirstStart whether the node had neither the agent's devices nor a container's port
 * @param locked the allocator's journal, if it had to be opened before any change
 */
record DeviceStage(
        AgentContext agent, DeviceSetupContext setup, boolean isFirstStart, Optional<AllocationStore> locked) {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceStage.class);

    /** These tables guard the host's own traffic, with or without the devices. Their owners replace them without a gap. */
    private static final ImmutableSet<AgentTable> HOST_GUARDS =
            Sets.immutableEnumSet(AgentTable.PORTS, AgentTable.IPSEC, AgentTable.OFFLOAD, AgentTable.WIREGUARD);

    /** Looks at the node, and changes no device yet. */
    static DeviceStage inspect(AgentContext agent) throws IOException {
        DeviceSetupContext setup = DeviceSetupContext.open(
                agent.config, agent.self, agent.kernel, agent.parts, agent.containers.writeLock(), agent.clock);
        BridgePlan plan = setup.plan();
        // Containers survive the deletion of their bridge. The existing tables protect them when they join the new one.
        boolean isFirstStart = setup.selector().detect(plan.bridge(), plan.datapath()) == BridgeType.NONE
                && setup.route().links().list().stream().noneMatch(DeviceNames::isPort);
        // The store's lock detects another running agent, whose devices must not be changed.
        return new DeviceStage(agent, setup, isFirstStart, isFirstStart ? Optional.empty() : openStore(agent));
    }

    NodeDevices run() throws IOException {
        if (isFirstStart) {
            removeStaleTables();
        }
        agent.features.startups().forEach(Feature.Startup::stopPredecessor);
        agent.encryption.closePort();
        Optional<HostIsolation> isolation = isolate();
        BridgeState bridge = setup.selector().select(setup.plan());
        if (isolation.isPresent()) {
            isolation.get().sealBridge();
        }
        logIdentity(bridge);
        Optional<AllocationStore> store = isFirstStart ? openStore(agent) : locked;
        DataPath dataPath = setup.selector()
                .open(
                        bridge,
                        setup.route(),
                        agent.config.mesh(),
                        agent.encryption.cleartextSenders(),
                        agent.queue,
                        agent.kernelCounters,
                        agent.problems,
                        agent.parts);
        PortHooks hooks = portHooks(bridge);
        DatapathPorts vports = dataPath.ports(agent.config.mesh().vxlanPort());
        var services =
                new ServiceRangeReconciler(agent.containers.writeLock(), agent.problems, agent.extension.cluster());
        String name = agent.config.datapath().bridge();
        Function<RouteNetlink, Attacher> attachers =
                route -> new Attacher(route, name, dataPath.portAttacher(route), services::ranges, hooks);
        return new NodeDevices(
                setup,
                dataPath,
                vports,
                isolation,
                store,
                services,
                hooks.ownership(),
                attachers,
                attachers.apply(setup.route()));
    }

    /**
     * Tables without the devices usually come from a saved ruleset (ADR 83). They must go before new devices and containers
     * get the indexes and addresses that they name.
     */
    private void removeStaleTables() {
        List<String> removed = new ArrayList<>();
        for (AgentTable table : Sets.complementOf(HOST_GUARDS)) {
            try {
                removed.addAll(table.remove(agent.kernel));
            } catch (NetlinkException e) {
                LOG.warn(
                        "Unable to remove an nftables table that has outlasted the agent's devices: {}",
                        e.getMessage());
            }
        }
        if (!removed.isEmpty()) {
            LOG.info("Removed nftables tables that have outlasted the agent's devices: {}", String.join(", ", removed));
        }
    }

    private PortHooks portHooks(BridgeState bridge) throws IOException {
        PortHooks hooks = PortHooks.NONE;
        for (Feature.Startup<?> feature : agent.features.startups()) {
            hooks = feature.portHooks(bridge, hooks);
        }
        return hooks;
    }

    /** The bridge of a secondary network never exists without the isolating tables. */
    private Optional<HostIsolation> isolate() throws IOException {
        if (agent.config.role() != NetworkRole.SECONDARY) {
            return Optional.empty();
        }
        String bridge = agent.config.datapath().bridge();
        return Optional.of(agent.parts.add(HostIsolation.install(agent.kernel, setup.route(), bridge, agent.problems)));
    }

    private void logIdentity(BridgeState bridge) {
        LOG.info("Bridge type is {}", bridge.describe());
        LOG.info(
                agent.config.mesh().password().isPresent()
                        ? "Communication between peers via untrusted networks is encrypted."
                        : "Communication between peers is unencrypted.");
        LOG.info("Our name is {}({})", agent.self, agent.config.identity().nickName());
    }

    /** Opens the store for allocated addresses and the peer list; empty if address allocation is off. */
    private static Optional<AllocationStore> openStore(AgentContext agent) throws IOException {
        return agent.config.ipam().range().isPresent()
                ? Optional.of(agent.parts.add(
                        AllocationStore.open(agent.config.identity().dbPrefix())))
                : Optional.empty();
    }

    /** Reads what the previous agent or Weave Net has left. It can be large, so no stage's result keeps it. */
    AdoptedState adopt(NodeDevices devices) throws IOException {
        return AdoptedState.read(
                agent.self,
                agent.stateFile,
                devices.store(),
                devices.dataPath(),
                agent.encryption.read(agent.parts, devices.vports()),
                devices.attacher());
    }

    /** Removes what a failed start has created. A failure to do so is added to {@code reason}. */
    void rollBack(Exception reason) {
        if (isFirstStart) {
            BridgePlan plan = setup.plan();
            agent.parts.close();
            try {
                NodeTeardown.removeNetwork(agent.kernel, plan.bridge(), plan.datapath());
            } catch (IOException e) {
                reason.addSuppressed(e);
            }
        }
        agent.encryption.undo(reason);
    }
}
