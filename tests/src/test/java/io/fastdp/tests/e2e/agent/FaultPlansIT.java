package io.fastdp.tests.e2e.agent;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faultplan.Plan;
import io.fastdp.tests.lab.faultplan.PlanRun;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import org.junit.jupiter.api.Test;

/** Fixed plans of the random fault test, for combinations of faults that are known to be difficult. */
@RunsIn(Configuration.VXLAN)
class FaultPlansIT {
    @Test
    void slowRestartLosesNothing() {
        run("slow-restart", "nodes 3 no-openvswitch; fill; check; slow-restart 2 3 12; check");
    }

    @Test
    void nodeWhoseConnectionsTimeOutLosesNothing() {
        run("timeout", "nodes 3 no-openvswitch; fill; check; outage mesh 1 32; check");
    }

    @Test
    void addressesOfARemovedNodeWorkElsewhere() {
        run("removed-node", "nodes 3 no-openvswitch; fill; check; rmpeer 1 2; check");
    }

    @Test
    void addressThatMovedWhileItsNodeWasDownIsNotAllocatedAgain() {
        run("moved-address", """
                nodes 3 no-openvswitch direct-routing ebpf multicast-snooping; fill; check; fail-over 1 2; fill; check;
                kill-during-add c 3 cni 0.003; flush-rules 2; delete-device 1 weave; move b 3 cli; check; finish
                """);
    }

    @Test
    void bridgeAddressThatWasAdoptedSurvivesAReboot() {
        run("adopted-gateway", "nodes 3 no-openvswitch; fill; wipe 1; check; fail-over 1 2; check");
    }

    /** A host's ports are tried only after a check, so the plan goes on after the one that follows the faults. */
    @Test
    @Thorough
    void rebootedAndReplacedHostsStayClosed() {
        run("second-day", "nodes 3 no-openvswitch; fill; check; reboot 2; rmpeer 1 3; fill; check; sleep 5; check");
    }

    @Test
    @Thorough
    void gatewayReturnsAfterTheBridgeAndTheStateWereLostTogether() {
        run("lost-gateway", "nodes 3 no-openvswitch; fill; stop 3 kill; delete-device 3 weave; wipe 3; check");
    }

    @Test
    @Thorough
    void fastPathReturnsWhenTheTranslationOfAMeshConnectionEnds() {
        run(
                "source-nat",
                "nodes 2 no-openvswitch; fill; check; change-host 1 source-nat; restart 1 term; sleep 5; check");
    }

    private static void run(String name, String plan) {
        try (PlanRun run = new PlanRun(name, Plan.parse(plan), Environment::program)) {
            run.assertPasses();
        }
    }
}
