package io.fastdp.tests.lab.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.testing.SimulatedCluster;
import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.cni.Plugin.Answer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node of a cluster with a fake API server. Its agent enforces network policies, and its pods are attached through
 * CNI. Pods are in the namespace {@code shop} unless a test names another, and the {@code app} label of each is the first part of its name.
 */
public final class KubernetesNode implements Closeable {
    /** Of each pod. */
    public static final String DEVICE = "eth0";

    private static final String CONFIG = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"weave-net\"}";
    private static final Pattern BUSY = Pattern.compile("\"code\":11,.* busy");
    private static final Pattern ADDRESS = Pattern.compile("\"address\":\"([0-9a-f:./]+)\"");

    private final Lab lab;
    private final FakeApiServer api;
    private final Node node;
    private Agent agent;
    private int containers;
    private final Map<String, Integer> latestContainers = new ConcurrentHashMap<>();

    private final Map<String, String> namespaces = new ConcurrentHashMap<>();

    private final Map<String, String> uids = new ConcurrentHashMap<>();

    public KubernetesNode() throws IOException {
        this(Lab.Underlay.IPV4);
    }

    public KubernetesNode(Lab.Underlay underlay) throws IOException {
        this(Lab.open(underlay), 1);
    }

    /** The first node of a cluster of its own in this lab. */
    public KubernetesNode(Lab lab, int number) throws IOException {
        this.lab = lab;
        api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0);
        node = lab.node(number);
        api.putNode(node.name(), node.address());
        api.put("namespaces", object("{'metadata':{'name':'shop'}}"));
    }

    /** A further node of the same cluster, which ends with the first. */
    public KubernetesNode(KubernetesNode first) {
        lab = first.lab;
        api = first.api;
        node = lab.node(api.objects("nodes").size() + 1);
        api.putNode(node.name(), node.address());
    }

    /** JSON with ' for ". */
    public static Map<String, Object> object(String json) {
        try {
            return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Lab lab() {
        return lab;
    }

    public FakeApiServer api() {
        return api;
    }

    public Node node() {
        return node;
    }

    public Agent agent() {
        return agent;
    }

    /**
     * Starts the agent, and returns before it runs.
     *
     * @param variables of its environment beside the usual ones
     */
    public Agent launch(String... variables) {
        return launch(Environment.program(), variables);
    }

    /** The same with another release's program. */
    public Agent launch(Path program, String... variables) {
        agent = Agent.startInPod(program, node, api.uri().toString(), variables);
        return agent;
    }

    /** The node's own end of the pod network. */
    public TestPod bridge() {
        String line =
                node.run("ip", "-4", "-br", "address", "show", "weave").orFail().output();
        return TestPod.existing(lab, node.name(), line.strip().replaceAll(".* ", ""));
    }

    private Path socket() {
        return lab.directory(node.name()).resolve("cni.sock");
    }

    /** What the agent says of policies. */
    public String status() {
        String page = agent.statusOrError();
        int policies = page.indexOf("Service: network-policy");
        return policies < 0 ? page : page.substring(policies);
    }

    /** Also for the agent that begins again with VXLAN devices when another controller has gone. */
    public void awaitEnforced() {
        agent.awaitReady();
        Await.until("policies in force", Lab.COMMAND_LIMIT, () -> status() + agent.log(), () -> {
            String page = agent.http("/status").output();
            return page.contains("Status: in force") && !page.contains("weave-npc would drop");
        });
    }

    public void awaitStatus(String text) {
        Await.until(text, Lab.COMMAND_LIMIT, () -> status() + agent.log(), () -> status().contains(text));
    }

    /** A pod that the API server tells as one does: first without an address, and with one when it runs. */
    public TestPod run(String name) throws IOException {
        publishPod(name, "");
        TestPod pod = attach(name);
        publishPod(name, pod.address());
        return pod;
    }

    /** The same for an agent with {@link Lab#IPV6_RANGE}. */
    public TestPod runDualStack(String name) throws IOException {
        publishPod(name, "");
        TestPod pod = attach(name);
        publishPod(name, pod.address(), pod.withDerivedIpv6(Lab.IPV6_RANGE).address());
        return pod;
    }

    /** Detaches a pod, and deletes it from the API server. */
    public void delete(String name) throws IOException {
        assertThat(call("DEL", name).status()).isZero();
        latestContainers.remove(name);
        lab.removeNamespace(name);
        api.delete("pods", "shop", name);
    }

    /** Publishes a pod on the API server. Blank addresses are left out. */
    public void publishPod(String name, String... addresses) {
        publishLabelledPod(name, List.of(), addresses);
    }

    /** The same with further labels, whose values are empty. */
    public void publishLabelledPod(String name, List<String> labels, String... addresses) {
        String more = labels.stream().map(label -> "'" + label + "':'',").collect(Collectors.joining());
        String known = Stream.of(addresses)
                .filter(address -> !address.isEmpty())
                .map(address -> "{'ip':'" + address + "'}")
                .collect(Collectors.joining(","));
        api.put(
                "pods",
                object("{'metadata':{'namespace':'shop','name':'" + name + "','labels':{" + more + "'app':'"
                        + name.replaceAll("-.*", "") + "'}},'spec':{'nodeName':'" + node.name()
                        + "','containers':[{'name':'main'}]},'status':{'phase':'Pending','podIPs':["
                        + known + "]}}"));
    }

    /** Attaches a pod that the API server need not know yet. Like the kubelet, it retries on a busy node. */
    public TestPod attach(String name) throws IOException {
        lab.addNamespace(name);
        long end = System.nanoTime() + Lab.COMMAND_LIMIT.toNanos() * Await.SLOWNESS;
        Answer answer = add(name);
        while (BUSY.matcher(answer.output()).find() && System.nanoTime() - end < 0) {
            assertThat(call("DEL", name).status()).isZero();
            answer = add(name);
        }
        Matcher address = ADDRESS.matcher(answer.output());
        assertThat(address.find()).as(answer.toString() + agent.log()).isTrue();
        return TestPod.existing(lab, name, address.group(1));
    }

    /** Passes the uid of a published pod in its CNI calls, as current runtimes do. */
    public void passUid(String name) {
        api.objects("pods").stream()
                .map(each -> ObjectMeta.of(JsonField.root(each)))
                .filter(each -> each.name().equals(name))
                .forEach(each -> uids.put(name, each.uid()));
    }

    /** The same for a pod of another namespace. */
    public TestPod attach(String namespace, String name) throws IOException {
        namespaces.put(name, namespace);
        return attach(name);
    }

    /** Publishes an added or changed object of a simulated cluster on the API server. */
    public void publish(SimulatedCluster.Event event) {
        String resource = switch (event.kind()) {
            case NAMESPACE -> "namespaces";
            case POD -> "pods";
            case NETWORK_POLICY -> "networkpolicies";
            case CLUSTER_POLICY -> "clusternetworkpolicies";
        };
        api.put(resource, object(JsonWriter.compact(event.object())));
    }

    /** What the agent answers to an ADD for a pod whose namespace is there. */
    public Answer add(String pod) throws IOException {
        latestContainers.put(pod, ++containers);
        return call("ADD", pod);
    }

    /** A call for the pod's latest container. */
    private Answer call(String command, String pod) throws IOException {
        return new Plugin(
                        List.of(),
                        Map.of(
                                "CNI_COMMAND",
                                command,
                                "CNI_CONTAINERID",
                                String.format("%064x", latestContainers.get(pod)),
                                "CNI_IFNAME",
                                DEVICE,
                                "CNI_NETNS",
                                "/run/netns/" + pod,
                                "CNI_ARGS",
                                "IgnoreUnknown=1;K8S_POD_NAMESPACE=" + namespaces.getOrDefault(pod, "shop")
                                        + ";K8S_POD_NAME=" + pod
                                        + Optional.ofNullable(uids.get(pod))
                                                .map(";K8S_POD_UID="::concat)
                                                .orElse("")))
                .ask(socket(), CONFIG);
    }

    /** Lets pods of an app be reached by those of another only. */
    public void allow(String app, String client) {
        isolate(app, "'ingress':[{'from':[" + pods(client) + "]}]");
    }

    /** Puts a policy in force for the pods of an app; {@code rules} is the rest of its specification. */
    public void isolate(String app, String rules) {
        api.put(
                "networkpolicies",
                object("{'metadata':{'namespace':'shop','name':'" + app + "'},'spec':{'podSelector':{'matchLabels':"
                        + "{'app':'" + app + "'}}," + rules + "}}"));
    }

    /** Puts a cluster policy for the pods of an app in force, and defines the resource at the first use. */
    public void putClusterPolicy(String name, String tier, int priority, String app, String rules) {
        if (api.objects("clusternetworkpolicies").isEmpty()) {
            api.define(ClusterPolicy.GROUP, "clusternetworkpolicies", "v1alpha2");
        }
        api.put(
                "clusternetworkpolicies",
                object("{'metadata':{'name':'%s'},'spec':{'tier':'%s','priority':%d,'subject':%s,%s}}"
                        .formatted(name, tier, priority, clusterPods(app), rules)));
    }

    /** As a cluster policy names the pods of an app. */
    public static String clusterPods(String app) {
        return "{'pods':" + pods(app) + "}";
    }

    /** As a policy names the pods of an app. */
    public static String pods(String app) {
        return "{'podSelector':{'matchLabels':{'app':'" + app + "'}}}";
    }

    @Override
    public void close() {
        api.close();
        lab.close();
    }
}
