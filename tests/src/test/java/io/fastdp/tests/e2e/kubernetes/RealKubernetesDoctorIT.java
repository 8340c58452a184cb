package io.fastdp.tests.e2e.kubernetes;

import static io.fastdp.tests.e2e.kubernetes.RealKubernetesIT.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.deploy.Manifest;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that {@code fastdp doctor} names the directories of a real containerd that does not find fastdp's files. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.POD_RUNTIME, Need.KUBERNETES, Need.IMAGE})
class RealKubernetesDoctorIT {
    private static final String PLUGINS = "/var/lib/runtime/bin";
    private static final String CONFIGURATIONS = "/var/lib/runtime/net.d";

    /** Starts containerd with a file that only imports the lab's configuration from a drop-in directory. */
    private static final String WITH_DROP_IN = """
            mkdir /run/conf.d && cp "${1#--config=}" /run/conf.d/lab.toml
            printf 'version = 2\\nimports = ["/run/conf.d/*.toml"]\\n' >/run/containerd.toml
            exec containerd -c /run/containerd.toml
            """;

    private static final String OTHER_NETWORK = """
            cp /usr/lib/cni/ptp /usr/lib/cni/host-local %s
            echo '{"cniVersion": "0.3.1", "name": "other", "type": "ptp", "ipam":
                {"type": "host-local", "subnet": "10.99.0.0/24", "dataDir": "/run/other"}}' >%s/other.conf
            """.formatted(PLUGINS, CONFIGURATIONS);

    private final Lab lab = Lab.open();
    private RealKubernetes kubernetes;

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void followingTheAdviceLeadsToWorkingPods() throws IOException {
        kubernetes = RealKubernetes.start(
                lab,
                2,
                new ClusterConditions()
                        .cniDirectories(PLUGINS, CONFIGURATIONS)
                        .runtimeLauncher("sh", "-ec", WITH_DROP_IN));
        install();
        await(RealKubernetesDoctorIT::doctorInPod, "this node, node02: the container runtime has not loaded");
        await(
                RealKubernetesDoctorIT::doctorOnHost,
                "containerd reads CNI configurations from " + CONFIGURATIONS + ", but fastdp's is in /etc/cni/net.d");
        await(RealKubernetesDoctorIT::doctorOnHost, "/run/conf.d/lab.toml sets bin_dir");

        kubernetes.onNode(1, OTHER_NETWORK).orFail();
        kubernetes.apply(pod("stray", 1));
        await(RealKubernetesDoctorIT::doctorInPod, "the newest pod, default/stray, has the address 10.99.0.");
        kubernetes.kubectl("delete", "pod", "stray");
        kubernetes.onNode(1, "rm " + CONFIGURATIONS + "/other.conf").orFail();

        install("cni.confDir=" + CONFIGURATIONS);
        kubernetes.apply(pod("web", 1) + pod("client", 2));
        await(
                RealKubernetesDoctorIT::doctorInPod,
                "looks for CNI plugins in " + PLUGINS + ", but fastdp installs them");
        await(RealKubernetesDoctorIT::doctorInPod, "set the chart's value cni.binDir to " + PLUGINS);

        install("cni.confDir=" + CONFIGURATIONS, "cni.binDir=" + PLUGINS);
        kubernetes.await("condition=Ready", "pod", "--all");
        kubernetes.pod("client").awaitPing(kubernetes.pod("web"), kubernetes::logs);
        assertThat(doctorInPod(kubernetes)).doesNotContain("CNI");
        assertThat(doctorOnHost(kubernetes)).doesNotContain("CNI");
    }

    private void install(String... values) throws IOException {
        kubernetes.apply(Manifest.renderChart(values));
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
    }

    private void await(Function<RealKubernetes, String> doctor, String finding) {
        AtomicReference<String> printed = new AtomicReference<>("");
        Await.until("finding '" + finding + "'", Duration.ofMinutes(3), () -> printed + kubernetes.logs(), () -> {
            printed.set(doctor.apply(kubernetes));
            return printed.get().contains(finding);
        });
    }

    /** The findings of both nodes, from the pod of the first. */
    static String doctorInPod(RealKubernetes kubernetes) {
        String pod = kubernetes.kubectl(
                "--namespace=kube-system", "get", "pods", "--field-selector=spec.nodeName=node01", "--output=name");
        return kubernetes.kubectl(
                "--namespace=kube-system",
                "exec",
                pod.strip(),
                "-c",
                "weave",
                "--",
                "sh",
                "-c",
                "fastdp doctor --timeout=2m 2>&1; :");
    }

    /** The findings of the first node, from a shell on that node. */
    static String doctorOnHost(RealKubernetes kubernetes) {
        return kubernetes
                .onNode(1, Environment.program() + " doctor --local --timeout=2m 2>&1")
                .output();
    }
}
