package io.fastdp.agent.teardown;

import io.fastdp.agent.feature.Features;
import io.fastdp.controller.bridge.NetworkTeardown;
import io.fastdp.controller.ports.PortGuard;
import io.fastdp.firewall.RulesRemoval;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.AgentTable.Scope;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The steps of {@code fastdp reset}, {@code fastdp hand-back} and the rollback of a failed first start. Each step is
 * idempotent, and returns what it has removed, for the operator.
 */
public final class NodeTeardown {
    private NodeTeardown() {}

    /** Removes the devices, and all else except the firewall rules. */
    public static List<String> removeNetwork(NetlinkKernel kernel, String bridge, String datapath) throws IOException {
        List<String> removed = new ArrayList<>(NetworkTeardown.removeAll(kernel, bridge, datapath));
        removed.addAll(Features.removeAll(kernel));
        removed.addAll(PortGuard.removeChains());
        removed.addAll(AgentTable.removeAll(kernel, Scope.DATA_PATH, Scope.ISOLATION));
        return removed;
    }

    /** Leaves the devices to Weave Net's router, and removes what only an agent would keep up to date. */
    public static List<String> handBackNetwork(NetlinkKernel kernel, String bridge, String datapath)
            throws IOException {
        List<String> removed = new ArrayList<>(NetworkTeardown.handBack(kernel, bridge, datapath));
        removed.addAll(Features.removeAll(kernel));
        removed.addAll(PortGuard.removeChains());
        removed.addAll(AgentTable.removeAll(kernel, Scope.DATA_PATH));
        return removed;
    }

    /** Removes the host's firewall rules and those of network policies. */
    public static List<String> removeFirewall(NetlinkKernel kernel, String bridge) throws IOException {
        List<String> removed = new ArrayList<>(RulesRemoval.removeAll(kernel, bridge));
        removed.addAll(AgentTable.removeAll(kernel, Scope.FIREWALL));
        return removed;
    }
}
