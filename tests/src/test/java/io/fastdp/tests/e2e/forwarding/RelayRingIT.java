package io.fastdp.tests.e2e.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Seven nodes form a ring, so the death of an agent reverses a part of most broadcast trees. */
@AnyConfiguration
@Thorough
class RelayRingIT {
    private static final int NODES = 7;
    private static final String GROUP = "239.1.1.1";

    /** With the pauses, this outlasts the 10 s for which the dead agent's neighbours prefer their old paths. */
    private static final int ROUNDS = 120;

    private final Lab lab = Lab.open();
    private final List<GroupSender> senders = new ArrayList<>();
    private final List<GroupMember> members = new ArrayList<>();

    @AfterEach
    void stop() {
        senders.forEach(GroupSender::close);
        members.forEach(GroupMember::close);
        lab.close();
    }

    @Test
    void noDatagramLoopsWhenAnAgentIsKilled() {
        List<Agent> agents = IntStream.rangeClosed(1, NODES)
                .mapToObj(number -> lab.node(number)
                        .launch(List.of(lab.node(number % NODES + 1)), "--no-discovery", Lab.ADMIT_NODES))
                .toList();
        Supplier<String> logs = () -> agents.stream().map(Agent::log).collect(Collectors.joining("\n\n"));
        agents.forEach(agent -> agent.awaitEstablished("fastdp", 2));
        for (int number = 1; number <= NODES; number++) {
            TestPod pod = lab.node(number).pod("pod" + number, "10.32." + number + ".1/12");
            senders.add(GroupSender.open(pod, GROUP));
            members.add(GroupMember.join(pod, GROUP));
        }
        awaitAllPairs(logs);

        agents.get(4).kill();
        for (int round = 0; round < ROUNDS; round++) {
            senders.forEach(sender -> sender.send(1));
            Await.pause(Duration.ofMillis(100));
        }

        awaitAllPairs(logs);
        // The dead agent's kernel still relays, so a second copy can arrive along the old tree.
        for (GroupMember member : members) {
            senders.forEach(sender -> assertThat(
                            HashMultiset.create(member.received(sender)).entrySet())
                    .as(logs)
                    .allMatch(datagram -> datagram.getCount() <= 2, "arrives at most twice"));
        }
    }

    private void awaitAllPairs(Supplier<String> logs) {
        for (int from = 0; from < NODES; from++) {
            for (int to = 0; to < NODES; to++) {
                if (from != to) {
                    members.get(to).awaitDatagram(senders.get(from), logs);
                }
            }
        }
    }
}
