package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.host.FakeSystemd;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * {@code bootstrap-node} replaces Weave Net's container and rolls back. Docker and systemd are faked; the data and
 * agents are real.
 */
@AnyConfiguration(repeatedInMain = false)
@Smoke
class ReplaceWeaveNetIT {
    /** Knows the container {@code weave}, which runs as long as there is the file {@code runs}, and the volume of {@code weavedb}. */
    private static final String DOCKER = """
            #!/bin/sh
            cd "${0%%/*}" && echo "$*" >>calls
            case $* in
                *.State.Running*) [ ! -e runs ] || echo true ;;
                *.Args*) printf '%%s\\n' --port 6783 --ipalloc-range %s ;;
                *.Env*) echo WEAVE_PASSWORD= ;;
                *.Id*) echo 0123456789ab ;;
                stop*) rm runs ;;
                start*) touch runs ;;
                *" /weavedb/") cp volume/weavedata.db /weavedb/ ;;
                cp*) cp "$2" volume/ ;;
            esac
            """;

    private static final String RANGE = "10.32.0.0/12";

    @Test
    void itsAddressesAreKeptInAndBack() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Path tools = FakeSystemd.tools(lab);
            Path docker = Files.writeString(tools.resolve("docker"), DOCKER.formatted(RANGE));
            Files.setPosixFilePermissions(docker, PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.createFile(tools.resolve("runs"));
            Path data = Files.createDirectory(tools.resolve("volume")).resolve("weavedata.db");
            Files.copy(
                    Environment.installation().resolveSibling("fastdp-controller/src/test/resources/weave/data.db"),
                    data);
            byte[] before = Files.readAllBytes(data);
            String script = Environment.installation().resolve("bootstrap-node").toString();
            String flags = "--name=" + node.peerName();

            CommandResult otherRange = FakeSystemd.attempt(
                    node, tools, script, "--replace-weave", "--range", "10.0.0.0/24", "--flags", flags);
            assertThat(otherRange.output()).contains("problem: Weave Net uses the range " + RANGE);
            assertThat(tools.resolve("runs")).as("nothing is ended").exists();

            assertThat(FakeSystemd.run(node, tools, script, "--replace-weave", "--flags", flags))
                    .containsSubsequence("installed /opt/fastdp", "stopped Weave Net", "started the service fastdp");
            assertThat(FakeSystemd.log()).contains("Took over the ring");
            assertThat(tools.resolve("runs")).doesNotExist();

            assertThat(FakeSystemd.run(node, tools, script, "--restore-weave"))
                    .containsSubsequence("wrote /weavedb/weavedata.db", "started Weave Net");
            assertThat(tools.resolve("runs")).exists();
            assertThat(Files.readAllBytes(data)).isNotEqualTo(before);
            assertThat(Files.readAllLines(tools.resolve("calls")))
                    .containsSubsequence(
                            List.of("update --restart=no weave", "stop weave", "update --restart=always weave"));
            assertThat(node.links()).contains("weave");
            FakeSystemd.run(node, tools, script, "--uninstall");
            assertThat(node.links()).as("they are Weave Net's again").contains("weave");
            Path copy = Path.of("/weavedb/weavedata.db");
            assertThat(copy.getParent())
                    .isDirectoryContaining(copy::equals)
                    .isDirectoryNotContaining(file -> !file.equals(copy));
            Files.delete(copy);
            Files.delete(copy.getParent());
        }
    }
}
