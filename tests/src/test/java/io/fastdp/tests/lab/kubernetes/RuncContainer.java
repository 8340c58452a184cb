package io.fastdp.tests.lab.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fastdp.tests.deploy.Manifest;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A container of the manifest's pod, run by runc with the settings that a kubelet would use. */
public final class RuncContainer implements Closeable {

    private static final ObjectMapper JSON = new ObjectMapper();
    /** What nodes of a lab share; all other files of the host are a directory of each node. */
    private static final Set<String> SHARED = Set.of("/run/netns", "/proc/sys/net", "/lib/modules");

    private final Node node;
    private final String id;
    private final Path bundle;
    private final RunningCommand process;

    private RuncContainer(Node node, String id, Path bundle) {
        this.node = node;
        this.id = id;
        this.bundle = bundle;
        this.process = node.lab()
                .startOutside(
                        id,
                        "runc",
                        "run",
                        "--bundle",
                        bundle.toString(),
                        "--pid-file",
                        pidFile().toString(),
                        id);
    }

    /**
     * Starts one of a pod's containers.
     *
     * @param variables of its environment, beside those that the manifest gives it
     */
    public static RuncContainer start(
            Node node, OciImage image, Manifest manifest, Container container, Map<String, String> variables)
            throws IOException {
        String id = node.name() + "-" + container.getName();
        Path bundle = node.lab().directory(id);
        Files.deleteIfExists(bundle.resolve("config.json"));
        RunningCommand.run(Lab.COMMAND_LIMIT, "runc", "spec", "--bundle", bundle.toString())
                .orFail();
        Path file = bundle.resolve("config.json");
        ObjectNode config = (ObjectNode) JSON.readTree(file.toFile());
        config.putObject("root").put("path", image.root().toString()).put("readonly", true);
        configure(config.withObject("/process"), image, container, variables);
        for (VolumeMount mount : container.getVolumeMounts()) {
            Volume volume = manifest.pod().getVolumes().stream()
                    .filter(candidate -> candidate.getName().equals(mount.getName()))
                    .findFirst()
                    .orElseThrow();
            mount(config.withArray("/mounts"), mount, source(node, volume.getHostPath()));
        }
        ObjectNode linux = config.withObject("/linux");
        linux.put("rootfsPropagation", "rslave");
        linux.put("cgroupsPath", "/" + Environment.controlGroup() + "-" + id);
        linux.withArray("/namespaces").forEach(namespace -> {
            if (namespace.path("type").asString().equals("network")) {
                ((ObjectNode) namespace).put("path", node.namespace().toString());
            }
        });
        JSON.writeValue(file.toFile(), config);
        return new RuncContainer(node, id, bundle);
    }

    private static void configure(
            ObjectNode process, OciImage image, Container container, Map<String, String> variables) {
        SecurityContext security = container.getSecurityContext();
        process.put("terminal", false);
        process.remove("rlimits");
        process.put("noNewPrivileges", Boolean.FALSE.equals(security.getAllowPrivilegeEscalation()));
        ArrayNode arguments = process.putArray("args");
        container.getCommand().forEach(arguments::add);
        container.getArgs().forEach(arguments::add);
        ArrayNode environment = process.putArray("env");
        image.environment().forEach(environment::add);
        container.getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .forEach(variable -> environment.add(variable.getName() + "=" + variable.getValue()));
        variables.forEach((name, value) -> environment.add(name + "=" + value));
        ObjectNode capabilities = process.putObject("capabilities");
        for (String set : List.of("bounding", "effective", "permitted")) {
            ArrayNode names = capabilities.putArray(set);
            security.getCapabilities().getAdd().forEach(name -> names.add("CAP_" + name));
        }
    }

    private static void mount(ArrayNode mounts, VolumeMount mount, Path source) {
        ObjectNode bind = mounts.addObject();
        bind.put("destination", mount.getMountPath()).put("type", "bind").put("source", source.toString());
        bind.putArray("options")
                .add("rbind")
                .add("HostToContainer".equals(mount.getMountPropagation()) ? "rslave" : "rprivate")
                .add(Boolean.TRUE.equals(mount.getReadOnly()) ? "ro" : "rw");
    }

    /** Made where the manifest says so, as a kubelet does. */
    private static Path source(Node node, HostPathVolumeSource hostPath) throws IOException {
        String path = hostPath.getPath();
        if (SHARED.contains(path)) {
            return Path.of(path);
        }
        Path own = host(node).resolve(path.substring(1));
        if ("FileOrCreate".equals(hostPath.getType())) {
            Files.createDirectories(own.getParent());
            return Files.exists(own) ? own : Files.createFile(own);
        }
        return Files.createDirectories(own);
    }

    /** The files of a node that a pod may see or write. */
    public static Path host(Node node) {
        return node.lab().directory(node.name() + "-host");
    }

    private Path pidFile() {
        return bundle.resolve("pid");
    }

    /** Of its first process, as the lab counts processes. */
    public long pid() throws IOException {
        return Long.parseLong(Files.readString(pidFile()).strip());
    }

    public RunningCommand process() {
        return process;
    }

    /** How it ended. */
    public CommandResult await(Duration limit) {
        return process.await(limit);
    }

    /** Runs a command inside. */
    public CommandResult exec(String... command) {
        List<String> whole = new ArrayList<>(List.of("runc", "exec", id));
        whole.addAll(List.of(command));
        return RunningCommand.run(Lab.COMMAND_LIMIT, whole.toArray(String[]::new));
    }

    /** As a kubelet ends it. */
    public CommandResult stop() {
        RunningCommand.run(Lab.COMMAND_LIMIT, "runc", "kill", id, "TERM").orFail();
        return await(Duration.ofSeconds(30));
    }

    @Override
    public void close() {
        RunningCommand.run(Lab.COMMAND_LIMIT, "runc", "delete", "--force", id);
        process.close();
    }

    @Override
    public String toString() {
        return node + ": " + id;
    }
}
