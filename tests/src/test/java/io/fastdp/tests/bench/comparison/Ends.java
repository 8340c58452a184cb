package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import java.util.List;

/**
 * The two network namespaces between which traffic is measured.
 *
 * @param dialled the address by which the client reaches the server
 */
record Ends(TestPod client, TestPod server, String dialled) {

    Ends(TestPod client, TestPod server) {
        this(client, server, server.address());
    }

    /** Gives the server a Service address on the client's node, without masquerading. */
    Ends behindService(Node node) {
        String service = "10.96.0.2";
        KubernetesNodes.addRules(
                node, "*nat\n-A PREROUTING -d %s -j DNAT --to-destination %s\nCOMMIT\n".formatted(service, dialled));
        return new Ends(client, server, service);
    }

    /** The machine's default may be BBR, whose pacing sets the rate of a short stream. Every kernel offers Reno. */
    void useReno() {
        for (TestPod end : List.of(client, server)) {
            end.run("sysctl", "-qw", "net.ipv4.tcp_congestion_control=reno").orFail();
        }
    }

    /** The nodes themselves, with their addresses on the underlay. */
    static Ends ofNodes(Node one, Node two) {
        return new Ends(itself(one), itself(two));
    }

    private static TestPod itself(Node node) {
        return TestPod.existing(node.lab(), node.name(), node.address() + "/16");
    }
}
