package io.fastdp.tests.e2e.kubernetes;

import static io.fastdp.tests.e2e.kubernetes.RealKubernetesIT.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.deploy.Manifest;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the presets on a real Kubernetes cluster that has a distribution's ranges, directories and restrictions. The
 * distributions themselves are not installed.
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.KUBERNETES, Need.POD_RUNTIME, Need.IMAGE})
class RealKubernetesPresetsIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** Gives the node a read-only root without the directory {@code %s}. As on Talos, /opt, /run and /var are writable. */
    private static final String READ_ONLY_ROOT = """
            mount --make-rprivate /
            new=$(mktemp -d)
            mount -t tmpfs -o mode=755 tmpfs "$new"
            for entry in /*; do
                if [ -L "$entry" ]; then
                    cp -P "$entry" "$new/"
                elif [ -d "$entry" ] && [ "$entry" != '%s' ]; then
                    mkdir "$new$entry"
                    mount --rbind "$entry" "$new$entry"
                fi
            done
            mkdir "$new/old"
            pivot_root "$new" "$new/old"
            cd /
            umount -l /old
            for directory in / /etc /usr; do mount -o remount,bind,ro $directory; done
            mount --make-rshared /
            """;

    private static final String SNAP_REVISION = "/var/snap/microk8s/7000";
    /** MicroK8s links the usual directories to its own, and the plugins there to those of its snap. */
    private static final String SNAP_LINKS = """
            ln -sfn 7000 /var/snap/microk8s/current
            rmdir /opt/cni/bin /etc/cni/net.d 2>/dev/null || true
            ln -sT /var/snap/microk8s/current/opt/cni/bin /opt/cni/bin
            ln -sT /var/snap/microk8s/current/args/cni-network /etc/cni/net.d
            ln -s /usr/lib/cni/loopback /usr/lib/cni/portmap /opt/cni/bin/
            touch /etc/cni/net.d/cni.yaml
            """;

    private static final String SERVICE = """
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec:
              clusterIP: %s
              selector: {app: web}
              ports:
                - {name: tcp, protocol: TCP, port: %2$d, targetPort: %3$d}
                - {name: udp, protocol: UDP, port: %2$d, targetPort: %3$d}
            """;

    private final Lab lab = Lab.open();
    private RealKubernetes kubernetes;

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void talosPresetWorksWithoutSysModuleOnAReadOnlyRoot() throws IOException {
        // A node cannot do without /home if the programs of this test are there.
        boolean needsHome = Stream.of(Environment.installation(), Need.KUBERNETES.location())
                .anyMatch(path -> path.startsWith("/home"));
        start(conditions("10.244.0.0/16", "10.96.0.0/12")
                .nodeScript(READ_ONLY_ROOT.formatted(needsHome ? "" : "/home"))
                .runtimeLauncher("setpriv", "--bounding-set=-sys_module", "--inh-caps=-sys_module"));
        if (!needsHome) {
            kubernetes.kubectl("apply", "-f", "deploy/fastdp.yaml");
            awaitInitFailure("mkdir /home: read-only file system");
        }
        kubernetes.apply(Manifest.renderChart("preset=talos", "loadKernelModules=true"));
        awaitInitFailure("unable to apply caps");

        kubernetes.kubectl("apply", "-k", "overlays/talos");

        assertPodsTalk("10.244.", "10.96.0.80");
        assertThat(kubernetes.kubectl("-n", "kube-system", "logs", "daemonset/weave-net", "-c", "weave-init"))
                .doesNotContain("br_netfilter", "xt_set");

        deleteAgents();
        kubernetes.kubectl("apply", "-k", "overlays/remove/talos");
        assertNodesKeepOnly("");
    }

    @Test
    void microk8sPresetWorksInTheDirectoriesOfTheSnap() throws IOException {
        start(conditions("10.1.0.0/16", "10.152.183.0/24")
                .cniDirectories(SNAP_REVISION + "/opt/cni/bin", SNAP_REVISION + "/args/cni-network")
                .nodeScript(SNAP_LINKS));
        kubernetes.kubectl("apply", "-f", "deploy/fastdp.yaml");
        awaitInitFailure("/opt/cni/bin is a link to /var/snap/microk8s/current/opt/cni/bin");

        kubernetes.apply(Manifest.renderChart("preset=microk8s"));

        assertPodsTalk("10.1.", "10.152.183.80");

        deleteAgents();
        kubernetes.apply(Manifest.renderChart("preset=microk8s", "remove=true"));
        assertNodesKeepOnly("cni.yaml loopback portmap");
    }

    @Test
    void k3sPresetLetsPoliciesSeeTheClientsOfAService() throws IOException {
        start(conditions("10.42.0.0/16", "10.43.0.0/16"));

        kubernetes.kubectl("apply", "-k", "overlays/k3s");

        assertPodsTalk("10.42.", "10.43.0.80");
    }

    /** The plugin directory is empty, and kube-proxy masquerades Service traffic from outside the pod range. */
    private static ClusterConditions conditions(String pods, String services) {
        return new ClusterConditions()
                .serviceRange(services)
                .proxy("iptables", "--cluster-cidr=" + pods)
                .plugins();
    }

    private void start(ClusterConditions conditions) throws IOException {
        kubernetes = RealKubernetes.start(lab, 2, conditions);
    }

    /** Proves that the cluster has a condition which the preset must overcome. */
    private void awaitInitFailure(String reason) {
        Await.until("failure '" + reason + "'", LIMIT, kubernetes::logs, () -> {
            String status = kubernetes.kubectl("-n", "kube-system", "get", "pods", "--output=jsonpath={..status}");
            String log = kubernetes
                    .onNode(1, "cat /var/log/pods/kube-system_*/weave-init/*.log")
                    .output();
            return (status + log).contains(reason);
        });
    }

    /** Checks a ping between nodes, a Service behind a network policy, and that the doctor finds no wrong setting. */
    private void assertPodsTalk(String podPrefix, String serviceAddress) throws IOException {
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        kubernetes.apply(pod("web", 1)
                + pod("client", 2)
                + pod("stranger", 2)
                + SERVICE.formatted(serviceAddress, SimulatedKubeProxy.PORT, SimulatedKubeProxy.TARGET));
        kubernetes.await("condition=Ready", "pod", "--all");
        assertThat(kubernetes
                        .kubectl("get", "pods", "--output=jsonpath={..podIP}")
                        .split(" ", -1))
                .hasSize(3)
                .allMatch(address -> address.startsWith(podPrefix));
        TestPod web = kubernetes.pod("web");
        TestPod client = kubernetes.pod("client");
        client.awaitPing(web, kubernetes::logs);

        kubernetes.apply(RealKubernetesIT.WEB_FOR_CLIENT);
        Service service = new Service(serviceAddress, web);
        kubernetes.awaitVerdicts(
                new ConnectionAttempts(lab).allowed(client, service).refused(kubernetes.pod("stranger"), service));
        assertThat(RealKubernetesDoctorIT.doctorInPod(kubernetes)).doesNotContain("CNI", "cluster CIDR");
        assertThat(RealKubernetesDoctorIT.doctorOnHost(kubernetes)).doesNotContain("CNI");
    }

    private void deleteAgents() {
        kubernetes.kubectl("delete", "pod", "--all");
        kubernetes.kubectl("delete", "-f", "deploy/fastdp.yaml");
    }

    /** @param files the names that stay in the two CNI directories, in alphabetical order */
    private void assertNodesKeepOnly(String files) {
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/fastdp-remove");
        for (int number = 1; number <= 2; number++) {
            String list =
                    "find /opt/cni/bin/ /etc/cni/net.d/ /var/lib/weave/ -mindepth 1 -printf '%f\\n' | sort | xargs";
            assertThat(kubernetes.onNode(number, list).orFail().output().strip())
                    .isEqualTo(files);
            assertThat(lab.node(number).links()).noneMatch(RealKubernetesIT::isOurs);
        }
    }
}
