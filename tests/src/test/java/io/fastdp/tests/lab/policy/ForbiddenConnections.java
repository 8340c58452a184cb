package io.fastdp.tests.lab.policy;

import static io.fastdp.tests.lab.kubernetes.KubernetesNode.clusterPods;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Pods on two nodes that keep trying what is forbidden: by a Deny of pods on either node, by a Deny of a node, and by a
 * NetworkPolicy.
 */
public final class ForbiddenConnections {
    /** How many attempts each pair makes before and after a fault. */
    private static final int MARGIN = 20;

    private record Pair(TestPod from, TestPod to) {}

    private final KubernetesNode first;
    private final List<Pair> pairs;
    private int port = 10_000;

    /** Starts the pods, checks that they reach each other, and then puts the policies in force. */
    public ForbiddenConnections(KubernetesNode first, KubernetesNode second) throws IOException {
        this.first = first;
        first.api().put("nodes", KubernetesNode.object("""
                {'metadata':{'name':'%s','labels':{'role':'guarded'}},
                 'status':{'addresses':[{'type':'InternalIP','address':'%s'}],
                   'conditions':[{'type':'Ready','status':'True'}]}}""".formatted(
                        second.node().name(), second.node().address())));
        TestPod tenant = first.runDualStack("tenant-0");
        TestPod vault = first.runDualStack("vault-0");
        TestPod shut = first.runDualStack("shut-0");
        pairs = List.of(
                new Pair(tenant, vault),
                new Pair(tenant, second.bridge()),
                new Pair(second.runDualStack("tenant-1"), vault),
                new Pair(vault, shut));
        pairs.forEach(pair -> pair.from().awaitPing(pair.to(), first::status));
        first.allow("shut", "nobody");
        first.putClusterPolicy("tenant", "Admin", 20, "tenant", """
                'egress':[{'action':'Deny','to':[%s,{'nodes':{'matchLabels':{'role':'guarded'}}}]}]""".formatted(clusterPods("vault")));
        first.awaitStatus("Policies: 3,");
        second.awaitStatus("Policies: 3,");
        for (Pair pair : pairs) {
            Await.until(
                    pair + " to be blocked",
                    Lab.COMMAND_LIMIT,
                    first::status,
                    () -> !pair.from().reaches(pair.to()));
        }
    }

    /** Asserts that none of the connections that are attempted during a fault passes. */
    public void assertBlockedDuring(BuildJobNetwork.Step fault) throws IOException, InterruptedException {
        try (Closer closer = Closer.create()) {
            List<NewConnectionStream> streams = new ArrayList<>();
            for (Pair pair : pairs) {
                streams.add(closer.register(new NewConnectionStream(pair.from(), pair.to(), ++port)));
            }
            streams.forEach(stream -> stream.awaitMore(MARGIN));
            fault.take();
            streams.forEach(stream -> stream.awaitMore(MARGIN));
            for (NewConnectionStream stream : streams) {
                assertThat(stream.end())
                        .as(() -> "forbidden connections from " + stream + "\n"
                                + first.agent().log())
                        .isZero();
            }
        }
    }
}
