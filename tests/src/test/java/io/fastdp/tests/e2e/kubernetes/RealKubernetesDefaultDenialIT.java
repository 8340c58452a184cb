package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.Maps;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.BusyboxImage;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.CoreDnsImage;
import io.fastdp.tests.lab.kubernetes.OciImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Pastes the guide to a default denial into a real cluster with a password, whose application has five workloads and a CronJob. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.KUBERNETES, Need.IMAGE, Need.COREDNS})
class RealKubernetesDefaultDenialIT {
    private static final List<String> APPS = List.of("web", "api", "cart", "cache", "db");
    private static final ImmutableMultimap<String, String> CALLS =
            ImmutableMultimap.of("web", "api", "web", "cart", "api", "db", "cart", "cache");
    private static final String DNS = """
            {apiVersion: v1, kind: Service, metadata: {name: kube-dns, namespace: kube-system},
             spec: {clusterIP: 10.96.0.10, selector: {k8s-app: kube-dns}, ports: [{protocol: UDP, port: 53}]}}
            ---
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: coredns, namespace: kube-system},
             spec: {selector: {matchLabels: {k8s-app: kube-dns}}, template: {metadata: {labels: {k8s-app: kube-dns}},
               spec: {containers: [{name: main, image: "%s"}]}}}}
            """.formatted(CoreDnsImage.NAME);
    private static final String WORKLOAD = """
            ---
            {apiVersion: v1, kind: Service, metadata: {name: %1$s, namespace: shop},
             spec: {clusterIP: %2$s, selector: {app: %1$s}, ports: [{port: 80, targetPort: 8080}]}}
            ---
            {apiVersion: apps/v1, kind: %3$s, metadata: {name: %1$s, namespace: shop},
             spec: {selector: {matchLabels: {app: %1$s}}, template: {metadata: {labels: {app: %1$s, version: "1"}},
               spec: {nodeName: node0%4$d, terminationGracePeriodSeconds: 1,
                 containers: [{name: main, image: "busybox:1.37", command: [busybox, httpd, -f, -p, "8080", -h, /etc]}]}}}}
            """;
    private static final String JOB = """
            ---
            {apiVersion: batch/v1, kind: CronJob, metadata: {name: backup, namespace: shop},
             spec: {schedule: "* * * * *", jobTemplate: {spec: {backoffLimit: 0, template: {metadata: {labels: {app: backup}},
               spec: {nodeName: node02, restartPolicy: Never, containers: [{name: main, image: "busybox:1.37", command: [busybox, sh, -c, "%s"]}]}}}}}}
            """.formatted(call("db"));

    @AutoClose
    private final Lab lab = Lab.open();

    private RealKubernetes kubernetes;
    private Terminal terminal;

    @Test
    void suggestionAllowsTheApplicationAndNothingElse() throws IOException {
        startApplication();
        Page guide = Page.read("docs/guides/default-denial.md");
        guide.before("Look").blocks().forEach(block -> terminal.paste(block.commands()));
        Await.until(
                "the end of the old pods",
                Lab.COMMAND_LIMIT,
                kubernetes::logs,
                () -> kubernetes
                                .kubectl("get", "pods", "-n", "shop", "-o", "name")
                                .lines()
                                .count()
                        == APPS.size());
        useApplication();

        String output = guide.from("Look").before("Add a workload").blocks().stream()
                .map(block -> terminal.paste("{ " + block.commands() + "} 2>&1"))
                .collect(Collectors.joining());

        System.out.print(output + terminal.paste("cat shop.yaml"));
        assertThat(output)
                .containsPattern("shop/backup +shop/db +8080/tcp +allowed")
                .contains("History of 2 nodes", "Verdict for the cluster: allowed")
                .containsOnlyOnce("allowed: all 9 flows in the history")
                .doesNotContain("unknown", "No answer", "warning");
        Map<String, TestPod> pods = Maps.toMap(APPS, app -> kubernetes.pod("shop", podOf(app)));
        Await.until(
                "the policies",
                Lab.COMMAND_LIMIT,
                kubernetes::logs,
                () -> !pods.get("web").reaches(pods.get("db"))
                        && !pods.get("api").reaches(pods.get("cache")));
        useApplication();
        for (String from : APPS) {
            for (String to : APPS) {
                boolean connects = pods.get(from)
                        .run(
                                "timeout",
                                CALLS.containsEntry(from, to) || from.equals(to) ? "60" : "1",
                                "bash",
                                "-c",
                                ": >/dev/tcp/" + pods.get(to).address() + "/8080")
                        .succeeded();
                assertThat(connects).as(from + " to " + to).isEqualTo(CALLS.containsEntry(from, to) || from.equals(to));
            }
        }
        assertThat(terminal.paste("kubectl fastdp flows --workload web --outcome blocked"))
                .containsPattern("shop/web +shop/db +8080/tcp +blocked .* egress: shop/allow-web, shop/default-deny");
        assertThat(
                        terminal.paste(
                                "sed 's/- podSelector: .*backup.*/- podSelector: {matchLabels: {app: typo}}/' shop.yaml | kubectl fastdp policy check - || echo status $?"))
                .contains("shop/backup to shop/db, port 8080/tcp", "Verdict for the cluster: blocked\nstatus 1");
        addWorkload(guide.from("Add a workload").before("How rules are chosen"));
        assertThat(pods.get("web")
                        .run(
                                "timeout",
                                "1",
                                "bash",
                                "-c",
                                ": >/dev/tcp/" + pods.get("db").address() + "/8080")
                        .succeeded())
                .isFalse();
    }

    /** The first round allows DNS, and the second one the call that follows the lookup. */
    private void addWorkload(Page section) throws IOException {
        kubernetes.apply(WORKLOAD.formatted("reports", "10.96.0.29", "Deployment", 2));
        kubernetes.await("condition=Available", "deployment", "--all", "--all-namespaces");
        String attempt =
                "kubectl exec -n shop deploy/reports -- busybox timeout 3 busybox sh -c '%s' >/dev/null 2>&1 && echo works || echo fails"
                        .formatted(call("db"));
        for (String port : List.of("53/udp", "8080/tcp")) {
            Await.until("a refusal at " + port, Lab.COMMAND_LIMIT, kubernetes::logs, () -> {
                assertThat(terminal.paste(attempt)).contains("fails");
                return terminal.paste("kubectl fastdp flows --workload reports --outcome blocked")
                        .contains(port);
            });
            String output = section.blocks().stream()
                    .map(block -> terminal.paste("{ " + block.commands() + "} 2>&1"))
                    .collect(Collectors.joining());
            System.out.print(output);
            assertThat(output).containsPattern("now allowed: shop/reports to .*, port " + port);
        }
        Await.until(
                "the new rules",
                Lab.COMMAND_LIMIT,
                kubernetes::logs,
                () -> terminal.paste(attempt).contains("works"));
        assertThat(terminal.paste("""
                kubectl fastdp flows -n shop --follow --port 8080 >followed & follower=$!
                for i in $(seq 60); do ! grep -q shop/reports followed || break; %s; sleep 1; done
                kill $follower; cat followed""".formatted(attempt))).containsPattern("shop/reports +shop/db +8080/tcp +allowed");
    }

    private void startApplication() throws IOException {
        Path dns = CoreDnsImage.create(lab.directory("coredns"), "shop.test. 30 IN A 198.18.0.1\n");
        kubernetes = RealKubernetes.start(
                lab,
                2,
                new ClusterConditions().images(OciImage.archive(), dns, BusyboxImage.create(lab.directory("busybox"))));
        terminal = kubernetes.workstation();
        terminal.paste("PATH=$PWD/deploy:$PATH; cd " + lab.directory("desk"));
        kubernetes.apply(RealKubernetes.manifest("{name: WEAVE_PASSWORD, value: a-password-for-this-test}"));
        kubernetes.kubectl("create", "namespace", "shop");
        kubernetes.apply("---\n" + DNS
                + APPS.stream()
                        .map(app -> WORKLOAD.formatted(
                                app,
                                serviceOf(app),
                                app.equals("db") ? "StatefulSet" : "Deployment",
                                1 + APPS.indexOf(app) % 2))
                        .collect(Collectors.joining()));
        kubernetes.await("condition=Available", "deployment", "--all", "--all-namespaces");
    }

    /** Makes each call, and lets the job run once. Its pod is deleted afterwards. */
    private void useApplication() throws IOException {
        kubernetes.apply(JOB);
        CALLS.forEach((from, to) ->
                kubernetes.kubectl("exec", "-n", "shop", podOf(from), "--", "busybox", "sh", "-c", call(to)));
        Await.until(
                "the job's success",
                Duration.ofMinutes(3),
                () -> kubernetes.kubectl("get", "pods", "-A") + kubernetes.logs(),
                () -> kubernetes.kubectl("get", "pods", "-n", "shop").contains("Completed"));
        kubernetes.kubectl("delete", "cronjob", "backup", "-n", "shop", "--cascade=foreground");
    }

    private String podOf(String app) {
        return kubernetes.kubectl(
                "get", "pods", "-n", "shop", "-l", "app=" + app, "-o", "jsonpath={.items[0].metadata.name}");
    }

    private static String serviceOf(String app) {
        return "10.96.0.2" + APPS.indexOf(app);
    }

    private static String call(String app) {
        return "busybox nslookup -type=a shop.test. 10.96.0.10 && busybox wget -qO- http://" + serviceOf(app)
                + "/hosts";
    }
}
