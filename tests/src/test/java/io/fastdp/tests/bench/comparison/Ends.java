package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;

/** The two network namespaces between which traffic is measured. */
record Ends(TestPod client, TestPod server) {

    /** The nodes themselves, with their addresses on the underlay. */
    static Ends ofNodes(Node one, Node two) {
        return new Ends(itself(one), itself(two));
    }

    private static TestPod itself(Node node) {
        return TestPod.existing(node.lab(), node.name(), node.address() + "/16");
    }
}
