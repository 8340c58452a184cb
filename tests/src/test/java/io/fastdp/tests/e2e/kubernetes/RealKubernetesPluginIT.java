package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.PauseImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code kubectl fastdp} with the rights that the manual lists, on a real cluster whose runtime is containerd 2. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.CONTAINERD_2, Need.KUBERNETES, Need.IMAGE})
class RealKubernetesPluginIT {
    private static final String SETUP = """
            kubectl apply -f deploy/fastdp.yaml
            kubectl -n kube-system patch daemonset/weave-net --patch 'spec: {template: {spec: {containers: [{name: sidecar, image: "%1$s"}]}}}'
            kubectl create namespace shop
            kubectl create clusterrole reader --verb=get,list --resource=pods,services,endpointslices,deployments
            kubectl create clusterrolebinding reader --clusterrole=reader --user=oncall
            kubectl -n kube-system create role exec --verb=create --resource=pods/exec
            kubectl -n kube-system create rolebinding exec --role=exec --user=oncall
            kubectl -n kube-system rollout status daemonset/weave-net
            for each in web:1 other:1 db:2; do
                kubectl -n shop run ${each%%:*} --image=%1$s --overrides='{"spec": {"nodeName": "node0'${each#*:}'"}}'
            done
            kubectl -n shop run proxy --image=%1$s --overrides='{"spec": {"nodeName": "node02", "hostNetwork": true}}'
            kubectl -n shop create deployment gateway --image=%1$s
            kubectl -n shop rollout status deployment/gateway
            kubectl -n shop create cronjob backup --image=%1$s --schedule='* * * * *' --dry-run=client -o json |
                sed 's/"schedule"/"concurrencyPolicy": "Forbid", &/' | kubectl create -f -
            until kubectl -n shop get pods -o name | grep -q backup; do sleep 1; done
            kubectl -n shop expose pod db --port=5432 --target-port=15432
            kubectl -n shop expose pod db --name=peers --cluster-ip=None
            kubectl -n shop create service clusterip empty --tcp=80,443
            kubectl -n shop wait --timeout=3m --for=condition=Ready pod --all
            DB=$(kubectl -n shop get pod db -o jsonpath={.status.podIP})
            PATH=$PWD/deploy:$PATH
            cd '%2$s'
            echo '{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "only-web"}, "spec": {
                "podSelector": {"matchLabels": {"run": "db"}},
                "ingress": [{"from": [{"podSelector": {"matchLabels": {"run": "web"}}}], "ports": [{"port": 15432}]}]}}' >policy.json
            kubectl -n shop apply -f policy.json
            kubectl config view --raw >config
            KUBECONFIG=$PWD/missing:$PWD/config
            kubectl config set-context --current --namespace=shop
            kubectl config rename-context "$(kubectl config current-context)" 'the lab'
            kubectl config unset current-context
            """;

    private static final String OPTIONS = " --context 'the lab' --as=oncall";

    private static Lab lab;
    private static Terminal terminal;

    @BeforeAll
    static void start() throws IOException {
        lab = Lab.open();
        String launcher = "PATH=" + Need.CONTAINERD_2.location() + ":$PATH; exec containerd \"$@\"";
        RealKubernetes kubernetes =
                RealKubernetes.start(lab, 2, new ClusterConditions().runtimeLauncher("sh", "-c", launcher));
        terminal = kubernetes.workstation();
        terminal.paste(SETUP.formatted(PauseImage.NAME, lab.directory("desk")));
        assertThat(kubernetes.kubectl("get", "nodes", "--output=wide")).contains("containerd://2.");
        Await.until(
                "the Service",
                Lab.COMMAND_LIMIT,
                () -> plugin("trace web svc/db"),
                () -> plugin("trace web svc/db").contains("arrives, but no program listens"));
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    private static String plugin(String arguments) {
        return terminal.paste("kubectl fastdp " + arguments + OPTIONS + " 2>&1 && echo status 0 || echo status $?");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            status connections --node node02         | 0 | On node02:.*established.*node01
            doctor --node node02 --json              | . | "findings"
            verify                                   | 0 | The two nodes reach each other
            trace web svc/db tcp 5432                | 1 | On node01:.*forwards it to shop/db.*shop/only-web
            trace pod/other svc/shop/db              | 1 | is lost: .*isolated by shop/only-web
            -n shop trace proxy web                  | 0 | On node02:.*this host
            trace $DB web                            | 0 | On node02:.*shop/db
            trace db web                             | 0 | On node02:.*is answered
            trace shop/web shop/other -n default     | 0 | is answered
            trace web svc/peers tcp 15432            | 1 | is headless.*arrives
            trace web svc/empty tcp 80               | 1 | has the selector app=empty, which matches no pod
            trace web db.shop                        | 1 | targetPort is 15432/tcp
            trace deploy/gateway web                 | 0 | Using the pod shop/gateway-.*is answered
            trace cronjob/backup web                 | 0 | Using the pod shop/backup-.*is answered
            policy explain shop/backup db 15432      | 1 | blocked: shop/backup-
            policy explain shop/gateway db.shop 5432 | 1 | blocked: shop/gateway-
            ps --names                               | 0 | On node01:.*shop/web.*On node02:.*shop/db
            events --since 1h                        | 0 | INFO
            version                                  | 0 | fastdp \\d
            trace web svc/empty                      | 2 | ports of the Service shop/empty: 80/tcp 443/tcp
            trace web 10.96.0.1                      | 2 | is in a Service range
            trace web db.shop.svc.cluster.local      | 1 | targetPort is 15432/tcp
            trace web other -v 1 --as-uid=7          | 0 | is answered
            drops web svc/db tcp 5432 --time 1s      | 2 | one pod of the Service.*On node01:.*not seen:
            trace svc/db web                         | 2 | can only be the destination
            trace web db -ndefault                   | 2 | pods "db" not found
            policy                                   | 0 | On node01:.*On node02:.*ingress: only-web
            policy explain web svc/db 5432           | 0 | allowed: .*15432/tcp.*shop/only-web
            policy explain other db 15432            | 1 | blocked:
            policy explain web svc/empty 80          | 2 | matches no pod
            policy explain web 10.96.0.1 443         | 2 | unknown: .* Service
            policy check policy.json                 | 0 | On node01:.*shop.*On node02:.*Verdict for the cluster: allowed
            capture web svc/db --time 1s             | 0 | is a Service.*fastdp-capture-.*pcapng
            capture web -w policy.json               | 2 | already exists
            status --node node09                     | 2 | no agent runs on a node named node09
            """)
    void commandsReachTheRightAgent(String arguments, String status, String output) {
        assertThat(plugin(arguments))
                .matches("(?s).*" + output + ".*status " + status + "\n")
                .doesNotContain("command terminated");
    }

    @Test
    void bundlesOfAllNodesArriveWhole() {
        assertThat(plugin("bundle --all")).endsWith("status 0\n");

        assertThat(
                        terminal.paste(
                                "for node in node01 node02; do tar -tzf *-$node.tar.gz | grep -c report.json; stat -c %a *-$node.tar.gz; done"))
                .isEqualTo("1\n600\n1\n600\n");
    }

    @Test
    void standardOutputOfACaptureIsNothingButTheFile() {
        assertThat(terminal.paste("kubectl fastdp capture web --time 1s -w -" + OPTIONS + " | od -An -tx1"))
                .startsWith(" 0a 0d 0d 0a");
    }

    @Test
    void interruptedCaptureKeepsItsPacketsAndEndsOnTheNode() {
        String output = terminal.paste("""
                set -m
                env --default-signal=INT kubectl fastdp capture web other --time 1h -w 'my file.pcapng' %s 2>capture.log &
                until grep -q capturing capture.log; do sleep 0.2; done
                kubectl fastdp trace web other %1$s
                until tcpdump -nr - <'my file.pcapng' | grep 'echo reply'; do sleep 0.2; done
                kill -INT -$!
                wait $!
                """.formatted(OPTIONS));

        assertThat(output).endsWith("my file.pcapng\n");
        Await.until(
                "the end on the node",
                Lab.COMMAND_LIMIT,
                () -> output,
                () -> !Lab.shell("pgrep -f 'Mai[n] capture shop/web'").succeeded());
    }
}
