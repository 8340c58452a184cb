package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.NextVersion;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An agent restarts without interrupting its pods' traffic. {@code EspEncryptionIT} covers ESP, and {@code
 * SleeveOnlyIT} covers sleeve.
 */
@RunsIn({Configuration.VXLAN, Configuration.OPENVSWITCH})
@SharedPair
class AgentRestartIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** How long there is no agent; the whole claim is made with 60. */
    private static final int SECONDS_DEAD = Environment.number("FASTDP_E2E_DEAD_SECONDS", 2);

    @Test
    void killedAgentIsHeldByItsPeerAndNoFrameIsLost(NodePair pair) {
        Cluster cluster = pair.cluster();
        Agent other = cluster.agent(2);
        cluster.node(1).awaitSaved(cluster.node(2), pair.right());
        ContinuousPing ping = ContinuousPing.start(pair.left(), pair.right());
        int ways = cluster.node(1).forwardingEntries().size();

        cluster.agent(1).kill();
        Await.until(
                "line of the held peer",
                LIMIT,
                other::connections,
                () -> other.connections()
                        .lines()
                        .anyMatch(line -> line.matches("-- 172\\.17\\.0\\.11:6784 +held +fastdp 00:00:00:00:00:01.*"
                                + " frames are still sent.*")));
        Await.pause(Duration.ofSeconds(SECONDS_DEAD));
        ping.awaitAnswers(20, cluster::logs);
        assertThat(cluster.node(1).forwardingEntries()).as("without an agent").hasSize(ways);

        cluster.relaunch(1).awaitEstablished("fastdp", 1);

        Await.until(
                "no held peer",
                LIMIT,
                other::connections,
                () -> !other.page("/status/connections").contains(" held "));
        ping.awaitAnswers(20, cluster::logs);
        ping.endWithoutLoss(cluster::logs);
    }

    @Thorough
    @ParameterizedTest
    @EnumSource(names = {"TERM", "UPGRADE"})
    void noFrameIsLostWhenAnAgentIsReplaced(Agent.End end, NodePair pair) {
        Cluster cluster = pair.cluster();
        ContinuousPing ping = ContinuousPing.start(pair.left(), pair.right());

        end.of(cluster.agent(1));
        cluster.relaunch(1, end.next(cluster.lab())).awaitEstablished("fastdp", 1);

        assertThat(cluster.agent(1).http("/status").output())
                .contains("Version: " + (end == Agent.End.UPGRADE ? NextVersion.NUMBER : ""));
        ping.awaitAnswers(20, cluster::logs);
        ping.endWithoutLoss(cluster::logs);
    }
}
