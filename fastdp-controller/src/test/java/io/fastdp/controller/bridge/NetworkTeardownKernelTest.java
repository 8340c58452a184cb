package io.fastdp.controller.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.TestNamespace;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a node keeps when it returns to Weave Net, on the running kernel in a network namespace. */
class NetworkTeardownKernelTest {
    private TestNamespace host;

    @BeforeEach
    void openHost() throws IOException {
        host = TestNamespace.create();
        sh("ip link add weave up type bridge; ip link add vethwe-bridge type veth peer name vethwe-pcap;"
                + " ip link set vethwe-bridge up master weave; ip link set vethwe-pcap up");
    }

    @AfterEach
    void closeHost() {
        if (host != null) {
            host.close();
        }
    }

    private String sh(String line) throws IOException {
        return host.run("sh", "-ec", line);
    }

    private List<String> handBack() throws IOException {
        return host.call(() -> NetworkTeardown.handBack(NetlinkKernel.host(), "weave", "datapath"));
    }

    @Test
    void bridgeNoLongerAnswersForRemoteContainersAfterHandBack() throws IOException {
        sh("bridge link set dev vethwe-bridge neigh_suppress on;"
                + " bridge fdb add 0a:58:0a:28:00:00 dev vethwe-bridge master static;"
                + " ip neighbour add 10.40.0.9 dev weave lladdr 02:00:00:00:00:09;"
                + " ip neighbour add 10.40.0.0 dev weave lladdr 0a:58:0a:28:00:00 protocol "
                + BridgeNeighbours.PROTOCOL);

        assertThat(handBack()).containsExactly("neighbour entries");

        assertThat(sh("ip neighbour show nud permanent"))
                .as("only the operator's entry")
                .hasLineCount(1)
                .startsWith("10.40.0.9 ");
        assertThat(sh("bridge fdb")).doesNotContain("static");
        assertThat(sh("bridge -details link")).contains("neigh_suppress off");
        assertThat(handBack()).isEmpty();
    }
}
