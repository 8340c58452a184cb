package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faultplan.Plan;
import io.fastdp.tests.lab.faultplan.PlanRun;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import io.fastdp.tests.lab.faultplan.invariants.FullMesh;
import io.fastdp.tests.lab.faultplan.invariants.ListedMembers;
import io.fastdp.tests.lab.faultplan.invariants.NoGrowth;
import io.fastdp.tests.lab.faultplan.invariants.NothingLeft;
import io.fastdp.tests.lab.faultplan.invariants.RangeReclaimed;
import io.fastdp.tests.lab.faultplan.invariants.ValidInvitation;
import io.fastdp.tests.lab.faultplan.invariants.WholeRange;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Shows that the random fault test can fail: it breaks a healthy cluster in ways that no agent repairs. */
@Thorough
@RunsIn(Configuration.VXLAN)
class FaultInvariantsIT {
    private static final String PLAN =
            "nodes 2 no-openvswitch direct-routing ebpf flows; add a 1 cni; add b 2 cni; add c 1 cni; check";
    private static final String ISOLATED_PLAN =
            "nodes 2 no-openvswitch isolate-subnets; add a 1 cli; add d 1 cli; check";

    private final Set<Kind> provoked = EnumSet.noneOf(Kind.class);

    @Test
    void everyKindOfViolationIsReported() {
        try (PlanRun run = new PlanRun("sabotage", Plan.parse(PLAN), Environment::program)) {
            FaultCluster cluster = run.cluster();
            Assumptions.assumeTrue(
                    cluster.kernel().nftables() && cluster.kernel().tcx(), "needs nftables and tcx");
            run.assertPasses();
            run.checker().limitTo(Duration.ZERO);

            // Without a password, the payload is readable.
            cluster.wire().attach(cluster.host(1));
            expect(run, () -> cluster.wire().check(cluster.violations()), Kind.CLEARTEXT);
            cluster.wire().detach(cluster.host(1));

            breakContainers(run);
            breakRecords(run);
            breakHosts(run);
            breakAgents(run);
        }
        try (PlanRun run = new PlanRun("sabotage-isolation", Plan.parse(ISOLATED_PLAN), Environment::program)) {
            run.assertPasses();

            restartWithout(run, Feature.ISOLATE_SUBNETS);
            expect(run, () -> run.cluster().traffic().checkLoss(run.cluster().violations()), Kind.ISOLATION);
            run.cluster().violations().clear();
            // A running agent could remove the entry before the check sees it.
            run.perform("add-launcher 1; check-guest; add-launcher 2; pause 2");
            run.cluster()
                    .host(2)
                    .shell(
                            "bridge fdb replace 02:00:00:00:00:05 dev $(ls /sys/class/net | grep vethwepl) master static")
                    .orFail();
            expect(run, () -> run.perform("sleep 0"), Kind.GUEST);
        }

        try (PlanRun run = new PlanRun(
                "sabotage-password", Plan.parse("nodes 2 no-openvswitch password; check"), Environment::program)) {
            run.assertPasses();
            run.checker().limitTo(Duration.ZERO);
            expect(
                    run,
                    () -> run.checker()
                            .await(new ListedMembers(List.of(run.cluster().host(1)))),
                    Kind.MEMBERS);
            Lab.shell("rm " + run.cluster().host(1).passwords().file()).orFail();
            expect(run, () -> run.checker().await(new ValidInvitation(run.cluster())), Kind.INVITATION);
            run.perform("stop 1 term");
            run.cluster().host(1).shell("nft delete table ip fastdp-ports").orFail();
            expect(run, () -> run.perform("sleep 0"), Kind.OPEN_PORT);
        }
        assertThat(provoked).containsExactlyInAnyOrder(Kind.values());
    }

    /** Restarts the first agent without these features, while the test believes that it has them. */
    private static void restartWithout(PlanRun run, Feature... features) {
        Host first = run.cluster().host(1);
        Stream.of(features).forEach(first::toggle);
        run.perform("restart 1 term");
        Stream.of(features).forEach(first::toggle);
    }

    private void breakContainers(PlanRun run) {
        drop(
                pod(run, "b").toString(),
                "ip daddr 224.0.0.0/4",
                "udp length 40",
                "ip protocol udp ip length > 1400",
                "ip6 nexthdr tcp");
        pod(run, "a")
                .run("ip", "rule", "add", "ipproto", "tcp", "dport", "20000-29999", "prohibit")
                .orFail();
        pod(run, "c").run("ip", "-6", "address", "flush", "eth0").orFail();
        pod(run, "a").run("ip", "link", "set", "eth0", "mtu", "1440").orFail();
        expect(
                run,
                run.checker()::checkAll,
                Kind.UNREACHABLE,
                Kind.LARGE_DATAGRAM,
                Kind.TCP_TRANSFER,
                Kind.MULTICAST,
                Kind.GATEWAY,
                Kind.MTU,
                Kind.STALLED_CONNECTION,
                Kind.FLOW_HISTORY,
                Kind.LOSS);
        run.perform("remove a; remove c");
    }

    private void breakRecords(PlanRun run) {
        Host first = run.cluster().host(1);
        Host second = run.cluster().host(2);
        first.agent().api().allocate("ghost");
        second.agent().api().request("DELETE", "/name").orFail();
        run.cluster()
                .hosts()
                .forEach(host ->
                        host.shell("ip address add 10.32.0.30/32 dev weave").orFail());
        first.shell("ip neigh add 10.32.0.9 lladdr 02:00:00:00:00:09 dev eth0").orFail();
        run.cluster().journal().append(first + ".log", new IllegalStateException() + "\n");
        expect(
                run,
                run.checker()::checkAll,
                Kind.LEAKED_ADDRESS,
                Kind.NAME,
                Kind.UNRECORDED_ADDRESS,
                Kind.DUPLICATE_ADDRESS,
                Kind.STALE_ENTRY,
                Kind.LOG);
    }

    private void breakHosts(PlanRun run) {
        Host first = run.cluster().host(1);
        first.node().fastdp("connect", run.cluster().stranger().address()).orFail();
        expect(run, () -> run.cluster().stranger().check(run.cluster().violations()), Kind.STRANGER);
        restartWithout(run, Feature.DIRECT_ROUTING, Feature.EBPF, Feature.NO_SOURCE_GUARD);
        drop(first.toString(), "udp dport 6784");
        expect(
                run,
                run.checker()::checkAll,
                Kind.DIRECT_ROUTING,
                Kind.EBPF,
                Kind.UNGUARDED_ADDRESS,
                Kind.OVERLAY,
                Kind.DOCTOR);

        NoGrowth sizes = NoGrowth.of(first);
        first.shell("ip link add extra type bridge").orFail();
        expect(run, () -> run.checker().await(sizes), Kind.GROWTH);
        expect(run, () -> run.checker().await(new NothingLeft(first)), Kind.RESET_LEFTOVER);
        expect(
                run,
                () -> run.checker().await(new RangeReclaimed(run.cluster().host(2), first)),
                Kind.UNRECLAIMED_RANGE);
    }

    private void breakAgents(PlanRun run) {
        Host first = run.cluster().host(1);
        // The address for probes would otherwise become free during the next check.
        Agent agent = first.agent().api();
        Await.until(
                "release of the probe address",
                Lab.COMMAND_LIMIT,
                agent::addresses,
                () -> !agent.addresses().contains("fastdp:probe"));
        drop(first.toString(), "ip saddr " + run.cluster().host(2).node().address());
        expect(run, () -> run.checker().await(new WholeRange(run.cluster())), Kind.UNAVAILABLE_ADDRESS);
        expect(run, () -> run.perform("add c 2 cni; add e 2 cni; fill"), Kind.ATTACH_REFUSED);
        run.perform("pause 1");
        expect(run, () -> run.checker().await(new FullMesh(run.cluster())), Kind.NO_ANSWER);
        first.agent().api().kill();
        expect(run, () -> run.perform("stop 1 term"), Kind.AGENT_EXIT);
    }

    /** Repeats a check until it has reported all of these kinds, because some damage takes time to show. */
    private void expect(PlanRun run, Runnable check, Kind... kinds) {
        Violations found = run.cluster().violations();
        found.clear();
        Await.until(List.of(kinds).toString(), Lab.COMMAND_LIMIT, found::toString, () -> {
            check.run();
            return found.kinds().containsAll(List.of(kinds));
        });
        provoked.addAll(List.of(kinds));
    }

    private static TestPod pod(PlanRun run, String slot) {
        return run.cluster().containers().in(slot).orElseThrow().pod();
    }

    private static void drop(String namespace, String... matches) {
        String rules = Stream.of(matches).map(match -> match + " drop; ").collect(Collectors.joining());
        Lab.run(
                        namespace,
                        "nft",
                        "table inet sabotage { chain inbound { type filter hook input priority 0; " + rules + "}; }")
                .orFail();
    }
}
