package io.fastdp.tests.lab.kubernetes;

import com.google.common.net.HostAndPort;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** A real Kubernetes cluster in the lab: etcd, the control plane, and a {@link WorkerNode} on each lab node. */
public final class RealKubernetes {
    public static final String MANIFEST = "deploy/fastdp.yaml";

    /** For one step, on a machine that is busy with other tests. */
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** Every program is the administrator: the rights of fastdp alone are of interest here. */
    private static final String ACCESS = """
            apiVersion: v1
            kind: Config
            clusters: [{name: lab, cluster: {server: "https://%s", insecure-skip-tls-verify: true}}]
            users: [{name: admin, user: {token: admin}}]
            contexts: [{name: lab, context: {cluster: lab, user: admin}}]
            current-context: lab
            """;

    private static final String WORKSTATION = """
            PATH='%s':$PATH KUBECONFIG='%s' HOME='%s'
            ssh() {
                case $1 in
                    %s
                    *) echo "ssh: $1 is not root on a node" >&2; return 255 ;;
                esac
            }
            """;

    private final Path programs = Need.KUBERNETES.location();
    private final Lab lab;
    private final ClusterConditions conditions;
    private final Path home;
    private final Path access;
    private final List<RunningCommand> servers = new ArrayList<>();
    private final List<WorkerNode> nodes = new ArrayList<>();

    private RealKubernetes(Lab lab, ClusterConditions conditions) throws IOException {
        this.conditions = conditions;
        this.lab = lab;
        home = lab.directory("kubernetes");
        access = Files.writeString(
                home.resolve("access"), ACCESS.formatted(HostAndPort.fromParts(lab.ownAddress(), 6443)));
    }

    /** Starts a cluster whose nodes have the images of fastdp and {@link PauseImage}, but no network for pods. */
    public static RealKubernetes start(Lab lab, int size) throws IOException {
        return start(lab, size, new ClusterConditions());
    }

    /** The same with a mode of kube-proxy. Services have the versions of IP that the lab has. */
    public static RealKubernetes start(Lab lab, int size, String proxyMode) throws IOException {
        return start(lab, size, new ClusterConditions().proxy(proxyMode));
    }

    /** Starts a cluster whose nodes have this image instead of fastdp's. */
    public static RealKubernetes startWithImage(Lab lab, int size, Path image) throws IOException {
        return start(lab, size, new ClusterConditions().images(image));
    }

    /** Starts a cluster under the conditions of a Kubernetes distribution. */
    public static RealKubernetes start(Lab lab, int size, ClusterConditions conditions) throws IOException {
        RealKubernetes kubernetes = new RealKubernetes(lab, conditions);
        kubernetes.startApiServer();
        List<Path> images = new ArrayList<>(conditions.images);
        images.add(PauseImage.create(kubernetes.home));
        for (int number = 1; number <= size; number++) {
            kubernetes.nodes.add(WorkerNode.start(lab.node(number), conditions, images));
        }
        Await.until(
                "answer of the API server",
                LIMIT,
                kubernetes::logs,
                () -> kubernetes.attempt("get", "--raw=/readyz").succeeded());
        kubernetes.startControllers();
        for (WorkerNode node : kubernetes.nodes) {
            node.join(kubernetes.programs, kubernetes.access);
        }
        for (WorkerNode node : kubernetes.nodes) {
            kubernetes.await("create", "node", node.toString());
        }
        return kubernetes;
    }

    private void startApiServer() throws IOException {
        servers.add(lab.startOutside("etcd", "etcd", "--data-dir=" + home.resolve("etcd"), "--unsafe-no-fsync"));
        Path tokens = Files.writeString(home.resolve("tokens"), "admin,admin,1,system:masters\n");
        Path key = Files.writeString(accountsKey(), newKey());
        start(
                "kube-apiserver",
                "--etcd-servers=http://127.0.0.1:2379",
                "--advertise-address=" + lab.ownAddress(),
                "--cert-dir=" + home,
                "--token-auth-file=" + tokens,
                "--authorization-mode=Node,RBAC",
                "--allow-privileged",
                // For kubectl exec: the nodes' names do not resolve.
                "--kubelet-preferred-address-types=InternalIP",
                "--service-cluster-ip-range="
                        + switch (lab.underlay()) {
                            case IPV4 -> conditions.serviceRange;
                            case IPV6 -> "fd00:96::/112";
                            case BOTH -> conditions.serviceRange + ",fd00:96::/112";
                        },
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-account-signing-key-file=" + key,
                "--service-account-key-file=" + key);
    }

    private void startControllers() {
        start(
                "kube-controller-manager",
                "--kubeconfig=" + access,
                "--leader-elect=false",
                "--root-ca-file=" + home.resolve("apiserver.crt"),
                "--service-account-private-key-file=" + accountsKey());
        start("kube-scheduler", "--kubeconfig=" + access, "--leader-elect=false");
    }

    /** Signs the tokens by which pods are known to the API server. */
    private Path accountsKey() {
        return home.resolve("accounts.key");
    }

    private static String newKey() {
        try {
            byte[] key = KeyPairGenerator.getInstance("RSA")
                    .generateKeyPair()
                    .getPrivate()
                    .getEncoded();
            return "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                    + "\n-----END PRIVATE KEY-----\n";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private void start(String program, String... flags) {
        servers.add(lab.startOutside(program, command(program, flags)));
    }

    private String[] command(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(programs.resolve(program).toString()));
        command.addAll(Arrays.asList(arguments));
        return command.toArray(String[]::new);
    }

    /** What {@code kubectl} prints with these arguments; an error with all logs if it fails. */
    public String kubectl(String... arguments) {
        CommandResult outcome = attempt(arguments);
        if (!outcome.succeeded()) {
            throw new AssertionError(outcome + logs());
        }
        return outcome.output();
    }

    private CommandResult attempt(String... arguments) {
        List<String> all = new ArrayList<>(List.of("--kubeconfig=" + access, "--cache-dir=" + home.resolve("cache")));
        all.addAll(Arrays.asList(arguments));
        return RunningCommand.run(LIMIT.multipliedBy(2), command("kubectl", all.toArray(String[]::new)));
    }

    /** Opens an administrator's shell, which has {@code kubectl} and a simulated {@code ssh root@ADDRESS COMMAND}. */
    public Terminal workstation() {
        String logins = nodes.stream()
                .map(node ->
                        "root@%s) %s sh -c \"${*:2}\" ;;".formatted(node.address(), String.join(" ", node.inside())))
                .collect(Collectors.joining("\n"));
        Terminal terminal = new Terminal(List.of(), home.resolve("shell").toString(), this::logs);
        terminal.paste(WORKSTATION.formatted(programs, access, home, logins));
        return terminal;
    }

    /** The manifest with further variables, such as {@code {name: A, value: b}}, and with those that the lab asks for. */
    public static String manifest(String... variables) throws IOException {
        List<String> all = new ArrayList<>(List.of(variables));
        all.addAll(0, Environment.configuration().manifestVariables(List.of(variables)));
        if (Environment.routesDirectly()) {
            all.add("{name: DIRECT_ROUTING, value: '1'}");
        }
        if (Environment.cachesConnections()) {
            all.add("{name: EBPF, value: '1'}");
        }
        String next = "- name: INIT_CONTAINER";
        String added =
                all.stream().map(each -> "- " + each + "\n" + " ".repeat(12)).collect(Collectors.joining());
        String manifest = Files.readString(Path.of(MANIFEST));
        if (added.contains("name: IPALLOC_RANGE,")) {
            manifest = manifest.replaceFirst(" +- name: IPALLOC_RANGE\n.*\n", "");
        }
        return manifest.replace(next, added + next);
    }

    /** Creates or changes the objects that a manifest describes. */
    public void apply(String manifest) throws IOException {
        kubectl(
                "apply",
                "-f",
                Files.writeString(home.resolve("manifest.yaml"), manifest).toString());
    }

    /** Waits until {@code kubectl wait} finds the condition true of the objects that its other arguments name. */
    public void await(String condition, String... which) {
        List<String> arguments =
                new ArrayList<>(List.of("wait", "--for=" + condition, "--timeout=" + LIMIT.toSeconds() + "s"));
        arguments.addAll(Arrays.asList(which));
        kubectl(arguments.toArray(String[]::new));
    }

    /** Waits until a StatefulSet's pods are ready. They must have the label {@code app} with its name. */
    public void awaitReplicas(String set, int count) {
        for (int ordinal = 0; ordinal < count; ordinal++) {
            await("create", "pod", set + "-" + ordinal);
        }
        await("condition=Ready", "pod", "-l", "app=" + set);
    }

    /** Waits until all connections have the verdicts that policies must have on them. */
    public void awaitVerdicts(ConnectionAttempts attempts) {
        List<ConnectionProbe> wrong = new ArrayList<>();
        Await.until("connections as policies say", LIMIT, () -> wrong + "\n" + logs(), () -> {
            wrong.clear();
            try {
                return !wrong.addAll(attempts.mismatches());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Kills all programs and containers of a node, and starts it again. */
    public void restart(int number) {
        WorkerNode node = nodes.get(number - 1);
        node.kill();
        node.join(programs, access);
    }

    /** Runs a shell command among the files and processes of a node. */
    public CommandResult onNode(int number, String command) {
        return nodes.get(number - 1).run("sh", "-c", command);
    }

    /** A pod that runs, seen from the lab. */
    public TestPod pod(String name) {
        return pod("default", name);
    }

    /** The same in another namespace. The pod's name must be unique in the cluster. */
    public TestPod pod(String namespace, String name) {
        lab.removeNamespace(name);
        String address = kubectl("get", "pod", name, "--namespace=" + namespace, "--output=jsonpath={.status.podIP}");
        // Its processes are known by their environment.
        String file = Lab.shell("grep -lzx HOSTNAME=%s /proc/[0-9]*/environ | head -n 1".formatted(name))
                .output();
        Lab.ip("netns attach %s %s", name, file.replaceAll("\\D", ""));
        lab.addNamespace(name);
        return TestPod.existing(lab, name, address + "/12");
    }

    /** What the cluster tells of its pods, and the end of what each program logged. */
    public String logs() {
        return attempt("get", "pods,events", "--all-namespaces", "--output=wide")
                + servers.stream().map(RunningCommand::tail).collect(Collectors.joining())
                + nodes.stream().map(WorkerNode::logs).collect(Collectors.joining());
    }
}
