package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerMatch;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.netlink.NetlinkException;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Resolves the source and destination arguments of {@code fastdp trace} to IP addresses and local pods. Each argument
 * is a name, an address or a network namespace. Confined to one thread.
 */
final class EndpointResolver {
    private final ContainerDirectory directory;
    private final List<ContainerDevice> pods;
    private final Set<InetAddress> own;
    private final String node;
    private final Optional<Ipv6Range> ipv6Range;
    private final Map<String, Optional<Candidates>> found = new HashMap<>();

    /**
     * An endpoint of the connection.
     *
     * @param pod the pod's interface, if it is on this node
     */
    record Endpoint(String name, InetAddress address, Optional<ContainerDevice> pod) {}

    /**
     * The addresses to which a name resolves.
     *
     * @param node the node's name, if it is known to be another node
     * @param addresses the addresses, with the preferred one first
     * @param interfaces the local interfaces that have the name
     */
    private record Candidates(String name, String node, List<InetAddress> addresses, List<LocalInterface> interfaces) {}

    /**
     * Creates a resolver.
     *
     * @param own the addresses of this host
     * @param node the name of this node
     * @param ipv6Range the range of the containers' derived IPv6 addresses, if they have any
     */
    EndpointResolver(
            ContainerDirectory directory,
            List<ContainerDevice> pods,
            Set<InetAddress> own,
            String node,
            Optional<Ipv6Range> ipv6Range) {
        this.node = node;
        this.directory = directory;
        this.pods = pods;
        this.own = own;
        this.ipv6Range = ipv6Range;
    }

    /**
     * Resolves the source, which must be on this node.
     *
     * @param destination is used to choose among several source addresses; blank if there is none
     */
    Endpoint source(String text, String destination) throws IOException {
        Candidates source = find(text).orElseThrow(() -> unknown(text, "of this node: 'fastdp ps --names' lists them"));
        List<InetAddress> here = source.addresses().stream()
                .filter(address -> at(address).isPresent()
                        || (own.contains(address)
                                && (source.node().isEmpty() || source.node().equals(node))))
                .toList();
        if (here.isEmpty()) {
            throw InetAddresses.isInetAddress(text)
                    ? unknown(text, "of this node: 'fastdp ps --names' lists them")
                    : new CannotTraceException(text + " runs on "
                            + (source.node().isEmpty() ? "another node" : source.node()) + ": run this there");
        }
        List<InetAddress> others = destination.isEmpty()
                ? List.of()
                : find(destination).map(Candidates::addresses).orElse(List.of());

        Optional<InetAddress> chosen = Optional.empty();
        for (InetAddress other : others) {
            for (InetAddress address : here) {
                Optional<TraceContext.Hop> hop = hop(end(source, address), other)
                        .filter(it -> it.source().equals(Optional.of(address)));
                if (hop.isPresent() && hop.get().address().equals(other)) {
                    return end(source, address);
                }
                chosen = chosen.or(() -> hop.map(any -> address));
            }
        }
        return end(
                source,
                chosen.or(() -> here.stream()
                                .filter(address -> others.stream().anyMatch(other -> isSameVersion(address, other)))
                                .findFirst())
                        .orElse(here.get(0)));
    }

    /** Resolves the destination, which may be on any node. An address in a subnet of the source is preferred. */
    Endpoint destination(String text, Endpoint source) throws IOException {
        Candidates destination = find(text).orElseThrow(() -> unknown(text, "that this node knows: give its address"));
        List<InetAddress> usable = destination.addresses().stream()
                .filter(address -> isSameVersion(address, source.address()))
                .toList();
        if (usable.isEmpty()) {
            throw new CannotTraceException(source.name() + " and " + destination.name()
                    + " have no IP family in common: give two IPv4 or two IPv6 addresses");
        }
        for (InetAddress address : usable) {
            if (hop(source, address)
                    .filter(it -> it.address().equals(address) && it.source().equals(Optional.of(source.address())))
                    .isPresent()) {
                return end(destination, address);
            }
        }
        return end(destination, usable.get(0));
    }

    /** Another container may have put the same address on its interface, so the named one comes first. */
    private Endpoint end(Candidates of, InetAddress address) {
        Optional<ContainerDevice> named = pods.stream()
                .filter(pod ->
                        pod.addresses().contains(address) && of.interfaces().contains(LocalInterface.of(pod)))
                .findFirst();
        return new Endpoint(of.name(), address, named.or(() -> at(address)));
    }

    /** Returns the next hop that a local pod would use for an address. */
    private Optional<TraceContext.Hop> hop(Endpoint from, InetAddress to) throws IOException {
        return from.pod().isPresent() && isSameVersion(from.address(), to)
                ? HostReader.hop(from.pod().get(), Optional.empty(), to)
                : Optional.empty();
    }

    private static boolean isSameVersion(InetAddress one, InetAddress other) {
        return one.getClass() == other.getClass();
    }

    private CannotTraceException unknown(String text, String where) {
        return new CannotTraceException("\"" + text + "\" is not a pod, container, address or network namespace "
                + where + directory.errorSuffix());
    }

    /** Returns the local pod that has this address. */
    Optional<ContainerDevice> at(InetAddress address) {
        return pods.stream().filter(pod -> pod.addresses().contains(address)).findFirst();
    }

    /** Returns the local pod that has this address in another network. Docker publishes ports through its gateway bridge. */
    Optional<ContainerDevice> withOtherInterfaceAt(InetAddress address) throws IOException {
        for (ContainerDevice pod : pods) {
            if (HostReader.hop(pod, Optional.empty(), address)
                    .flatMap(TraceContext.Hop::source)
                    .equals(Optional.of(address))) {
                return Optional.of(pod);
            }
        }
        return Optional.empty();
    }

    /** Returns the addresses of all interfaces in the same network namespace as this one. */
    List<InetAddress> addressesOf(ContainerDevice pod) {
        return interfacesOf(pod).flatMap(each -> each.addresses().stream()).toList();
    }

    /** Returns all interfaces in the same network namespace as this one. */
    Stream<ContainerDevice> interfacesOf(ContainerDevice pod) {
        return pods.stream().filter(each -> each.namespace().equals(pod.namespace()));
    }

    /** Returns the name of the address's owner, or else the address as text. */
    String name(InetAddress address) {
        return at(address)
                .map(pod -> directory.name(LocalInterface.of(pod)))
                .or(() -> own.contains(address) ? Optional.of("this host") : directory.name(address))
                .orElse(InetAddresses.toAddrString(address));
    }

    private Optional<Candidates> find(String text) throws IOException {
        Optional<Candidates> known = found.get(text);
        if (known == null) {
            known = lookUp(text);
            found.put(text, known);
        }
        return known;
    }

    private Optional<Candidates> lookUp(String text) throws IOException {
        if (InetAddresses.isInetAddress(text)) {
            InetAddress address = InetAddresses.forString(text);
            return Optional.of(new Candidates(name(address), "", List.of(address), List.of()));
        }
        List<LocalInterface> all = pods.stream().map(LocalInterface::of).toList();
        Optional<List<LocalInterface>> inside =
                all.stream().anyMatch(each -> each.isNamed(text)) ? Optional.empty() : inNamespace(text);
        if (inside.isPresent() && !inside.get().isEmpty()) {
            return Optional.of(
                    candidates(new ContainerMatch(directory.name(inside.get().get(0)), "", inside.get(), List.of())));
        }
        // A process id must not be mistaken for a prefix of a container id.
        boolean isProcess = inside.isPresent() && NamespaceRef.parse(text) instanceof NamespaceRef.OfProcess;
        Optional<ContainerMatch> match = isProcess ? Optional.empty() : directory.findOne(text, all);
        if (match.isEmpty() && inside.isPresent()) {
            throw new CannotTraceException("network namespace " + text
                    + " has no fastdp interface: 'fastdp attach' adds one" + directory.errorSuffix());
        }
        return match.isPresent() ? Optional.of(candidates(match.get())) : Optional.empty();
    }

    /**
     * Orders the addresses: IPv4 first, and within each family the local ones first, in the order of their interfaces.
     */
    private Candidates candidates(ContainerMatch match) throws CannotTraceException {
        Stream<InetAddress> here = match.localInterfaces().stream()
                .flatMap(each -> each.addresses().stream().sorted(Comparator.comparing(InetAddress::getHostAddress)));
        List<InetAddress> addresses = Stream.concat(
                        here, match.addresses().stream().flatMap(this::withDerivedIpv6))
                .distinct()
                .sorted(Comparator.comparing(Inet6Address.class::isInstance))
                .toList();
        if (addresses.isEmpty()) {
            throw new CannotTraceException(match.name() + " has no address");
        }
        return new Candidates(
                LogMessageFormatter.singleLine(match.name()),
                LogMessageFormatter.singleLine(match.node()),
                addresses,
                match.localInterfaces());
    }

    /**
     * Adds the derived IPv6 address. DNS names are registered only for the IPv4 address, even if containers are
     * IPv6-only.
     */
    private Stream<InetAddress> withDerivedIpv6(InetAddress address) {
        if (ipv6Range.isEmpty()
                || !(address instanceof Inet4Address ipv4)
                || at(address).isPresent()) {
            return Stream.of(address);
        }
        return ipv6Range.get().only()
                ? Stream.of(ipv6Range.get().derive(ipv4))
                : Stream.of(address, ipv6Range.get().derive(ipv4));
    }

    /** Returns the interfaces in a network namespace, or empty if the text does not name a namespace. */
    private Optional<List<LocalInterface>> inNamespace(String text) {
        try {
            return Optional.of(ContainerDevice.inNamespace(NamespaceRef.parse(text), pods).stream()
                    .map(LocalInterface::of)
                    .toList());
        } catch (NetlinkException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
