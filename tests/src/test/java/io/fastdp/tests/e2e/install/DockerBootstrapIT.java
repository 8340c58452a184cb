package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.host.FakeSystemd;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs the manual's commands on a host with a real Docker. Systemd is faked, but the service's flags and capabilities
 * are real.
 */
@AnyConfiguration(repeatedInMain = false)
@Needs(Need.DOCKER)
class DockerBootstrapIT {
    @Test
    void containersFindEachOtherByNameAfterThreeCommands() throws IOException {
        try (Lab lab = Lab.open()) {
            DockerNode host = new DockerNode(lab.node(1), List.of(lab.node(1)));
            host.agent().awaitReady();
            host.killAgent();
            host.shell("pkill -x fastdp-docker; rm /etc/docker/daemon.json").orFail();
            host.stopDocker();
            host.startDocker();
            host.awaitDocker();
            host.shell("mkdir -p /run/systemd/system").orFail(); // not earlier: Docker would ask it for control groups
            String bootstrap = "PATH=" + FakeSystemd.tools(lab) + ":$PATH "
                    + Environment.installation().resolve("bootstrap-node");

            CommandResult installed = host.shell(bootstrap + " --docker --flags --name="
                            + host.node().peerName())
                    .orFail();
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/12 lab");
            host.run("web", "--network lab $(fastdp dns-args)");

            assertThat(installed.output())
                    .contains("started the service fastdp-docker", "{\"dns\": [\"" + DockerNode.BRIDGE + "\"");
            host.await("docker exec web wget -qO- http://web.weave.local", "hello");
            assertThat(host.shell(bootstrap).output()).endsWith("nothing to do\n");
            host.docker("rm -f web");
            assertThat(host.shell(bootstrap + " --uninstall").orFail().output())
                    .contains("stopped the service fastdp-docker");
            assertThat(host.shell("ls /run/docker/plugins /etc/systemd/system").output())
                    .doesNotContain("fastdp");
        }
    }

    @Test
    void weaveLaunchReplacesThePluginOfAnotherVersion() throws IOException {
        try (Lab lab = Lab.open()) {
            DockerNode host = new DockerNode(lab.node(1), List.of(lab.node(1)));
            host.agent().awaitReady();
            host.killAgent();
            Path plugin = Environment.installation().resolve("bin/fastdp-docker");
            host.shell("kill $(pidof fastdp-docker); while pidof fastdp-docker; do sleep 0.1; done; cp " + plugin
                            + " /run/; /run/fastdp-docker")
                    .orFail();

            host.shell("weave launch " + String.join(" ", Agent.flags(host.node())))
                    .orFail();

            assertThat(host.shell("for each in $(pidof fastdp-docker); do readlink /proc/$each/exe || :; done")
                            .output()
                            .lines())
                    .containsOnly(plugin.toString());
        }
    }
}
