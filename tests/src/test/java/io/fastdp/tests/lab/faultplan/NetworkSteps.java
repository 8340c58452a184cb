package io.fastdp.tests.lab.faultplan;

import static io.fastdp.tests.lab.faultplan.NotApplicableException.require;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Underlay.Packets;
import io.fastdp.tests.lab.faults.CrowdedBridge;
import io.fastdp.tests.lab.faults.HostChange;

/** The steps that break the switch, or a host's devices and rules. Only the named hosts may lose datagrams. */
record NetworkSteps(FaultCluster cluster) {
    void drop(Host from, Host to, Packets packets) {
        cluster.traffic().allowLoss(from);
        cluster.traffic().allowLoss(to);
        cluster.underlay().drop(from, to, packets);
    }

    void cut(Host one, Host other, Packets packets) {
        drop(one, other, packets);
        drop(other, one, packets);
    }

    void isolate(Host host) {
        cluster.traffic().allowLoss(host);
        cluster.peersOf(host).forEach(peer -> cluster.underlay().cut(host, peer, Packets.ALL));
    }

    /** Changes the MTU of a host's network card, but not that of the switch. */
    void setMtu(Host host, int mtu) {
        interfere(host, "ip link set eth0 mtu " + mtu).orFail();
    }

    /** Takes a host's network card down three times. */
    void flap(Host host) {
        interfere(host, "for s in 0.05 1 0.2; do ip link set eth0 down; sleep $s; ip link set eth0 up; sleep 0.1; done")
                .orFail();
    }

    /** Changes a host's NAT rules, addresses or routes. Only what the security page promises to withstand is done. */
    void changeHost(Host host, HostChange change) {
        require(host.isOn(), "a host that is on");
        require(cluster.kernel().nftables() || !change.needsNftables(), "nftables");
        require(change != HostChange.LEGACY_SOURCE_NAT || !cluster.kernel().nftables(), "a kernel without nftables");
        require(change.isCoveredByPolicies() || cluster.wire().isGuarded(host), "the agent's nftables table");
        if (change == HostChange.FLUSH_POLICIES) {
            require(host.agent().answers(), "an agent that restores the policies before the ruleset is flushed, too");
        }
        host.change(change);
    }

    void flushRules(Host host) {
        require(cluster.kernel().nftables(), "nftables");
        cluster.traffic().beforeFlush();
        cluster.wire().onUnguarded(host);
        cluster.probes().stop(host);
        host.undoChange(change -> !change.isCoveredByPolicies());
        interfere(host, "nft flush ruleset").orFail();
    }

    void deleteDevice(Host host, String prefix) {
        changeDevice(host, prefix, "delete");
    }

    /** Fills a host's bridge and deletes its VXLAN devices. The agent restores them behind shared ports. */
    void crowdBridge(Host host) {
        require(host.isOn(), "a host that is on");
        host.agent().api().awaitReady();
        CrowdedBridge.fill(host.node());
        host.node().links().stream()
                .filter(name -> name.startsWith("vethwe-x"))
                .forEach(name -> interfere(host, "ip link delete dev " + name));
    }

    void setDown(Host host, String prefix) {
        changeDevice(host, prefix, "set down");
    }

    private void changeDevice(Host host, String prefix, String change) {
        require(host.isOn(), "a host that is on");
        String device = host.node().links().stream()
                .filter(name -> name.startsWith(prefix))
                .findFirst()
                .orElseThrow(() -> new NotApplicableException("such a device"));
        // The agent may remove the device at the same moment.
        CommandResult result = interfere(host, "ip link " + change + " dev " + device);
        require(result.succeeded(), "a device that can be changed: " + result);
    }

    private CommandResult interfere(Host host, String command) {
        require(host.isOn(), "a host that is on");
        cluster.traffic().allowLoss(host);
        return host.shell(command);
    }
}
