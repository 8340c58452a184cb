package io.fastdp.controller.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.bridge.ContainerDevice;
import io.fastdp.controller.bridge.HostParts;
import io.fastdp.controller.bridge.NamespaceRef;
import io.fastdp.controller.doctor.NodeTraffic;
import io.fastdp.controller.hostpath.PacketFilter;
import io.fastdp.controller.log.LineText;
import io.fastdp.controller.trace.Facts.Host;
import io.fastdp.controller.trace.Facts.Source;
import io.fastdp.controller.trace.Facts.Target;
import io.fastdp.controller.trace.Place.Site;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the ends that are meant, and reads all that decides on packets between them. Confined to one thread. */
final class FactReader implements Closeable {
    private static final String NAMED = "netns:";

    private final AgentAnswers agent;
    private final HostReader host;
    private final List<ContainerDevice> pods;
    private final Set<InetAddress> own;

    FactReader(Tracer.Agent agent, HostParts usual) throws IOException {
        this.agent = new AgentAnswers(agent);
        this.host = HostReader.open(this.agent.parts(usual));
        this.pods = host.pods();
        this.own = host.addresses();
    }

    String nodeName() {
        return agent.nodeName();
    }

    int meshPort() {
        return agent.meshPort();
    }

    Set<FilterProgram.IpHeader> underlay() {
        return agent.underlay();
    }

    /**
     * An end as it was found.
     *
     * @param pod if it is on this node
     */
    record End(String name, InetAddress address, Optional<ContainerDevice> pod) {}

    /**
     * The end that opens the connection, which must be on this node.
     *
     * @param destination of whose version of IP the address is, if that is an address
     */
    End source(String text, String destination) throws IOException {
        Optional<InetAddress> other = InetAddresses.isInetAddress(destination)
                ? Optional.of(InetAddresses.forString(destination))
                : Optional.empty();
        Optional<End> found = here(text, other);
        if (found.isPresent()) {
            return found.get();
        }
        Optional<AgentAnswers.Located> elsewhere =
                InetAddresses.isInetAddress(text) ? Optional.empty() : agent.locate(text, "127.0.0.1");
        throw new CannotTraceException(
                elsewhere.isPresent()
                        ? text + " runs on " + elsewhere.get().node() + ": run this there"
                        : "\"" + text
                                + "\" is no pod, address or network namespace of this node: 'fastdp ps' lists them");
    }

    /** The end that is dialled: any address will do. */
    End destination(String text, End source) throws IOException {
        Optional<End> found = here(text, Optional.of(source.address()));
        if (found.isEmpty() && InetAddresses.isInetAddress(text)) {
            found = Optional.of(new End(
                    InetAddresses.toAddrString(InetAddresses.forString(text)),
                    InetAddresses.forString(text),
                    Optional.empty()));
        }
        if (found.isPresent()) {
            return matching(found.get(), source);
        }
        Optional<AgentAnswers.Located> elsewhere =
                agent.locate(text, source.address().getHostAddress());
        if (elsewhere.isEmpty()) {
            throw new CannotTraceException(
                    "\"" + text + "\" is no pod, address or network namespace that this node knows: give its address");
        }
        return matching(new End(elsewhere.get().pod(), elsewhere.get().address(), Optional.empty()), source);
    }

    private static End matching(End destination, End source) throws CannotTraceException {
        if (destination.address().getClass() == source.address().getClass()) {
            return destination;
        }
        throw new CannotTraceException("of " + source.name() + " and " + destination.name()
                + " one has IPv4 only, and the other IPv6: give addresses of one version");
    }

    private Optional<End> here(String text, Optional<InetAddress> other) throws IOException {
        if (InetAddresses.isInetAddress(text)) {
            InetAddress address = InetAddresses.forString(text);
            Optional<ContainerDevice> pod = at(address);
            return pod.isPresent()
                    ? Optional.of(new End(name(pod.get()), address, pod))
                    : own.contains(address)
                            ? Optional.of(new End("this host", address, Optional.empty()))
                            : Optional.empty();
        }
        List<ContainerDevice> named = pods.stream()
                .filter(pod -> pod.owner().equals(text) || pod.owner().endsWith("/" + text))
                .toList();
        if (named.size() > 1) {
            throw new CannotTraceException("several pods are named " + text + ": add the namespace");
        }
        Optional<ContainerDevice> pod = named.isEmpty() ? inNamespace(text) : Optional.of(named.get(0));
        return pod.isEmpty() ? Optional.empty() : Optional.of(new End(name(pod.get()), address(pod.get(), other), pod));
    }

    private Optional<ContainerDevice> at(InetAddress address) {
        return pods.stream().filter(pod -> pod.addresses().contains(address)).findFirst();
    }

    private Optional<ContainerDevice> inNamespace(String text) throws IOException {
        try (NetworkNamespace wanted = NamespaceRef.parse(text).open()) {
            for (ContainerDevice pod : pods) {
                try (NetworkNamespace namespace = NetworkNamespace.ofPath(pod.namespace())) {
                    if (namespace.isSameAs(wanted)) {
                        return Optional.of(pod);
                    }
                }
            }
            throw new CannotTraceException(
                    "network namespace " + text + " has no interface of fastdp: 'fastdp attach' gives it one");
        } catch (NetlinkException | IllegalArgumentException e) {
            return Optional.empty(); // it names none
        }
    }

    static String name(ContainerDevice pod) {
        String owner = pod.owner().startsWith(NAMED) ? pod.owner().substring(NAMED.length()) : pod.owner();
        return LineText.singleLine(
                owner.isEmpty() ? String.valueOf(pod.namespace().getFileName()) : owner);
    }

    /** The one by which a pod speaks to another end, of IPv4 where both versions will do. */
    private static InetAddress address(ContainerDevice pod, Optional<InetAddress> other) throws IOException {
        boolean isIpv6 = other.filter(Inet6Address.class::isInstance).isPresent();
        List<InetAddress> usual = pod.addresses().stream()
                .filter(address -> !address.isLinkLocalAddress())
                .sorted(Comparator.comparing((InetAddress address) -> address instanceof Inet6Address != isIpv6)
                        .thenComparing(InetAddress::getHostAddress))
                .toList();
        if (usual.isEmpty()) {
            throw new CannotTraceException(name(pod) + " has no address");
        }
        Optional<InetAddress> routed =
                isIpv6 ? HostReader.hop(pod, other.get()).flatMap(Facts.Hop::source) : Optional.empty();
        return routed.filter(usual::contains).orElse(usual.get(0));
    }

    /**
     * Reads everything.
     *
     * @param chosen where a service has sent the connection, if that is known
     */
    Facts read(Question question, End source, End destination, Optional<InetSocketAddress> chosen) throws IOException {
        PacketFilter rules = PacketFilter.readWithServices(question.isIpv6());
        Target target = target(question, source, destination, rules, chosen);
        InetAddress address = target.address().getAddress();
        Host seen = host.host(agent.nodeName(), source.pod(), Optional.of(question.source()), address);
        Optional<MacAddress> mac = Optional.ofNullable(seen.neighbours().get(address))
                .or(() -> seen.hop().flatMap(Facts.Hop::mac));
        Facts.Agent way = agent.towards(mac, host);
        return new Facts(
                question,
                new Source(
                        source.name(),
                        source.pod(),
                        source.pod().isPresent()
                                ? HostReader.hop(source.pod().get(), question.destination())
                                : seen.hop()),
                target,
                pods,
                seen,
                rules,
                NodeTraffic.of(rules, question.isIpv6(), way.peer(), agent.meshPort()),
                way,
                agent.policies(question, source.pod().isPresent(), target));
    }

    /** The same where an answer came in by a device of this host and did not reach the source, a pod. */
    Facts answeredBy(Facts facts, String device) throws IOException {
        return facts.with(host.answeredBy(
                facts.host(), facts.question(), facts.target().address().getAddress(), device));
    }

    /**
     * What the kernel has counted up to now, where the packet passes this node.
     *
     * @param again whether the rules are read anew, too
     */
    StepCounters counters(Facts facts, boolean again) throws IOException {
        Map<Site, ContainerDevice> ends = new EnumMap<>(Site.class);
        facts.source().pod().ifPresent(pod -> ends.put(Site.SOURCE, pod));
        facts.target().pod().ifPresent(pod -> ends.put(Site.DESTINATION, pod));
        boolean ipv6 = facts.question().isIpv6();
        PacketFilter rules = again ? PacketFilter.readWithServices(ipv6) : facts.rules();
        return StepCounters.read(
                host,
                Site.NODE,
                ends,
                rules,
                again ? NodeTraffic.of(rules, ipv6, facts.agent().peer(), agent.meshPort()) : facts.traffic());
    }

    private Target target(
            Question question, End source, End destination, PacketFilter rules, Optional<InetSocketAddress> chosen)
            throws IOException {
        InetSocketAddress dialled = new InetSocketAddress(question.destination(), question.port());
        boolean mayBeService = destination.pod().isEmpty() && question.protocol() != ProbePacket.ICMP;
        Optional<Service> service = mayBeService
                ? Service.find(question, rules.iptables(), source.pod().isPresent() ? host.bridge() : "", own)
                : Optional.empty();
        List<InetSocketAddress> servers = service.map(Service::servers).orElse(List.of());
        InetSocketAddress address = chosen.orElse(servers.isEmpty() ? dialled : servers.get(0));
        Optional<ContainerDevice> pod = at(address.getAddress());
        return new Target(
                address,
                address.equals(dialled)
                        ? destination.name()
                        : pod.map(FactReader::name).orElse(InetAddresses.toAddrString(address.getAddress())),
                service.map(Service::by).orElse(address.equals(dialled) ? "" : "a service"),
                service.map(found -> found.rule(address)).orElse(""),
                servers,
                pod,
                pod.isPresent() ? HostReader.hop(pod.get(), question.source()) : Optional.empty());
    }

    @Override
    public void close() {
        host.close();
    }
}
