package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import io.fastdp.tests.lab.weave.WeaveRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes 1 and 3 snoop, and node 2 runs a real Weave Net router ({@code FASTDP_E2E_ORIGINAL}). */
@Thorough
class MulticastBesideWeaveIT {
    private static final String GROUP = "239.1.2.3";

    /** The agents use sleeve, because user-mode Linux lacks the nftables family that filters VXLAN. */
    private static final String[] FLAGS = {"--multicast-snooping", "--no-fastdp"};

    private final Lab lab = Lab.open();
    private final List<Node> nodes = List.of(lab.node(1), lab.node(2), lab.node(3));
    private final List<Agent> agents = new ArrayList<>();
    private TestPod first;
    private TestPod onWeave;
    private TestPod third;

    @BeforeEach
    void needsTheRouter() {
        WeaveRouter.assumeAvailable();
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    private void start() {
        agents.add(nodes.get(0).launch(nodes, FLAGS));
        agents.add(WeaveRouter.launch(nodes.get(1), nodes, List.of()));
        agents.add(nodes.get(2).launch(nodes, FLAGS));
        agents.get(1).awaitEstablished("established", 2);
        first = nodes.get(0).pod("first", "10.32.1.1/12");
        onWeave = WeaveRouter.pod(nodes.get(1), "second", "10.32.2.1/12");
        third = nodes.get(2).pod("third", "10.32.3.1/12");
        MulticastTraffic.awaitReachable(List.of(first, onWeave, third));
    }

    private String logs() {
        return agents.stream().map(Agent::log).collect(Collectors.joining("\n\n"));
    }

    @Test
    void theRouterGetsEveryGroupAndTheOtherAgentOnlyItsOwn() {
        start();
        try (GroupSender sender = GroupSender.open(first, GROUP)) {
            sender.awaitCopies(nodes.get(0), 1, this::logs);
            try (GroupMember unannounced = GroupMember.join(onWeave, GROUP)) {
                unannounced.assertEachOnce(sender, sender.awaitCopies(nodes.get(0), 1, this::logs));
                try (GroupMember announced = GroupMember.join(third, GROUP)) {
                    announced.assertEachOnce(sender, sender.awaitCopies(nodes.get(0), 2, this::logs));
                }
            }
        }

        assertThat(nodes.get(0).fastdp("status", "multicast").output())
                .contains("node02: the agent runs without --multicast-snooping, or is Weave Net");
    }

    @Test
    void groupsPassThroughTheRouterAsARelayAndFromItsContainers() {
        lab.cut(nodes.get(0), nodes.get(2));
        start();

        try (GroupMember member = GroupMember.join(third, GROUP)) {
            for (TestPod source : List.of(first, onWeave)) {
                try (GroupSender sender = GroupSender.open(source, GROUP)) {
                    member.awaitDatagram(sender, this::logs);
                    member.assertEachOnce(sender, sender.send(10));
                }
            }
        }

        assertThat(agents.get(1).isAlive()).isTrue();
        assertThat(agents.get(1).log()).contains("fastdp-multicast");
    }
}
