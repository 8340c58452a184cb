package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code --isolate-subnets} on two hosts with real Docker daemons. */
@AnyConfiguration
@Thorough
@Needs(Need.DOCKER)
class DockerIsolationIT {
    @AutoClose
    private final Lab lab = Lab.open();

    private DockerNode one;
    private DockerNode two;

    @BeforeEach
    void start() throws IOException {
        List<Node> nodes = List.of(lab.node(1), lab.node(2));
        one = DockerNode.withDefaultIsolation(nodes.get(0), nodes);
        two = DockerNode.withDefaultIsolation(nodes.get(1), nodes);
        for (DockerNode host : List.of(one, two)) {
            host.agent().awaitEstablished("fastdp", 1);
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.1.0/24 front");
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.2.0/24 back");
        }
    }

    @Test
    void onlyMembersReachANetworkAndItsPublishedPortsStayOpen() {
        two.run("web", "--network front -p 8080:80");
        two.run("db", "--network back");
        String db = two.address("db");
        one.run("app", "--network front");
        one.run("by-variable", "-e WEAVE_CIDR='net:10.32.1.0/24 net:10.32.2.0/24'");
        one.await("docker exec app wget -qO- http://web", "hello");
        one.await("curl -s --noproxy '*' http://" + two.node().address() + ":8080", "hello");
        for (String address : List.of(db, two.address("web"))) {
            one.await("docker exec by-variable wget -qO- http://" + address, "hello");
        }

        // A host that routes into the whole range is no way into a network either.
        for (DockerNode host : List.of(one, two)) {
            host.shell("fastdp expose").orFail();
        }
        assertThat(one.shell("docker exec app ping -c1 -W1 " + db).output()).contains("100% packet loss");
        assertThat(two.shell("docker exec web ping -c1 -W1 " + db).output()).contains("100% packet loss");
        assertThat(one.shell("docker exec app nslookup " + db).output()).contains("can't find");

        one.docker("network connect back app");
        one.docker("restart app");
        one.await("docker exec app wget -qO- http://db http://web", "hello\nhello");
        one.await("docker exec app nslookup " + db, ".weave.local");
    }

    @Test
    void containersStartWhileTheFirstOwnerOfTheirSubnetIsDown() {
        one.run("first", "--network front");
        two.await("curl -s http://127.0.0.1:6784/report", "\"10.32.2.");

        one.cutPower();
        two.run("db", "--network back");

        assertThat(two.address("db")).startsWith("10.32.2.");
    }

    @Test
    void secondNetworkWithoutASubnetIsRefused() {
        one.docker("network rm front back");
        one.docker(DockerNode.CREATE_NETWORK + "front");

        assertThat(one.shell("docker " + DockerNode.CREATE_NETWORK + "back").errors())
                .contains("subnet: 10.");
    }
}
