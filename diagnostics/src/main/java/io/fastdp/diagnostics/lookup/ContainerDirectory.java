package io.fastdp.diagnostics.lookup;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.net.InetAddresses;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.attach.PodRef;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Resolves container names for the command line. It finds the containers that match a name or id that the user typed.
 * In the other direction, it finds the name to show for an interface or IP address.
 *
 * <p>It searches pod names, Docker, the agent's DNS records and other nodes. Docker and the agent are queried only when
 * needed and their answers are cached, so use a new instance for each command. Blocking; not thread-safe.
 */
public final class ContainerDirectory {
    private static final String NAMESPACE = "netns:";
    private static final int MAX_SHOWN = 3;

    private final DockerContainers docker;
    private final AgentNameLookup agent;
    private final Peers peers;
    private Optional<String> peersError = Optional.empty();

    /** Looks names up on the other nodes. */
    public interface Peers {
        Peers NONE = text -> List.of();

        /**
         * The containers that other nodes know by a name.
         *
         * @throws IOException if none was found, but a node has not responded
         */
        List<ContainerMatch> find(String text) throws IOException;
    }

    public ContainerDirectory(DockerContainers docker, AgentNameLookup agent, Peers peers) {
        this.docker = docker;
        this.agent = agent;
        this.peers = peers;
    }

    /** A directory that queries only the container runtime. */
    public static ContainerDirectory local(ContainerRuntime docker) {
        return new ContainerDirectory(new DockerContainers(docker), AgentNameLookup.none(), Peers.NONE);
    }

    public DockerContainers docker() {
        return docker;
    }

    /**
     * The containers that match a text; several if it is ambiguous. Names take precedence over id prefixes, because a
     * name such as {@code db} may also begin an id, and this node takes precedence over others.
     *
     * @param all the interfaces of this node
     */
    public List<ContainerMatch> find(String text, List<LocalInterface> all) {
        return Stream.<Supplier<List<ContainerMatch>>>of(
                        () -> owners(all, each -> each.isNamed(text)),
                        () -> ofDocker(all, each -> each.name().equals(text)),
                        () -> text.length() >= DockerContainers.SHORT_ID ? byId(text, all) : List.of(),
                        () -> ofDns(text, agent.entries(text), all),
                        () -> ofPod(text, all),
                        () -> byId(text, all),
                        () -> ofDns(text, all),
                        () -> ofPeers(text),
                        () -> onHost(text, all))
                .map(Supplier::get)
                .filter(found -> !text.isEmpty() && !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /**
     * Like {@link #find}, for a command that needs exactly one container.
     *
     * @throws IOException with a message for the operator if the text is ambiguous
     */
    public Optional<ContainerMatch> findOne(String text, List<LocalInterface> all) throws IOException {
        List<ContainerMatch> found = find(text, all);
        if (found.size() > 1) {
            List<String> names =
                    Lists.transform(found, each -> each.name() + (each.node().isEmpty() ? "" : " on " + each.node()));
            throw new IOException("\"" + text + "\" matches several containers: "
                    + Abridged.join(names, MAX_SHOWN)
                    + "; add the pod's namespace, or give more of the id, or an address");
        }
        return found.stream().findFirst();
    }

    private List<ContainerMatch> owners(List<LocalInterface> all, Predicate<LocalInterface> wanted) {
        return all.stream()
                .filter(wanted)
                .collect(Collectors.groupingBy(LocalInterface::owner, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(here -> ContainerMatch.of(name(here.get(0)), here))
                .toList();
    }

    private List<ContainerMatch> ofDocker(List<LocalInterface> all, Predicate<ContainerRuntime.Listed> wanted) {
        // Avoids needless requests: with systemd's socket activation, one would start a stopped Docker.
        boolean mayBelongToDocker = all.stream()
                .anyMatch(each -> each.pod().isEmpty()
                        && !each.port().isEmpty()
                        && !each.identifier().startsWith(NAMESPACE));
        return !mayBelongToDocker
                ? List.of()
                : docker.running().stream()
                        .filter(wanted)
                        .map(each -> ContainerMatch.of(each.name(), docker.interfaces(each, all)))
                        .filter(match -> !match.localInterfaces().isEmpty())
                        .toList();
    }

    private List<ContainerMatch> ofPod(String text, List<LocalInterface> all) {
        return agent.pod(text).stream()
                .map(pod -> ContainerMatch.at(pod.name(), pod.node(), pod.addresses(), all))
                .toList();
    }

    private List<ContainerMatch> ofPeers(String text) {
        try {
            return peers.find(text);
        } catch (IOException e) {
            peersError = Optional.ofNullable(e.getMessage());
            return List.of();
        }
    }

    /** Finds a container by its name and its host, as in {@code web@host2}. */
    private List<ContainerMatch> onHost(String text, List<LocalInterface> all) {
        int at = text.lastIndexOf('@');
        return at < 0
                ? List.of()
                : ofPeers(text.substring(0, at)).stream()
                        .filter(each -> each.node().equals(text.substring(at + 1)))
                        .map(each -> ContainerMatch.at(each.name(), each.node(), each.addresses(), all))
                        .toList();
    }

    /** Whether the agent's DNS server has this name. Docker registers a container's short id too, but no application uses that. */
    public boolean isDnsName(String text) {
        return !agent.entries(text).isEmpty() && !(isIdPrefix(text) && text.length() >= DockerContainers.SHORT_ID);
    }

    /** Whether Docker has paused the container of an interface. */
    public boolean isPaused(LocalInterface local) {
        return docker.of(local).filter(ContainerRuntime.Listed::isPaused).isPresent();
    }

    private List<ContainerMatch> byId(String text, List<LocalInterface> all) {
        if (!isIdPrefix(text)) {
            return List.of();
        }
        List<ContainerMatch> found =
                new ArrayList<>(ofDocker(all, each -> each.id().startsWith(text)));
        found.addAll(
                owners(all, each -> each.hasIdPrefix(text) && docker.of(each).isEmpty()));
        return List.copyOf(found);
    }

    private static boolean isIdPrefix(String text) {
        return text.matches("[0-9a-f]{1,64}");
    }

    /** Finds containers of any node that have a DNS name, by a prefix of their id. */
    private List<ContainerMatch> ofDns(String idPrefix, List<LocalInterface> all) {
        return agent.entries().stream()
                .filter(each -> isIdPrefix(idPrefix)
                        && isIdPrefix(each.container())
                        && each.container().startsWith(idPrefix))
                .collect(Collectors.groupingBy(AgentNameLookup.Entry::container, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .flatMap(each -> ofDns(shortId(each.getKey()), each.getValue(), all).stream())
                .toList();
    }

    private static List<ContainerMatch> ofDns(
            String name, List<AgentNameLookup.Entry> entries, List<LocalInterface> all) {
        List<InetAddress> addresses =
                entries.stream().map(AgentNameLookup.Entry::address).distinct().toList();
        return addresses.isEmpty() ? List.of() : List.of(ContainerMatch.at(name, "", addresses, all));
    }

    /** The name to show for an interface: its pod name, Docker name or DNS name, or else its identifier or port. */
    public String name(LocalInterface local) {
        Optional<String> known = local.pod()
                .filter(pod -> !pod.name().isEmpty())
                .map(PodRef::toString)
                .or(() -> docker.of(local).map(ContainerRuntime.Listed::name))
                .or(() -> local.addresses().stream()
                        .filter(any -> local.isAnonymous() || local.pod().isPresent())
                        .flatMap(address -> name(address).stream())
                        .findFirst())
                .or(() -> local.pod().map(PodRef::toString));
        return LogMessageFormatter.singleLine(known.orElse(withoutNamespacePrefix(id(local))));
    }

    static String withoutNamespacePrefix(String identifier) {
        return identifier.startsWith(NAMESPACE) ? identifier.substring(NAMESPACE.length()) : identifier;
    }

    /** The name of the container that has an address, on any node. */
    public Optional<String> name(InetAddress address) {
        return agent.entries().stream()
                .filter(each -> each.address().equals(address))
                .map(each -> each.name().substring(0, each.name().length() - 1))
                // Docker makes the short id a container's host name.
                .min(Comparator.comparing((String name) -> name.matches("[0-9a-f]{12}\\..*"))
                        .thenComparing(Comparator.naturalOrder()))
                .or(() -> agent.pod(InetAddresses.toAddrString(address))
                        .filter(pod -> pod.addresses().contains(address))
                        .map(AgentNameLookup.Pod::name))
                .map(LogMessageFormatter::singleLine);
    }

    /** The id that Docker or a container runtime gave an interface's container. */
    public Optional<String> containerId(LocalInterface local) {
        return local.containerId().or(() -> docker.of(local).map(ContainerRuntime.Listed::id));
    }

    /** The short id of an interface's container, or else its identifier or port. */
    public String id(LocalInterface local) {
        String identifier = local.identifier().isEmpty() ? local.port() : local.identifier();
        // The identifier of an additional interface contains its name, and is not shortened.
        boolean isAdditional = identifier.matches("[0-9a-f]{64}:.+");
        if (isIdPrefix(identifier)) {
            return shortId(identifier);
        }
        return isAdditional
                ? identifier
                : containerId(local).map(ContainerDirectory::shortId).orElse(identifier);
    }

    private static String shortId(String id) {
        return id.substring(0, Math.min(id.length(), DockerContainers.SHORT_ID));
    }

    /** The errors of the sources, as a suffix for a "not found" message; empty if there were none. */
    public String errorSuffix() {
        return Streams.concat(docker.failure().stream(), agent.errors().stream(), peersError.stream())
                .map(note -> "; " + note)
                .collect(Collectors.joining());
    }
}
