package io.fastdp.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.RunningCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the kubectl plugin against a script in place of kubectl, for what a real cluster cannot easily stage. */
@Tag("slow")
class KubectlPluginTest {
    /** The kubelet of the first node never answers. The Service leads to the pod web itself and to one that blocks it. */
    private static final String KUBECTL = """
            #!/bin/bash
            case "$*" in
                *"get pods"*) printf '%s\\n' 'node1 agent1 True' 'node2 agent2 True' ;;
                *"exec agent1"*) exec sleep 600 ;;
                *"command -v"*) ;;
                *"explain shop/web 10.32.0.2"*) echo blocked; exit 1 ;;
                *" exec "*) echo "$*" ;;
                *ignore-not-found*db.v2) echo pod/db.v2 ;;
                *ignore-not-found*) ;;
                *"-- pod "*) echo "shop/${!#},node2,10.32.0.1,,10.32.0.1" ;;
                *"-- service "*) echo 'shop/web,10.96.0.80,IPv4,,80/TCP/ ' ;;
                *endpointslices*) printf '%s\\n' 'slice IPv4' 'port 8080' 'pod 10.32.0.1' 'pod 10.32.0.2' ;;
                *"get adminnetworkpolicies"*) echo legacy ;;
                *) exit 1 ;;
            esac
            """;

    @TempDir
    Path directory;

    private CommandResult plugin(String arguments) throws IOException {
        assertThat(Files.writeString(directory.resolve("kubectl"), KUBECTL)
                        .toFile()
                        .setExecutable(true))
                .isTrue();
        return RunningCommand.run(
                Duration.ofMinutes(1),
                "sh",
                "-c",
                "PATH=$0:$PATH ../deploy/kubectl-fastdp " + arguments,
                directory.toString());
    }

    @Test
    void deadNodeDoesNotHoldUpItsOwnRemoval() throws IOException {
        CommandResult result = plugin("rmpeer --gone node1").orFail();

        assertThat(result.errors()).isEqualTo("On node2:\n");
        assertThat(result.output()).endsWith("fastdp rmpeer node1 --gone\n");
    }

    @Test
    void optionsOfKubectlDoNotReachFastdp() throws IOException {
        assertThat(plugin("status --node node2 --as-uid 7 -v 3 -v4").output())
                .startsWith("--as-uid=7 -v=3 -v=4 ")
                .endsWith("fastdp status\n");
    }

    @Test
    void nameWithADotIsAPodIfThatExists() throws IOException {
        assertThat(plugin("policy explain web db.v2 80").output()).endsWith("shop/web shop/db.v2 80\n");
        assertThat(plugin("policy explain web example.com 80").output()).endsWith("shop/web example.com 80\n");
    }

    @Test
    void blockedBackendComesFirstAndTheOwnOneIsReachedThroughTheService() throws IOException {
        CommandResult result = plugin("policy explain web web.shop.svc.cluster.local 80");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output()).startsWith("blocked\n").endsWith("explain --service shop/web 10.32.0.1 8080/tcp\n");
    }

    @Test
    void olderClusterPoliciesGetANote() throws IOException {
        assertThat(plugin("policy --node node2").orFail().errors())
                .contains("does not enforce adminnetworkpolicies (legacy)");
    }

    @Test
    void dropsWatchesAPodOfAServiceOnItsTargetPort() throws IOException {
        CommandResult result = plugin("drops db svc/web tcp 80").orFail();

        assertThat(result.output()).endsWith("drops shop/db 10.32.0.1 tcp 8080\n");
        assertThat(result.errors()).contains("one pod of the Service shop/web, 10.32.0.1; it has 2.");
    }
}
