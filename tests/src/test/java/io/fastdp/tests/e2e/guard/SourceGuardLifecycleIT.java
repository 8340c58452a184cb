package io.fastdp.tests.e2e.guard;

import static io.fastdp.tests.e2e.guard.GuardedCluster.IPV6;
import static io.fastdp.tests.e2e.guard.GuardedCluster.addAddress;
import static io.fastdp.tests.e2e.guard.GuardedCluster.table;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.GuardHooks;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.SavedRuleset;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The guard's table is installed, repaired, inherited and removed. */
@AnyConfiguration
@Needs(Need.LATEST_RELEASE)
class SourceGuardLifecycleIT {
    /** This also proves that the forgeries of the other tests work. */
    @Test
    void everyForgerySucceedsOnceTheGuardIsTurnedOff() {
        try (GuardedCluster net = new GuardedCluster(Cluster.startSleeveOnly(2, IPV6))) {
            net.assertVictimKeepsItsTraffic();
            net.cluster.agent(1).stop();

            net.cluster
                    .relaunchWith(1, IPV6, "--no-fastdp", "--source-guard=false")
                    .awaitReady();

            assertThat(table(net.cluster.node(1))).isEmpty();
            assertThat(net.cluster.node(1).fastdp("status").output())
                    .contains("SourceGuard: off (--source-guard=false)");
            net.cluster
                    .node(1)
                    .run("ip", "link", "set", "weave", "type", "bridge", "no_linklocal_learn", "0")
                    .orFail();
            for (Forgery forgery : Forgery.values()) {
                TestPod target = GuardedCluster.addressed(net.victim, forgery);
                net.client.run("ip", "neigh", "flush", "all").orFail();
                net.client.awaitPing(target, net.cluster::logs);
                net.await("the effect of " + forgery, () -> {
                    forgery.send(net.cluster.lab(), net.near, net.victim.mac(), net.victim, net.client);
                    return net.isDiverted(forgery, net.near, target, net.victim.mac());
                });
            }
        }
    }

    @Test
    void theTableIsRestoredUntilTheNodeIsResetOrHandedBack() {
        try (GuardedCluster net = GuardedCluster.start()) {
            net.awaitOwned(net.victim.address(), true);
            net.cluster.node(1).run("nft", "flush", "ruleset").orFail();
            net.cluster
                    .node(2)
                    .run("nft", "flush", "set", "bridge", "fastdp-sources", "owned-ipv4")
                    .orFail();

            net.assertVictimKeepsItsTraffic();

            net.cluster.node(2).fastdp("reset").orFail();
            net.awaitOwned(net.far.address(), false);
            net.cluster.node(1).fastdp("hand-back").orFail();

            assertThat(net.cluster.lab().nodes())
                    .allSatisfy(node -> assertThat(table(node)).isEmpty());
        }
    }

    @Test
    void aSavedRulesetLoadsAndGuards() {
        try (GuardedCluster net = GuardedCluster.start()) {
            GuardHooks.awaitIngress(net.cluster.node(1));
            net.assertVictimKeepsItsTraffic();
            net.cluster.agent(1).stop();

            net.cluster
                    .node(1)
                    .run(
                            "sh",
                            "-ec",
                            "saved=$(" + GuardedCluster.LIST + "); nft flush ruleset; echo \"$saved\" | nft -f -")
                    .orFail();
            // On older kernels, only an agent can return the saved chains to their ports.
            if (SavedRuleset.hasChainOnLoopback(net.cluster.node(1))) {
                net.cluster.relaunch(1).awaitReady();
                GuardHooks.awaitIngress(net.cluster.node(1));
                Await.until(
                        "chains on the ports",
                        Lab.COMMAND_LIMIT,
                        net.cluster::logs,
                        () -> !SavedRuleset.hasChainOnLoopback(net.cluster.node(1)));
            }

            net.assertVictimKeepsItsTraffic();
        }
    }

    /** The filter is that of the CNI plugin {@code bandwidth}. */
    @Test
    void aPortWhoseFramesSkipItsIngressHookIsCheckedByTheBridge() {
        try (GuardedCluster net = GuardedCluster.start()) {
            Node node = net.cluster.node(2);
            GuardHooks.awaitIngress(node);
            assertThat(GuardHooks.isAtBridge(node)).isFalse();
            String port = node.links().stream()
                    .filter(link -> link.startsWith("vethwepl"))
                    .findAny()
                    .orElseThrow();

            node.run("sh", "-ec", """
                    ip link add shaper up type ifb
                    tc qdisc add dev $0 ingress
                    tc filter add dev $0 ingress u32 match u32 0 0 action mirred egress redirect dev shaper
                    """, port).orFail();
            net.await("the bridge's hook", () -> GuardHooks.isAtBridge(node));

            net.assertVictimKeepsItsTraffic();
            net.await(
                    "the counted claims",
                    () -> net.cluster.agent(2).metric("fastdp_source_guard_refused_total{claim=\"ndp\"}") == 3);
        }
    }

    @Test
    void reusedAddressesWorkAfterARollbackAndAreGuardedAfterTheNextUpgrade() {
        try (GuardedCluster net = GuardedCluster.start()) {
            Node node = net.cluster.node(1);
            net.awaitOwned(net.victim.address(), true);
            GuardHooks.awaitIngress(node);
            net.cluster.agent(1).kill();
            net.cluster.relaunch(1, Releases.program(Need.LATEST_RELEASE)).awaitEstablished("fastdp", 1);
            node.detach(net.victim);

            TestPod reused = node.pod("reused", net.victim.cidr());

            assertThat(table(node)).contains(reused.address());
            net.far.awaitPing(reused, net.cluster::logs);
            net.far.awaitPing(reused.withDerivedIpv6(Lab.IPV6_RANGE), net.cluster::logs);

            addAddress(reused, "10.32.9.9");
            ContinuousPing ping = ContinuousPing.start(net.far, reused);
            net.cluster.agent(1).stop();
            net.cluster.relaunch(1).awaitEstablished("fastdp", 1);

            net.assertKeepsItsTraffic(reused, reused.mac());
            net.awaitOwned("10.32.9.9", false);
            ping.endWithoutLoss(net.cluster::logs);
        }
    }

    /** Another program owns a table of the same name, so the kernel refuses every change. */
    @Test
    void aRefusedTableIsReportedAndRetried() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent;
            try (NftNetlink other = node.inside(() -> NftNetlink.open(NetlinkKernel.host()))) {
                other.commit(List.of(
                        new TableChanges(new TableName(NftFamily.BRIDGE, "fastdp-sources")).addTemporaryTable()));
                agent = node.launch(List.of(), "--ipalloc-init=consensus=1");
                agent.awaitReady();

                node.pod("one").awaitPing(node.pod("other"), agent::log);
                assertThat(node.fastdp("status").output()).contains("SourceGuard: not in force");
                assertThat(node.fastdp("doctor").output()).contains("warning: the source guard is not in force");
                assertThat(agent.metric("fastdp_source_guard_active")).isZero();
            }
            Await.until(
                    "the guard", Lab.COMMAND_LIMIT, agent::log, () -> agent.metric("fastdp_source_guard_active") == 1);
        }
    }
}
