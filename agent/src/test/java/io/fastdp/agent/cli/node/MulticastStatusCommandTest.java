package io.fastdp.agent.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.multicast.status.MulticastHandler;
import io.fastdp.multicast.status.MulticastStatusCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MulticastStatusCommandTest {
    private static final String ALL = "GET /status/multicast?json=true";
    private static final String ID = "b07565b0".repeat(8);
    private static final String LISTING = """
            {"Groups":[{"Group":"239.1.1.1","SubscriberCount":1,"LocalCount":1,"NodeCount":0,"Nodes":[],"Local":[
              {"Name":"b07565b0b075","Pod":false,"MAC":"0a:58:0a:20:00:02","Addresses":["10.32.0.2"],
               "ID":"%s","Interface":"vethweplb07565b"}]}],
             "Complete":true,
             "FloodedNodes":[{"Name":"00:00:00:00:00:02","NickName":"\\u001b[2J","Local":false,"Reason":"newer"}]}
            """.formatted(ID);

    @AutoClose
    private final ScriptedAgent agent = new ScriptedAgent();

    @Test
    void aDockerContainerIsShownByItsName() throws Exception {
        agent.on(ALL, 200, LISTING);

        int status = run(() -> List.of(new ContainerRuntime.Listed(ID, "camera", Set.of(), ID, false)));

        assertThat(status).isZero();
        assertThat(agent.out()).containsPattern("239.1.1.1 +1 +camera \\(10.32.0.2\\) +-\n");
    }

    @Test
    void withoutDockerItIsShownByItsId() throws Exception {
        agent.on(ALL, 200, LISTING);

        int status = run(() -> {
            throw new IOException("permission denied");
        });

        assertThat(status).isZero();
        assertThat(agent.out()).contains("b07565b0b075 (10.32.0.2)");
        assertThat(agent.err()).isEqualTo("fastdp: names may be missing: cannot query Docker: permission denied\n");
    }

    @Test
    void aNickNameCannotControlTheTerminal() throws Exception {
        agent.on(ALL, 200, LISTING);

        run(List::of);

        assertThat(agent.out()).endsWith("  \\x1b[2J: newer\n");
    }

    @Test
    void anAgentWithoutSnoopingSaysHowToTurnItOn() {
        agent.on(
                "GET /status/multicast?json=true",
                404,
                MulticastHandler.SERVED.whenOff().body());

        int status = agent.run("status multicast");

        assertThat(status).isEqualTo(1);
        assertThat(agent.err()).contains("start the agents with --multicast-snooping");
    }

    private interface Docker {
        List<ContainerRuntime.Listed> running() throws IOException;
    }

    private int run(Docker docker) throws Exception {
        ContainerRuntime runtime = new ContainerRuntime() {
            @Override
            public List<Listed> running() throws IOException {
                return docker.running();
            }

            @Override
            public Optional<Inspected> inspect(String text) {
                return Optional.empty();
            }
        };
        return new MulticastStatusCommand(
                        new AgentClient(agent.address()), ContainerDirectory.local(runtime), agent.console())
                .run(List.of("multicast"));
    }
}
