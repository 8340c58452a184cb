package io.fastdp.tests.lab.guest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Three Kubernetes nodes with a fixed range and one client each, on which launcher pods come and go as under KubeVirt. */
public final class LauncherCluster implements AutoCloseable {
    public static final String ADDRESS = "10.47.0.5";
    public static final String MAC = "0a:58:0a:2f:00:05";
    public static final String GATEWAY = "10.47.0.254";
    public static final String INSTANCE = "vmi-1";

    private final List<KubernetesNode> nodes = new ArrayList<>();
    private final List<TestPod> clients = new ArrayList<>();
    private int launchers;

    /** A launcher pod, which has the label {@code app=vm}. */
    public record Launcher(KubernetesNode node, String name, String instance, boolean isTarget, Instant created) {
        public Launcher(KubernetesNode node, String name, String instance, boolean isTarget) {
            this(node, name, instance, isTarget, InstantSource.system().instant());
        }

        /** Publishes the pod on the API server. */
        public void publish(String phase) {
            publish(phase, "");
        }

        /** Marks the pod as KubeVirt does when the guest runs in it. */
        public void markReady() {
            publish("Running", ",'kubevirt.io/migration-target-ready-timestamp':'2027-01-01T00:00:00Z'");
        }

        private void publish(String phase, String annotations) {
            node.api().put("pods", KubernetesNode.object("""
     {'metadata':{'namespace':'shop','name':'%s','creationTimestamp':'%s',
       'annotations':{'fastdp.io/ip':'10.47.0.5'%s},
       'labels':{'app':'vm','kubevirt.io':'virt-launcher','kubevirt.io/created-by':'%s'%s},
       'ownerReferences':[{'apiVersion':'kubevirt.io/v1','kind':'VirtualMachineInstance','uid':'%4$s','controller':true}]},
      'spec':{'nodeName':'%s'},'status':{'phase':'%s','podIP':'%s'}}""".formatted(
                            name,
                            created,
                            annotations,
                            instance,
                            isTarget ? ",'kubevirt.io/migrationJobUID':'job'" : "",
                            node.node().name(),
                            phase,
                            phase.equals("Pending") ? "" : ADDRESS)));
            node.passUid(name);
        }

        public Site bind() {
            return Site.inLauncher(name);
        }

        public void end() throws IOException {
            publish("Succeeded");
            node.delete(name);
        }
    }

    public LauncherCluster() throws IOException {
        nodes.add(new KubernetesNode());
        nodes.add(new KubernetesNode(node(1)));
        nodes.add(new KubernetesNode(node(1)));
        node(1).api()
                .put(
                        "namespaces",
                        KubernetesNode.object(
                                "{'metadata':{'name':'shop','annotations':{'fastdp.io/allowed-ips':'10.47.0.0/24'}}}"));
    }

    /** Starts the agents with these further variables, and the clients, which have the label {@code app=web}. */
    public void start(String... variables) throws IOException {
        for (KubernetesNode each : nodes) {
            each.node().enableForwarding();
            each.launch(ObjectArrays.concat("FIXED_RANGE=10.47.0.0/24", variables));
        }
        for (KubernetesNode each : nodes) {
            each.agent().awaitReady();
            each.agent().awaitEstablished("fastdp", 2);
            clients.add(each.run("web-" + clients.size()));
        }
    }

    /** Runs a launcher of the guest. All but the first are targets of a migration. */
    public Launcher launch(int number) throws IOException {
        Launcher pod = new Launcher(node(number), "vm-" + launchers, INSTANCE, launchers++ > 0);
        pod.publish("Pending");
        assertThat(node(number).attach(pod.name()).address()).isEqualTo(ADDRESS);
        pod.publish("Running");
        return pod;
    }

    public KubernetesNode node(int number) {
        return nodes.get(number - 1);
    }

    public List<TestPod> clients() {
        return clients;
    }

    public Lab lab() {
        return node(1).lab();
    }

    public String logs() {
        return nodes.stream().map(each -> each.agent().log()).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        node(1).close();
    }
}
