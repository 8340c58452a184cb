package io.fastdp.flows.history;

import com.google.common.collect.ForwardingMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.policy.model.Protocol;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One end of recorded connections. Its texts are safe to print, also if a peer has sent them. Immutable.
 *
 * @param namespace blank except for a workload
 * @param name of the workload, container or node; for an outside address, its domain name if the agent has learnt one
 * @param address absent for a workload and a container
 * @param labels those of the workload's pods, without the ones that controllers generate
 * @param ports their named ports
 * @param template absent except for a workload; the release 0.7.0 did not record it
 * @param host the node of a container; the release 0.7.0 did not record it
 */
public record FlowEnd(
        @JsonCode(ifUnknown = "UNKNOWN") Kind kind,
        String namespace,
        String name,
        Optional<InetAddress> address,
        Map<String, String> labels,
        List<NamedPort> ports,
        Optional<Template> template,
        Optional<String> host)
        implements JsonRecord {
    /** The limit of {@link #size}. */
    public static final int MAX_SIZE = 3000;

    private static final int JSON_OVERHEAD = 6;
    private static final int PORT_SIZE = 60;
    private static final Set<String> RUN_CONTROLLERS =
            Set.of("", "Job", "Pod", "Workflow", "TaskRun", "SparkApplication", "EphemeralRunner");
    private static final Interner<FlowEnd> SHARED = Interners.newWeakInterner();

    public enum Kind {
        WORKLOAD,
        CONTAINER,
        NODE,
        OUTSIDE,
        /** A multicast group, or a broadcast address. */
        GROUP,
        UNKNOWN
    }

    public record NamedPort(Protocol protocol, String name, int number) implements JsonRecord {}

    /**
     * What the pods of a workload have in common besides their labels and ports.
     *
     * @param controller the kind of the object that creates them, such as {@code Deployment}; blank for a pod without one
     * @param generatedLabels the keys of the labels that were not recorded, because their values differ between pods
     * @param probedPorts the TCP ports to which the kubelet connects
     */
    public record Template(String controller, List<String> generatedLabels, List<Integer> probedPorts)
            implements JsonRecord {
        public Template {
            controller = clean(controller);
            generatedLabels =
                    generatedLabels.stream().map(FlowEnd::clean).sorted().toList();
            probedPorts = List.copyOf(probedPorts);
        }

        private int size() {
            return controller.length()
                    + probedPorts.size() * JSON_OVERHEAD
                    + generatedLabels.stream()
                            .mapToInt(key -> key.length() + JSON_OVERHEAD)
                            .sum();
        }
    }

    /** Keeps its hash code, which every lookup of a row needs. */
    private static final class Labels extends ForwardingMap<String, String> {
        private final Map<String, String> all;
        private final int hash;

        Labels(Map<String, String> all) {
            this.all = all;
            this.hash = all.hashCode();
        }

        @Override
        protected Map<String, String> delegate() {
            return all;
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return all.equals(other);
        }
    }

    public FlowEnd {
        host = host.map(FlowEnd::clean);
        namespace = clean(namespace);
        name = clean(name);
        Map<String, String> sorted = new TreeMap<>();
        labels.forEach((key, value) -> sorted.put(clean(key), clean(value)));
        labels = new Labels(ImmutableSortedMap.copyOf(sorted));
        ports = List.copyOf(ports);
    }

    private static String clean(String text) {
        return LogMessageFormatter.singleLine(text).intern();
    }

    public static FlowEnd workload(String namespace, String name, Map<String, String> labels, List<NamedPort> ports) {
        return new FlowEnd(
                        Kind.WORKLOAD,
                        namespace,
                        name,
                        Optional.empty(),
                        labels,
                        ports,
                        Optional.empty(),
                        Optional.empty())
                .shared();
    }

    public FlowEnd with(Template of) {
        return new FlowEnd(kind, namespace, name, address, labels, ports, Optional.of(of), host).shared();
    }

    public FlowEnd on(String node) {
        return new FlowEnd(kind, namespace, name, address, labels, ports, template, Optional.of(node)).shared();
    }

    public static FlowEnd container(String name) {
        return new FlowEnd(
                        Kind.CONTAINER,
                        "",
                        name,
                        Optional.empty(),
                        Map.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty())
                .shared();
    }

    public static FlowEnd at(Kind kind, String name, InetAddress address) {
        return new FlowEnd(
                        kind, "", name, Optional.of(address), Map.of(), List.of(), Optional.empty(), Optional.empty())
                .shared();
    }

    /** The one instance that all rows with this end use. */
    public FlowEnd shared() {
        return SHARED.intern(this);
    }

    public boolean isWorkload() {
        return kind == Kind.WORKLOAD;
    }

    /** Whether it is a workload or a container, whose own node reports the connections that it receives. */
    public boolean isAttached() {
        return kind == Kind.WORKLOAD || kind == Kind.CONTAINER;
    }

    /** The kind of a workload's controller; blank for a pod without one, and empty if it is not known. */
    public Optional<String> controller() {
        return template.map(Template::controller);
    }

    /** Whether it is one run of a task. Each run has a name of its own, and often labels too. */
    public boolean isRun() {
        return controller().filter(RUN_CONTROLLERS::contains).isPresent();
    }

    /** The labels of a workload's pods. The generated ones have a value that no selector names. */
    public Map<String, String> podLabels() {
        Map<String, String> all = new HashMap<>(labels);
        template.ifPresent(it -> it.generatedLabels().forEach(key -> all.put(key, "?")));
        return all;
    }

    /** Whether the text is its name, with or without the namespace, or its address. */
    public boolean isNamed(String text) {
        return name.equals(text)
                || toString().equals(text)
                || address.map(InetAddresses::toAddrString).equals(Optional.of(text));
    }

    /** About the length of its variable parts in JSON. */
    public int size() {
        int size = namespace.length()
                + name.length()
                + ports.size() * PORT_SIZE
                + template.map(Template::size).orElse(0)
                + host.map(String::length).orElse(0);
        for (Map.Entry<String, String> each : labels.entrySet()) {
            size += each.getKey().length() + each.getValue().length() + JSON_OVERHEAD;
        }
        return size;
    }

    /** Unlike the generated method, this allocates nothing. Every row needs it. */
    @Override
    public int hashCode() {
        return (namespace.hashCode() * 31 + name.hashCode()) * 31
                + address.hashCode()
                + host.hashCode()
                + labels.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof FlowEnd that
                        && kind == that.kind
                        && name.equals(that.name)
                        && namespace.equals(that.namespace)
                        && address.equals(that.address)
                        && labels.equals(that.labels)
                        && ports.equals(that.ports)
                        && template.equals(that.template)
                        && host.equals(that.host));
    }

    @Override
    public String toString() {
        String at = address.map(InetAddresses::toAddrString).orElse("");
        return switch (kind) {
            case WORKLOAD -> namespace + "/" + name;
            case CONTAINER -> name;
            case NODE -> "node " + name + " (" + at + ")";
            case OUTSIDE -> name.isEmpty() ? at : name + " (" + at + ")";
            case GROUP -> at;
            case UNKNOWN -> "unknown (" + at + ")";
        };
    }
}
