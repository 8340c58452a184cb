package io.fastdp.tests.e2e.agent;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.BridgedEndpoints;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An agent learns ten thousand endpoints of a peer, first incrementally and then all at once from a new peer. */
@Thorough
@SharedPair
class ManyEndpointsIT {

    private static final int ENDPOINTS = 10_000;

    @Test
    void agentHasAFlowForEachEndpointThatAPeerAnnounces(NodePair pair) throws IOException {
        Cluster cluster = pair.cluster();
        BridgedEndpoints.add(cluster.node(2), 0, ENDPOINTS);
        awaitFlows(cluster, ENDPOINTS);

        cluster.agent(2).kill();
        BridgedEndpoints.add(cluster.node(2), 1, ENDPOINTS);
        cluster.relaunch(2);

        awaitFlows(cluster, 2 * ENDPOINTS);
        pair.left().awaitPing(pair.right(), cluster::logs);
        SharedPair.Network.close();
    }

    private static void awaitFlows(Cluster cluster, int wanted) {
        Node node = cluster.node(1);
        Await.until(
                wanted + " flows on " + node,
                Duration.ofMinutes(5),
                cluster::logs,
                () -> node.counters().flows() > wanted);
    }
}
