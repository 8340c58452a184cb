package io.fastdp.tests.lab.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A node with a real Docker daemon, the plugin and an agent. They run in their own PID and mount namespaces, so killing
 * the first process simulates a power failure that only the node's directory survives.
 */
public final class DockerNode {

    /** The start of the Docker command that creates a network with our drivers. */
    public static final String CREATE_NETWORK = "network create -d fastdp --ipam-driver fastdp ";

    public static final String BRIDGE = "172.18.0.1";

    private static final String BOOT = """
            mount -t tmpfs tmpfs /run && mkdir -p /etc/docker && mount --bind "$1/etc" /etc/docker && mount --bind "$1/resolv.conf" /etc/resolv.conf
            ip link set lo up && sysctl -qw net.ipv4.ip_forward=0
            echo booted
            while :; do sleep 3600 & wait; done
            """;
    public static final String IMAGE = """
            mkdir -p image/bin image/www && cp "$(command -v busybox)" image/bin/ && echo hello >image/www/index.html
            for each in sh sleep ping nslookup wget httpd ip nc; do ln -s busybox image/bin/$each; done
            tar -C image -c . | docker import - box
            """;

    private final Node node;
    private final Path folder;
    private final List<Node> peers;
    private final List<String> flags;
    private final Path installation;
    private RunningCommand first;
    private RunningCommand daemon;
    private Agent agent;

    /** Creates the host; its agent gets {@code flags} in addition to the defaults. */
    public DockerNode(Node node, List<Node> peers, String... flags) throws IOException {
        this(Environment.installation(), node, peers, flags);
    }

    /** The same with another release. */
    public DockerNode(Path installation, Node node, List<Node> peers, String... flags) throws IOException {
        this(installation, node, peers, withoutIsolationOutsideMain(flags));
        startAgent();
        importImage();
    }

    /** Only the main configuration isolates subnets, so that the others cover the networks without isolation. */
    private static List<String> withoutIsolationOutsideMain(String... flags) {
        return Environment.configuration() == Configuration.MAIN
                ? List.of(flags)
                : Lists.asList("--isolate-subnets=false", flags);
    }

    /** A host whose agent decides by itself whether it isolates subnets. */
    public static DockerNode withDefaultIsolation(Node node, List<Node> peers) throws IOException {
        DockerNode host = new DockerNode(Environment.installation(), node, peers, List.of());
        host.startAgent();
        host.importImage();
        return host;
    }

    /** A host for Docker's own network drivers. */
    public static DockerNode withoutAgent(Node node) throws IOException {
        DockerNode host = new DockerNode(Environment.installation(), node, List.of(), List.of());
        host.importImage();
        return host;
    }

    private DockerNode(Path installation, Node node, List<Node> peers, List<String> flags) throws IOException {
        Need.DOCKER.assertDeclared();
        this.installation = installation;
        this.flags = flags;
        this.node = node;
        this.peers = peers;
        this.folder = node.lab().directory(node.name());
        Files.writeString(
                folder.resolve("resolv.conf"), "nameserver " + node.lab().ownAddress() + "\n");
        Files.writeString(
                Files.createDirectory(folder.resolve("etc")).resolve("daemon.json"), "{\"dns\": [\"" + BRIDGE + "\"]}");
        boot();
        startDocker();
    }

    private void importImage() {
        awaitDocker();
        shell("cd " + folder + "\n" + IMAGE).orFail();
    }

    /** With the plugin's sockets, and nothing else. */
    public void boot() {
        first = node.lab()
                .startOutside(
                        node.name() + "-init",
                        "nsenter",
                        "--net=" + node.namespace(),
                        "unshare",
                        "--mount",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        "-c",
                        BOOT,
                        "sh",
                        folder.toString());
        Await.until(
                "boot of " + node,
                Lab.COMMAND_LIMIT,
                first::errors,
                () -> first.output().contains("booted"));
        shell("fastdp-docker").orFail();
    }

    /** Ends all processes at once, and removes what a kernel forgets. */
    public void cutPower() {
        ProcessHandle init = init();
        init.destroyForcibly();
        Await.until("end of " + node, Lab.COMMAND_LIMIT, first::errors, () -> !first.isAlive());
        node.links().stream()
                .filter(link -> !List.of("lo", "eth0").contains(link))
                .forEach(link -> node.run("ip", "link", "del", link));
        node.run(
                "sh",
                "-c",
                "sysctl -w net.ipv4.ip_forward=0; ip xfrm policy flush; nft flush ruleset; iptables-legacy -F; iptables-legacy -t nat -F");
    }

    private ProcessHandle init() {
        return ProcessHandle.of(first.pid())
                .orElseThrow()
                .children()
                .findFirst()
                .orElseThrow();
    }

    public void startDocker() {
        daemon = start(
                "dockerd",
                "dockerd",
                "--storage-driver=vfs",
                "--data-root=" + folder.resolve("docker"),
                "--bip=" + BRIDGE + "/24",
                "--default-address-pool=base=172.19.0.0/16,size=24",
                // A forced shutdown leaves state of containerd behind, with which a container cannot start again.
                "--shutdown-timeout=" + Lab.COMMAND_LIMIT.toSeconds(),
                "--cgroup-parent=/" + Environment.controlGroup() + "-docker");
    }

    /** How long that took. */
    public Duration awaitDocker() {
        return Await.until("Docker", Lab.COMMAND_LIMIT, () -> daemon.errors(), () -> {
            // Docker exits if containerd takes more than 15 s to start. On a host, systemd would restart it too.
            if (Environment.isEmulated() && !daemon.isAlive()) {
                startDocker();
            }
            return shell("docker ps").succeeded();
        });
    }

    public void stopDocker() {
        shell("kill $(cat /run/docker.pid)").orFail();
        daemon.await(Lab.COMMAND_LIMIT);
    }

    public void startAgent() {
        List<String> command = Agent.launchCommand("fastdp", node, flags);
        command.addAll(List.of(
                "--plugin",
                "--docker-api=unix:///var/run/docker.sock",
                "--no-dns=false",
                "--ipalloc-init=consensus=" + peers.size()));
        command.addAll(flags);
        peers.forEach(peer -> command.add(peer.address()));
        agent = Agent.of(node, start("agent", command.toArray(String[]::new)));
    }

    public void killAgent() {
        shell("pkill -KILL -f 'agent.cli.Mai[n] launch'").orFail();
        Await.until("end of the agent", Lab.COMMAND_LIMIT, agent::log, () -> !agent.isAlive());
    }

    private RunningCommand start(String name, String... command) {
        return node.lab().startOutside(node.name() + "-" + name, inside(command));
    }

    private String[] inside(String... command) {
        String path = "PATH=" + installation.resolve("bin") + ":" + Path.of(System.getProperty("java.home"), "bin")
                + ":/usr/sbin:/usr/bin:" + System.getenv("PATH");
        String[] enter = {
            "nsenter",
            "--target",
            String.valueOf(init().pid()),
            "--mount",
            "--pid",
            "--net",
            "env",
            "-u",
            "DOCKER_HOST",
            path
        };
        return ObjectArrays.concat(enter, command, String.class);
    }

    /** Runs a line as the host's operator. */
    public CommandResult shell(String line) {
        return RunningCommand.run(Lab.COMMAND_LIMIT, inside("sh", "-ec", line));
    }

    /** Returns the doctor's findings. On a busy machine, it would leave Docker unchecked within its default timeout. */
    public String doctor() {
        return shell("fastdp doctor --local --timeout=2m").output();
    }

    /** What a command of Docker prints, which must succeed. */
    public String docker(String arguments) {
        CommandResult outcome = shell("docker " + arguments);
        assertThat(outcome.succeeded()).as(() -> outcome + "\n" + logs()).isTrue();
        return outcome.output().strip();
    }

    /** Starts a container that serves a page on port 80. */
    public void run(String name, String options) {
        docker("run -d --stop-timeout 0 --name " + name + " " + options + " box httpd -f -h /www");
    }

    /** Waits until a line succeeds and prints this. */
    public void await(String line, String text) {
        CommandResult[] last = new CommandResult[1];
        Await.until(text, Lab.COMMAND_LIMIT, () -> last[0] + "\n" + logs(), () -> {
            last[0] = shell(line);
            return last[0].succeeded() && last[0].output().contains(text);
        });
    }

    /** Waits until the name server has exactly these addresses for a name. */
    public void awaitName(String name, String... addresses) {
        Await.until(
                name + " at " + List.of(addresses),
                Lab.COMMAND_LIMIT,
                () -> agent.http("/status/dns").output() + logs(),
                () -> Set.copyOf(node.run("dig", "+short", "+time=1", "+tries=1", "@" + BRIDGE, name + ".weave.local")
                                .output()
                                .lines()
                                .toList())
                        .equals(Set.of(addresses)));
    }

    /** Of a container in the range of the agents. */
    public String address(String container) {
        return Pattern.compile("inet (10\\.[0-9.]+)")
                .matcher(docker("exec " + container + " ip -4 address"))
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a running container with its address in 10.0.0.0/8, so that a test can open sockets in it. */
    public TestPod pod(String container) {
        String name = container + "-" + node;
        String pid = docker("inspect -f '{{.State.Pid}}' " + container);
        Lab.shell("ln -s /proc/%d/root/proc/%s/ns/net /run/netns/%s".formatted(init().pid(), pid, name))
                .orFail();
        node.lab().addNamespace(name);
        return TestPod.existing(node.lab(), name, address(container) + "/24");
    }

    public Node node() {
        return node;
    }

    public Agent agent() {
        return agent;
    }

    public String logs() {
        return (agent == null ? "" : agent.log()) + daemon.tail();
    }
}
