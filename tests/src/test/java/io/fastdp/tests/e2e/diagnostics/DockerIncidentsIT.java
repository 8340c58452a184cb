package io.fastdp.tests.e2e.diagnostics;

import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertFirstLine;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Incidents on Docker hosts, whose causes the first line of {@code trace} or of the doctor must name. */
@AnyConfiguration
@Thorough
@Needs(Need.DOCKER)
class DockerIncidentsIT {
    @AutoClose
    private final Lab lab = Lab.open();

    private DockerNode one;
    private DockerNode two;

    @BeforeEach
    void startHosts() throws IOException {
        List<Node> nodes = List.of(lab.node(1), lab.node(2));
        one = new DockerNode(nodes.get(0), nodes);
        two = new DockerNode(nodes.get(1), nodes);
        for (DockerNode host : List.of(one, two)) {
            host.agent().awaitEstablished("fastdp", 1);
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/16 lab");
        }
        one.run("worker", "--network lab");
        two.run("db", "--network lab");
        Await.until(
                "a healthy path",
                Lab.COMMAND_LIMIT,
                () -> trace("worker db tcp 80").toString(),
                () -> trace("worker db tcp 80").succeeded());
    }

    private CommandResult trace(String arguments) {
        return one.shell("fastdp trace " + arguments);
    }

    @Test
    void nameAndProgramArePartOfTheWay() {
        assertFirstLine(trace("worker db tcp 81"), 1, "no program listens at that port");
        assertFirstLine(trace("worker@node01 db@node02 tcp 80"), 0, "is answered");

        one.run("stranger", "--network lab --dns 127.0.0.9");
        assertFirstLine(trace("stranger db tcp 80"), 1, "stranger cannot resolve db");

        two.docker("pause db");
        assertFirstLine(trace("worker db tcp 80"), 1, "db is paused");
        two.docker("unpause db");
    }

    @Test
    @RunsIn(Configuration.MAIN)
    void publishedPortIsTracedFromAnOutsideClient() {
        String fromOutside = lab.node(3).address() + " node01 tcp ";
        one.run("shop", "--network lab --publish 8080:80 --publish 8081:81 --publish 127.0.0.1:8082:80");
        Await.until(
                "the server",
                Lab.COMMAND_LIMIT,
                () -> trace(fromOutside + 8080).toString(),
                () -> trace(fromOutside + 8080).succeeded());

        assertFirstLine(trace(fromOutside + 8080), 0, "^an outside client .* arrives, and is answered");
        assertFirstLine(trace(fromOutside + 8081), 1, "the target port is 81/tcp, and shop listens on 80/tcp");
        assertFirstLine(trace(fromOutside + 8082), 1, "no rule of this node forwards 8082/tcp");

        one.shell("iptables -I DOCKER-USER -i eth0 -j DROP").orFail();
        assertFirstLine(trace(fromOutside + 8080), 1, "is lost: .*DOCKER-USER");
    }

    @Test
    void reloadOfNftablesTakesDockersRules() {
        String outside = "worker " + lab.node(3).address();
        assertFirstLine(trace(outside), 0, "is answered");
        assertThat(one.doctor()).doesNotContain("Docker's firewall");

        one.shell("nft flush ruleset").orFail();

        assertFirstLine(trace(outside), 1, "no rule masquerades it");
        assertThat(one.doctor()).contains("error: Docker's firewall rules are gone");
    }
}
