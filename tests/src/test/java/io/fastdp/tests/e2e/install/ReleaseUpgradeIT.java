package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.MainSmoke;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node upgrades from the latest release and rolls back, beside a node that stays on that release. */
@AnyConfiguration
@Needs(Need.LATEST_RELEASE)
@MainSmoke
class ReleaseUpgradeIT {
    private static final String[] FLAGS = {"--direct-routing", "--ebpf", "--multicast-snooping"};

    @Test
    void nodeKeepsItsAddressesAndLosesNoPacket() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            Agent neighbour = Agent.launch(Releases.program(Need.LATEST_RELEASE), other, List.of(node), FLAGS);
            Agent agent = Agent.launch(Releases.program(Need.LATEST_RELEASE), node, List.of(other), FLAGS);
            agent.awaitEstablished("fastdp", 1);
            TestPod local = node.pod("local");
            TestPod remote = other.pod("remote");
            String reserved = node.fastdp("ip", "allocate", "reserved").orFail().output();
            local.awaitPing(remote, agent::log);
            ContinuousPing ping = ContinuousPing.start(local, remote);

            for (Path program : List.of(Environment.program(), Releases.program(Need.LATEST_RELEASE))) {
                node.awaitSaved(other, remote);
                agent.stop();
                agent = Agent.launch(program, node, List.of(other), FLAGS);
                agent.awaitEstablished("fastdp", 1);
                ping.awaitAnswers(60, agent::log);

                assertThat(node.fastdp("ip", "lookup", "reserved").orFail().output())
                        .isEqualTo(reserved);
            }
            ping.endWithoutLoss(neighbour::log);
        }
    }
}
