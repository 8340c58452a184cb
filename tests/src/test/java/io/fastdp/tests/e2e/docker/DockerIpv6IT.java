package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Containers of real Docker daemons get IPv6 addresses that Docker did not request. */
@AnyConfiguration
@Needs(Need.DOCKER)
class DockerIpv6IT {

    @Test
    void containersHaveBothFamiliesAndTheirNamesTheAddressesThatExist() throws IOException {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            DockerNode one = new DockerNode(nodes.get(0), nodes, "--ipalloc-range6=" + Lab.IPV6_RANGE);
            DockerNode two = new DockerNode(nodes.get(1), nodes);
            for (DockerNode host : List.of(one, two)) {
                host.agent().awaitEstablished("fastdp", 1);
                host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/16 lab");
            }
            one.run("web", "--network lab --ip 10.32.9.9");
            one.run("client", "--network lab");
            two.run("old", "--network lab");
            String dig = "dig +short @" + DockerNode.BRIDGE;

            two.await(dig + " web.weave.local AAAA", "fd00:32::a20:909");
            two.await(dig + " -x fd00:32::a20:909", "web.weave.local.");
            one.await("docker exec client ping -6 -c1 -W1 web.weave.local", "1 packets received");
            one.awaitName("old", two.address("old"));
            assertThat(one.shell(dig + " old.weave.local AAAA").orFail().output())
                    .isEmpty();

            one.docker("rm -f web");
            assertThat(one.agent().addresses()).doesNotContain("10.32.9.9");
        }
    }
}
