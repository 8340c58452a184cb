package io.fastdp.tests.e2e.cni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.cni.Plugin.Answer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.CniLoad;
import io.fastdp.tests.lab.kubernetes.NodeResources;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.MainSmoke;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attaches and detaches pods through the CNI plugin that {@code fastdp setup-cni} installs. */
@AnyConfiguration
@Needs(Need.POD_RUNTIME)
public class CniPluginIT {

    private static final String CONFIG = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"weave-net\"}";
    private static final String NEWEST = CONFIG.replace("1.0.0", "1.1.0");
    private static final Pattern RESULT = Pattern.compile("\\{\"cniVersion\":\"1.0.0\",\"interfaces\":\\["
            + "\\{\"name\":\"vethwepl[^\"]+\"},"
            + "\\{\"name\":\"eth0\",\"mac\":\"([0-9a-f:]{17})\",\"sandbox\":\"([^\"]+)\"}],"
            + "\"ips\":\\[\\{\"interface\":1,\"address\":\"([0-9./]+)\",\"gateway\":\"([0-9.]+)\"}],\"dns\":\\{}}\n");
    private static final int AT_ONCE = 8;
    /** Where Debian's package containernetworking-plugins has them. */
    private static final Path STANDARD_PLUGINS = Path.of("/usr/lib/cni");

    @Smoke
    @MainSmoke
    @Test
    void podsOfTwoNodesTalkAndNothingIsLeftOfThem() throws Exception {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            Plugin one = initialise(nodes.get(0)).with("CNI_CONTAINERID", "1".repeat(64));
            Plugin two = initialise(nodes.get(1)).with("CNI_CONTAINERID", "2".repeat(64));
            List<Agent> agents = nodes.stream()
                    .map(node -> launch(node, nodes, "--host-rules=legacy"))
                    .toList();
            agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
            // As an agent on Kubernetes does before its first pod.
            nodes.forEach(node -> node.fastdp("expose").orFail());
            List<Map<String, String>> before = footprints(nodes, agents);

            TestPod left = add(lab, one, "left");
            TestPod right = add(lab, two, "right");

            left.awaitPing(right, () -> agents.get(0).log());

            Plugin ofLeft = of(left, one);
            String result = ofLeft.with("CNI_COMMAND", "ADD").call(CONFIG).output();
            String withResult = CONFIG.replace("}", ",\"prevResult\":" + result.strip() + "}");
            assertThat(succeeded(ofLeft.with("CNI_COMMAND", "CHECK").call(withResult)))
                    .isEmpty();
            assertThat(RESULT.matcher(result).replaceAll("$3")).isEqualTo(left.cidr());
            assertThat(succeeded(ofLeft.with("CNI_COMMAND", "VERSION").call(CONFIG)))
                    .contains("\"0.3.1\"", "\"1.0.0\"", "\"1.1.0\"");

            for (int i = 0; i < 2; i++) {
                assertThat(succeeded(ofLeft.with("CNI_COMMAND", "DEL").call(withResult)))
                        .isEmpty();
                assertThat(succeeded(of(right, two).with("CNI_COMMAND", "DEL").call(CONFIG)))
                        .isEmpty();
                assertThat(left.run("ip", "-o", "link").orFail().output().lines())
                        .hasSize(1);
                assertThat(left.namespace()).exists();
                assertThat(nodes.get(0).fastdp("ip", "list").orFail().output()).doesNotContain("1111");
            }
            lab.removeNamespace("left");
            lab.removeNamespace("right");
            assertThat(footprints(nodes, agents)).isEqualTo(before);
        }
    }

    private static List<Map<String, String>> footprints(List<Node> nodes, List<Agent> agents) {
        return List.of(NodeResources.of(nodes.get(0), agents.get(0)), NodeResources.of(nodes.get(1), agents.get(1)));
    }

    @Test
    void addressesMayComeFromAnotherPlugin() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            launch(node, List.of(node)).awaitReady();
            Answer status = install(node).with("CNI_COMMAND", "STATUS").call(NEWEST);
            assertThat(status.status()).isEqualTo(1);
            assertThat(status.output()).contains("\"code\":50,");
            Path leases = lab.directory("leases");
            String config = CONFIG.replace(
                    "}",
                    ",\"ipam\":{\"type\":\"host-local\",\"dataDir\":\"" + leases
                            + "\",\"subnet\":\"10.40.0.0/24\",\"routes\":[{\"dst\":\"0.0.0.0/0\"}]}}");
            lab.addNamespace("pod");
            TestPod pod = TestPod.existing(lab, "pod", "10.40.0.3/24");
            Plugin plugin = of(pod, install(node).with("CNI_CONTAINERID", "pod"));

            Lab.ip("-n pod link add eth0 type bridge");
            Answer refused = plugin.with("CNI_COMMAND", "ADD").call(config);
            assertThat(refused.status()).isEqualTo(1);
            assertThat(refused.output()).contains("not attached to bridge");
            assertThat(leases.resolve("weave/10.40.0.2")).doesNotExist();
            Lab.ip("-n pod link del eth0");

            String result = succeeded(plugin.with("CNI_COMMAND", "ADD").call(config));

            assertThat(result).contains("\"address\":\"10.40.0.3/24\"", "\"gateway\":\"10.40.0.1\"");
            assertThat(address(pod)).isEqualTo("10.40.0.3/24");
            assertThat(gateway(pod)).isEqualTo("10.40.0.1");
            assertThat(leases.resolve("weave/10.40.0.3")).exists();

            assertThat(succeeded(plugin.with("CNI_COMMAND", "DEL").call(config)))
                    .isEmpty();
            assertThat(leases.resolve("weave/10.40.0.3")).doesNotExist();
            assertThat(pod.run("ip", "-o", "link").orFail().output().lines()).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.50.0.0/16", "10.40.128.0/17", "10.32.0.0/12"})
    void podsOfAClusterMadeAnewReachTheirHostWhoseBridgeWasLeft(String range) throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent before = launch(node, List.of(node), "--ipalloc-init=consensus=1", "--ipalloc-range=10.40.0.0/16");
            before.awaitReady();
            node.fastdp("expose").orFail();
            before.kill();
            try (Stream<Path> saved = Files.list(lab.directory(node.name()))) {
                for (Path file : saved.toList()) {
                    Files.delete(file);
                }
            }

            launch(node, List.of(node), "--ipalloc-init=consensus=1", "--ipalloc-range=" + range)
                    .awaitReady();
            TestPod pod = add(lab, install(node).with("CNI_CONTAINERID", "pod"), "pod");

            pod.run("ping", "-c", "3", "-W", "5", gateway(pod)).orFail();
            node.run("ping", "-c", "3", "-W", "5", pod.address()).orFail();
        }
    }

    @Test
    void aPodIsGivenUpWithoutItsNamespaceAndWithoutTheAgent() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = launch(node, List.of(node), "--ipalloc-init=consensus=1");
            agent.awaitReady();
            List<String> links = node.links();
            Plugin plugin = install(node).with("CNI_CONTAINERID", "3".repeat(64));
            TestPod pod = add(lab, plugin, "gone");
            Plugin ofPod = of(pod, plugin);
            lab.removeNamespace("gone");

            assertThat(succeeded(ofPod.with("CNI_COMMAND", "DEL").call(CONFIG))).isEmpty();

            Await.until(
                    "the kernel to remove the link",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> node.links().equals(links));
            assertThat(node.fastdp("ip", "list").orFail().output()).doesNotContain("3333");
            assertThat(succeeded(plugin.with("CNI_COMMAND", "DEL").call(CONFIG)))
                    .as("without CNI_NETNS")
                    .isEmpty();

            Plugin another = plugin.with("CNI_CONTAINERID", "4".repeat(64));
            TestPod left = add(lab, another, "left");
            agent.kill();
            Answer answer = ofPod.with("CNI_COMMAND", "ADD").call(CONFIG);
            assertThat(answer.status()).isEqualTo(1);
            assertThat(answer.output()).contains("\"code\":11,", "Connection refused; try again later");

            assertThat(succeeded(of(left, another).with("CNI_COMMAND", "DEL").call(CONFIG)))
                    .isEmpty();
            assertThat(left.run("ip", "-o", "link").orFail().output().lines()).hasSize(1);
            launch(node, List.of(node), "--ipalloc-init=consensus=1").awaitReady();
            Await.until(
                    "the next agent to free the address",
                    Lab.COMMAND_LIMIT,
                    () -> node.fastdp("ip", "list").output(),
                    () -> !node.fastdp("ip", "list").orFail().output().contains("4444"));
        }
    }

    @Test
    void whatIsNotAsItWasMadeIsFound() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            launch(node, List.of(node), "--ipalloc-init=consensus=1").awaitReady();
            Plugin plugin = install(node).with("CNI_CONTAINERID", "5".repeat(64));
            lab.addNamespace("pod");
            Plugin ofPod = of(TestPod.existing(lab, "pod", ""), plugin);
            Map<String, String> changes = Map.of(
                    "ip -n pod address del %1$s dev eth0", "has no address %1$s",
                    "ip -n pod link set eth0 down", "interface \\\"eth0\\\" is down",
                    "ip -n node01 link set vethwepl5555555 nomaster", "is not attached to bridge",
                    "ip -n node01 link set vethwepl5555555 down", "is not attached to bridge");
            for (Map.Entry<String, String> change : changes.entrySet()) {
                String result = succeeded(ofPod.with("CNI_COMMAND", "ADD").call(CONFIG));
                String cidr = RESULT.matcher(result.strip() + "\n").replaceAll("$3");
                String made = CONFIG.replace("}", ",\"prevResult\":" + result.strip() + "}");
                Plugin check = ofPod.with("CNI_COMMAND", "CHECK");
                // As other plugins of the list do.
                Lab.shell("ip -n pod link set eth0 mtu 1300 && ip -n pod route del default"
                                + " && ip -n node01 link set vethwepl5555555 alias theirs")
                        .orFail();
                assertThat(succeeded(check.call(made))).isEmpty();

                Answer answer = checked(check, made, change.getKey().formatted(cidr));
                assertThat(answer.status()).as(change.getKey()).isEqualTo(1);
                assertThat(answer.output())
                        .contains("\"code\":100,", change.getValue().formatted(cidr));
                succeeded(ofPod.with("CNI_COMMAND", "DEL").call(made));
                assertThat(node.links()).noneMatch(link -> link.startsWith("vethwepl"));
            }
        }
    }

    /** The answer after a change, which is made again if the agent was quicker to mend it. */
    private static Answer checked(Plugin check, String made, String change) throws Exception {
        Answer answer;
        int left = 20;
        do {
            Lab.shell(change).orFail();
            answer = check.call(made);
        } while (answer.status() == 0 && --left > 0);
        return answer;
    }

    @Test
    void whatTheRuntimeKnowsNothingOfIsCleanedUp() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = launch(node, List.of(node), "--ipalloc-init=consensus=1");
            agent.awaitReady();
            Plugin plugin = install(node);
            Plugin kept = plugin.with("CNI_CONTAINERID", "6".repeat(64));
            Plugin stale = plugin.with("CNI_CONTAINERID", "7".repeat(64));
            TestPod here = add(lab, kept, "here");
            TestPod gone = add(lab, stale, "gone");
            assertThat(succeeded(plugin.with("CNI_COMMAND", "STATUS").call(NEWEST)))
                    .isEmpty();

            String valid = ",\"cni.dev/valid-attachments\":[{\"containerID\":\"" + "6".repeat(64)
                    + "\",\"ifname\":\"eth0\"}]}";
            assertThat(succeeded(plugin.with("CNI_COMMAND", "GC").call(NEWEST.replace("}", valid))))
                    .isEmpty();

            assertThat(gone.run("ip", "-o", "link").orFail().output().lines()).hasSize(1);
            assertThat(address(here)).isEqualTo(here.cidr());
            assertThat(node.fastdp("ip", "list").orFail().output())
                    .contains("6666")
                    .doesNotContain("7777");
            assertThat(succeeded(of(gone, stale).with("CNI_COMMAND", "DEL").call(CONFIG)))
                    .isEmpty();

            agent.kill();
            Answer status = plugin.with("CNI_COMMAND", "STATUS").call(NEWEST);
            assertThat(status.output()).contains("\"code\":50,");
            assertThat(succeeded(plugin.with("CNI_COMMAND", "VERSION").call(NEWEST)))
                    .contains("\"cniVersion\":\"1.1.0\"", "\"0.3.1\"");
        }
    }

    @Test
    void callsAtOnceLeaveNothingThoughSomeAreKilled() throws Exception {
        int rounds = Environment.number("FASTDP_CNI_CALLS", 80) / AT_ONCE;
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = launch(node, List.of(node), "--ipalloc-init=consensus=1");
            agent.awaitReady();
            List<String> links = node.links();
            Plugin plugin = install(node);
            CniLoad load = new CniLoad(
                    socket(node), CONFIG, result -> RESULT.matcher(result).replaceAll("$3"));
            ExecutorService runtime = Executors.newFixedThreadPool(AT_ONCE);

            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < AT_ONCE; i++) {
                lab.addNamespace("pod" + i);
                Plugin ofPod = of(TestPod.existing(lab, "pod" + i, ""), plugin);
                if (i == 0) {
                    load.killWhileSuspended(agent, ofPod);
                }
                Random random = new Random(i);
                all.add(runtime.submit(() -> {
                    load.run(ofPod, random, rounds);
                    return null;
                }));
            }
            for (Future<?> each : all) {
                each.get();
            }
            runtime.shutdown();

            assertThat(node.links()).isEqualTo(links);
            assertThat(node.fastdp("ip", "list").orFail().output().lines())
                    .allMatch(line -> line.startsWith("weave:expose "));
            for (int i = 0; i < AT_ONCE; i++) {
                assertThat(Lab.ip("-n pod%d -o link", i).output().lines()).hasSize(1);
            }
        }
    }

    @Test
    void anIpamPluginCanUseTheInterface() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = launch(node, List.of(node), "--isolate-subnets=false");
            agent.awaitReady();
            lab.addNamespace("pod");
            TestPod pod = TestPod.existing(lab, "pod", "10.40.0.3/24");
            Path folder = lab.directory("ipam");
            Plugin plugin =
                    of(pod, install(node).with("CNI_CONTAINERID", "pod")).with("CNI_PATH", folder.toString());
            String config = CONFIG.replace("}", ",\"MTU\":1300,\"hairpin\":true,\"ipam\":{\"type\":\"lease\"}}");

            assertThat(plugin.with("CNI_COMMAND", "ADD").call(config).output()).contains("there is no plugin");
            assertThat(pod.run("ip", "-o", "link").orFail().output().lines()).hasSize(1);

            Path script = Files.writeString(folder.resolve("lease"), """
                    #!/bin/sh
                    PATH=/usr/sbin:/usr/bin:/sbin:/bin ip -n pod link show up >>"$0.$CNI_COMMAND"
                    echo '{"ips":[{"address":"10.40.0.3/24","gateway":"10.40.0.1"}],
                      "routes":[{"dst":"224.0.0.0/4"},{"dst":"10.9.0.0/16","gw":"0.0.0.0"}]}'
                    """);
            assertThat(script.toFile().setExecutable(true)).isTrue();
            String result = succeeded(plugin.with("CNI_COMMAND", "ADD").call(config));
            String mac = pod.mac();
            assertThat(succeeded(plugin.with("CNI_COMMAND", "ADD").call(config)))
                    .isEqualTo(result);
            assertThat(pod.run("ip", "route").orFail().output()).contains("224.0.0.0/4 dev", "10.9.0.0/16 dev");
            succeeded(plugin.with("CNI_COMMAND", "DEL").call(config));

            assertThat(Files.readAllLines(folder.resolve("lease.ADD")))
                    .filteredOn(line -> line.contains(mac))
                    .hasSize(2);
            assertThat(folder.resolve("lease.DEL")).content().contains(mac, "mtu 1300");
            assertThat(pod.run("ip", "-o", "link").orFail().output().lines()).hasSize(1);
            assertThat(agent.log()).containsOnlyOnce("did you mean \"hairpinMode\"?");
        }
    }

    @Test
    void anIpamPluginThatUsesTheInterfaceCannotFillAnIsolatedNetwork() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            launch(node, List.of(node), "--isolate-subnets").awaitReady();
            lab.addNamespace("pod");
            TestPod pod = TestPod.existing(lab, "pod", "10.40.0.3/24");
            Path script = Files.writeString(lab.directory("ipam").resolve("lease"), """
                    #!/bin/sh
                    echo '{"ips":[{"address":"10.40.0.3/24"}]}'
                    """);
            assertThat(script.toFile().setExecutable(true)).isTrue();
            Plugin plugin = of(pod, install(node).with("CNI_CONTAINERID", "pod"))
                    .with("CNI_PATH", lab.directory("ipam").toString())
                    .with("CNI_COMMAND", "ADD");

            String refusal = plugin.call(CONFIG.replace("}", ",\"ipam\":{\"type\":\"lease\"}}"))
                    .output();

            assertThat(refusal).contains("from the IPAM plugin lease", "addresses outside that range");
            assertThat(pod.run("ip", "-o", "link").orFail().output().lines()).hasSize(1);
        }
    }

    static Agent launch(Node node, List<Node> peers, String... more) {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.add("--cni-socket=" + socket(node));
        return node.launch(peers, flags.toArray(String[]::new));
    }

    private static Path socket(Node node) {
        return node.lab().directory(node.name()).resolve("cni.sock");
    }

    /** The plugin of a node, as the command line installs it. */
    static Plugin install(Node node) throws IOException {
        Path directory = node.lab().directory(node.name() + "-cni");
        node.program("setup-cni", "--plugin-dir=" + directory, "--conf-dir=" + directory)
                .orFail();
        return installed(node, directory, directory);
    }

    /** Installs only the plugin, as on a secondary network. */
    static Plugin installSecondary(Node node) {
        Path directory = node.lab().directory(node.name() + "-cni");
        node.run(
                        "env",
                        "SECONDARY_NETWORK=1",
                        Environment.program().toString(),
                        "setup-cni",
                        "--plugin-dir=" + directory)
                .orFail();
        return plugin(node, directory);
    }

    /**
     * The same of a node that is new, as its init container prepares it; a policy controller would need more of the
     * kernel.
     */
    private static Plugin initialise(Node node) throws IOException {
        Path host = node.lab().directory(node.name() + "-host");
        node.run(
                        "env",
                        "EXPECT_NPC=0",
                        "HOST_ROOT=" + host,
                        Environment.program().toString(),
                        "kube-init")
                .orFail();
        return installed(node, host.resolve("opt/cni/bin"), host.resolve("etc/cni/net.d"));
    }

    private static Plugin installed(Node node, Path plugins, Path configurations) throws IOException {
        assertThat(Files.readString(configurations.resolve("10-weave.conflist")))
                .contains("\"weave-net\"");
        return plugin(node, plugins);
    }

    private static Plugin plugin(Node node, Path plugins) {
        return new Plugin(
                List.of(plugins.resolve("weave-net").toString()),
                Map.of(
                        "CNI_PATH",
                        plugins + ":" + STANDARD_PLUGINS,
                        "CNI_IFNAME",
                        "eth0",
                        "FASTDP_CNI_SOCKET",
                        socket(node).toString()));
    }

    /** The plugin, called about this pod. */
    private static Plugin of(TestPod pod, Plugin plugin) {
        return plugin.with("CNI_NETNS", pod.namespace().toString());
    }

    /** A new namespace, plugged in; the kernel has what the result says. */
    public static TestPod add(Lab lab, Plugin plugin, String name) throws IOException, InterruptedException {
        lab.addNamespace(name);
        TestPod pod = TestPod.existing(lab, name, "");
        String result = succeeded(of(pod, plugin).with("CNI_COMMAND", "ADD").call(CONFIG));
        Matcher fields = RESULT.matcher(result);
        assertThat(fields.matches()).as(result).isTrue();
        assertThat(fields.group(1)).isEqualTo(pod.mac());
        assertThat(fields.group(2)).isEqualTo(pod.namespace().toString());
        assertThat(fields.group(3)).isEqualTo(address(pod));
        assertThat(fields.group(4)).isEqualTo(gateway(pod));
        return TestPod.existing(lab, name, fields.group(3));
    }

    private static String address(TestPod pod) {
        return field(pod, "inet ([0-9./]+)", "ip", "-4", "-o", "address", "show", "eth0");
    }

    private static String gateway(TestPod pod) {
        return field(pod, "default via ([0-9.]+) dev eth0", "ip", "-4", "route");
    }

    private static String field(TestPod pod, String pattern, String... command) {
        String output = pod.run(command).orFail().output();
        Matcher matcher = Pattern.compile(pattern).matcher(output);
        assertThat(matcher.find()).as(output).isTrue();
        return matcher.group(1);
    }

    public static String succeeded(Answer answer) {
        assertThat(answer.status()).as(answer.toString()).isZero();
        return answer.output();
    }
}
