package io.fastdp.tests.bench.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.kubernetes.ScriptedKubectl;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the kubectl plugin's commands among 30 nodes and among 3, with scripts that only wait in place of kubectl and fastdp. */
@OnKernel(LabKernel.ANY)
class KubectlPluginBench {
    private static final int RUNS = 3;

    /** A request takes 0.15 s. The Service has one pod on each node. */
    private static final String KUBECTL = """
            sleep 0.15
            case "$*" in
                *ignore-not-found*"pod web") echo pod/web; exit ;;
                *ignore-not-found*) exit ;;
                *"-- pod "*) echo shop/web,node02,10.32.1.1,,10.32.1.1; exit ;;
                *"-- service "*) echo 'shop/db,10.96.0.80,IPv4,,80/TCP/ '; exit ;;
                *endpointslices*) printf 'slice IPv4\\nport 80\\n'; seq -f 'pod 10.32.0.%%g' %d; exit ;;
            esac
            """;

    /** A command takes 0.5 s. The network has no password, so each node exports only its own history. */
    private static final String FASTDP = """
            sleep 0.5
            cat >/dev/null
            echo "{\\"node\\":\\"node${AGENT#agent}\\",\\"hasPassword\\":false,\\"data\\":\\"\\"}"
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ps",
                "policy",
                "policy check /dev/null",
                "policy suggest shop",
                "policy explain web svc/db 80",
                "flows",
                "bundle --all",
                "doctor",
                "trace web svc/db"
            })
    void thirtyNodesAgainstThree(String command) throws IOException {
        double few = Double.MAX_VALUE;
        double many = Double.MAX_VALUE;
        for (int run = 0; run < RUNS; run++) {
            few = Math.min(few, seconds(3, command));
            many = Math.min(many, seconds(30, command));
        }
        String what = "kubectl fastdp " + command + " among 30 nodes";
        Figures.record(Subject.CLUSTER, what, many, "s");
        Figures.record(Subject.CLUSTER, what + ", relative to 3", many / few, "", Goal.atMost(2));
    }

    private double seconds(int nodes, String command) throws IOException {
        ScriptedKubectl cluster = ScriptedKubectl.of(
                Files.createTempDirectory(directory, "run"), nodes, KUBECTL.formatted(nodes), FASTDP);
        long start = System.nanoTime();
        CommandResult result = cluster.plugin(command);
        double seconds = (System.nanoTime() - start) / 1e9;
        assertThat(result.orFail().output()).isNotEmpty();
        return seconds;
    }
}
