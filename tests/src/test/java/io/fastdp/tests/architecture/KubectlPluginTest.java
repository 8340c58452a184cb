package io.fastdp.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.kubernetes.ScriptedKubectl;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the kubectl plugin against a script in place of kubectl, for what a real cluster cannot easily stage. */
@Tag("slow")
class KubectlPluginTest {
    /** The kubelet of the first node never answers. The Service leads to the pod web itself and to one that blocks it. */
    private static final String KUBECTL = """
            case "$*" in
                *"exec agent01"*) exec sleep 600 ;;
                *ignore-not-found*" pod db.v2") echo pod/db.v2; exit ;;
                *ignore-not-found*" cronjob "*backup) echo cronjob.batch/backup; exit ;;
                *ignore-not-found*) exit ;;
                *"-- pod "*) echo "shop/${!#},node02,10.32.0.1,,10.32.0.1"; exit ;;
                *"-- service "*) echo 'shop/web,10.96.0.80,IPv4,,80/TCP/ '; exit ;;
                *ownerReferences*) printf 'shop/%s\\n' backup-db-29000001-bcdfg,Job,backup-db-29000001, backup-x,StatefulSet,backup, \\
                    backup-29000002-bcdfg,Job,backup-29000002, etl-x7k2p-1,Workflow,etl-x7k2p, probe-x7k2p,,, ; exit ;;
                *endpointslices*) printf '%s\\n' 'slice IPv4' 'port 8080' 'pod 10.32.0.1' 'pod 10.32.0.2'; exit ;;
                *"get adminnetworkpolicies"*) echo legacy; exit ;;
            esac
            """;

    private static final String FASTDP = """
            [[ $* != *"explain shop/web 10.32.0.2"* ]] || { echo blocked; exit 1; }
            echo "${KUBECTL_OPTIONS%%-n kube-system*}fastdp $*"
            """;

    /** Each node exports its own history, except for the first, which records no flows. */
    private static final String EXPORTING = """
            if [[ $* = *--export* ]]; then
                [ "$AGENT" = agent01 ] || data=',"data":"x"'
                echo "{\\"node\\":\\"node${AGENT#agent}\\",\\"hasPassword\\":false$data}"
                exit
            fi
            """;

    @TempDir
    Path directory;

    private CommandResult plugin(String arguments) throws IOException {
        return ScriptedKubectl.of(directory, 2, KUBECTL, FASTDP).plugin(arguments);
    }

    /** Each node waits until the next one has answered, so they can only finish together, and in reverse order. */
    @Test
    void nodesAreAskedAtOnceAndPrintedInOrder() throws IOException {
        String fastdp = """
                number=${AGENT#agent0}
                until [ $number = 4 ] || [ -e done$((number + 1)) ]; do sleep 0.05; done
                echo $AGENT
                touch done$number
                """;

        CommandResult result = ScriptedKubectl.of(directory, 4, "", fastdp).plugin("ps 2>&1");

        assertThat(result.orFail().output())
                .isEqualTo("On node01:\nagent01\nOn node02:\nagent02\nOn node03:\nagent03\nOn node04:\nagent04\n");
    }

    @Test
    void moreNodesThanRunAtOnceAreAllAsked() throws IOException {
        CommandResult result =
                ScriptedKubectl.of(directory, 70, "", "echo $AGENT").plugin("ps");

        assertThat(result.orFail().output().lines()).hasSize(70).isSorted().doesNotHaveDuplicates();
    }

    /** kubectl fails with the status 1, which from fastdp would mean "blocked". */
    @ParameterizedTest
    @CsvSource({"0, 2, unknown", "1, 1, blocked"})
    void unreachableNodeIsAnErrorThatOnlyAFindingOutranks(int ofOthers, int status, String verdict) throws IOException {
        String kubectl = "[[ $* != *'exec agent02'* ]] || { echo 'error: no route' >&2; exit 1; }";

        CommandResult result = ScriptedKubectl.of(directory, 3, kubectl, EXPORTING + "exit " + ofOthers)
                .plugin("policy check /dev/null");

        assertThat(result.status()).isEqualTo(status);
        assertThat(result.output()).isEqualTo("Verdict for the cluster: " + verdict + "\n");
        assertThat(result.errors()).contains("no route\nkubectl fastdp: cannot run fastdp in the pod agent02");
    }

    @Test
    void oneNodeThatRecordsFlowsJudgesTheWholeHistory() throws IOException {
        String fastdp = EXPORTING + """
                echo "$AGENT $(grep -c node) ${*:6}"
                echo 'fastdp: warning: the same everywhere' >&2
                """;

        CommandResult result = ScriptedKubectl.of(directory, 3, "", fastdp).plugin("policy check /dev/null");

        assertThat(result.orFail().output()).startsWith("agent01 0 \nagent02 3 --history -\nagent03 0 --history -\n");
        assertThat(result.errors()).containsOnlyOnce("the same everywhere");
    }

    @Test
    void addressesOfTheApiServerNeedNoOptionThatAnAgentMayLack() throws IOException {
        String kubectl = "[[ $* != *endpointslices* ]] || { echo 192.0.2.1 192.0.2.2; exit; }";

        CommandResult result = ScriptedKubectl.of(directory, 1, kubectl, EXPORTING + "echo $FASTDP_API_SERVERS $*")
                .plugin("policy suggest shop");

        assertThat(result.output()).isEqualTo("192.0.2.1,192.0.2.2 policy suggest shop --history -\n");
    }

    @ParameterizedTest
    @CsvSource({
        "cronjob/backup, backup-29000002-bcdfg",
        "cj/backup-db, backup-db-29000001-bcdfg",
        "shop/cronjob.batch/backup, backup-29000002-bcdfg",
        "shop/backup, backup-29000002-bcdfg",
        "job/backup-29000002, backup-29000002-bcdfg",
        "shop/workflow/etl, etl-x7k2p-1",
        "shop/etl, etl-x7k2p-1",
        "shop/pod/probe, probe-x7k2p"
    })
    void workloadWithoutASelectorStandsForOneOfItsPods(String workload, String pod) throws IOException {
        assertThat(plugin("trace " + workload + " 10.32.0.9").output()).endsWith("trace shop/" + pod + " 10.32.0.9\n");
    }

    @Test
    void cronJobBetweenItsRunsIsAnError() throws IOException {
        CommandResult result = plugin("trace cronjob/report 10.32.0.9");

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.errors()).isEqualTo("kubectl fastdp: cronjob/report has no running pod\n");
    }

    @Test
    void deadNodeDoesNotHoldUpItsOwnRemoval() throws IOException {
        CommandResult result = plugin("rmpeer --gone node01").orFail();

        assertThat(result.errors()).isEqualTo("On node02:\n");
        assertThat(result.output()).endsWith("fastdp rmpeer node01 --gone\n");
    }

    @Test
    void optionsOfKubectlDoNotReachFastdp() throws IOException {
        assertThat(plugin("status --node node02 --as-uid 7 -v 3 -v4").output())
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
        assertThat(plugin("policy --node node02").orFail().errors())
                .contains("does not enforce adminnetworkpolicies (legacy)");
    }

    @Test
    void dropsWatchesAPodOfAServiceOnItsTargetPort() throws IOException {
        CommandResult result = plugin("drops db svc/web tcp 80").orFail();

        assertThat(result.output()).endsWith("drops shop/db 10.32.0.1 tcp 8080\n");
        assertThat(result.errors()).contains("one pod of the Service shop/web, 10.32.0.1; it has 2.");
    }
}
