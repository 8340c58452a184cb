package io.fastdp.controller.attach;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a container interface to attach to the network or detach from it. Immutable.
 *
 * @param container the container's name, from which the name of the veth's host end is derived; for a namespace without
 *     a container, the namespace's path or process id
 * @param namespace the container's network namespace
 * @param addresses IPv4 addresses with prefix lengths; the interface's MAC address is derived from the first
 * @param interfaceName the interface's name inside the namespace, {@code ethwe} by default
 * @param identifier the key, such as a container id, under which the IP address allocator records the addresses, if any
 * @param network the container runtime's network, if the request comes from a runtime
 * @param options the interface's other settings
 * @param pod the container's pod, if the runtime names it
 * @param guest present if a virtual machine may migrate to or from the interface
 */
public record InterfaceRequest(
        String container,
        NamespaceRef namespace,
        List<Cidr> addresses,
        String interfaceName,
        Optional<String> identifier,
        Optional<String> network,
        InterfaceOptions options,
        Optional<PodRef> pod,
        Optional<GuestPort.Role> guest) {
    /** Name of the interface inside when none is given. */
    public static final String DEFAULT_INTERFACE = "ethwe";

    /** IFNAMSIZ of linux/if.h less the terminating NUL. */
    private static final int MAX_INTERFACE_NAME = 15;

    /** A request for an interface without a guest. */
    public InterfaceRequest(
            String container,
            NamespaceRef namespace,
            List<Cidr> addresses,
            String interfaceName,
            Optional<String> identifier,
            Optional<String> network,
            InterfaceOptions options,
            Optional<PodRef> pod) {
        this(container, namespace, addresses, interfaceName, identifier, network, options, pod, Optional.empty());
    }

    /** A request that does not come from a container runtime. */
    public InterfaceRequest(
            String container,
            NamespaceRef namespace,
            List<Cidr> addresses,
            String interfaceName,
            Optional<String> identifier,
            InterfaceOptions options) {
        this(container, namespace, addresses, interfaceName, identifier, Optional.empty(), options, Optional.empty());
    }

    /** Checks the interface's name. */
    public InterfaceRequest {
        Objects.requireNonNull(namespace, "namespace");
        addresses = List.copyOf(addresses);
        if (!isInterfaceName(interfaceName)) {
            throw new IllegalArgumentException(
                    "invalid interface name \"" + interfaceName + "\": 1 to 15 visible characters");
        }
    }

    /**
     * The same interface with these addresses.
     *
     * @param gateway used for IPv4 routes that have none
     */
    InterfaceRequest with(List<Cidr> others, Optional<Inet4Address> gateway) {
        return with(others, gateway, Optional.empty());
    }

    /** Also adds the derived IPv6 addresses if there is an IPv6 range. */
    InterfaceRequest with(List<Cidr> others, Optional<Inet4Address> gateway, Optional<Ipv6Range> range) {
        InterfaceOptions ofIpv4 = gateway.map(options::via).orElse(options);
        InterfaceOptions routed =
                range.map(it -> ofIpv4.with(it, others, gateway)).orElse(ofIpv4);
        return new InterfaceRequest(
                container, namespace, others, interfaceName, identifier, network, routed, pod, guest);
    }

    public InterfaceRequest forGuest(GuestPort.Role role) {
        return new InterfaceRequest(
                container, namespace, addresses, interfaceName, identifier, network, options, pod, Optional.of(role));
    }

    /** The MAC address of a new interface; empty if it has no IP address and none is requested, so the kernel chooses. */
    Optional<MacAddress> mac() {
        return options.mac().or(() -> addresses.stream().findFirst().map(first -> Attachment.macOf(first.address())));
    }

    /** The IPv4 and IPv6 addresses that the interface gets. */
    Set<InetAddress> ipAddresses() {
        Stream<IpPrefix> ipv4 = options.ipv4() ? addresses.stream().map(Cidr::prefix) : Stream.empty();
        return Stream.concat(ipv4, options.ipv6().stream())
                .map(IpPrefix::address)
                .collect(Collectors.toSet());
    }

    /** The next hops of the routes, each with the prefix length 0, because it routes for any source. */
    Set<IpPrefix> gateways() {
        return options.routes().stream()
                .flatMap(each -> each.gateway().stream())
                .map(each -> new IpPrefix(each, 0))
                .collect(Collectors.toSet());
    }

    /** Whether an address is one of the requested IPv4 addresses, or derived from one under any prefix. */
    boolean covers(InetAddress address) {
        return addresses.stream().anyMatch(each -> each.address().equals(Ipv6Range.ipv4Of(address)));
    }

    /** Whether the text is a valid interface name. */
    public static boolean isInterfaceName(String text) {
        boolean visible = text.chars().allMatch(c -> c > ' ' && c != '/' && c < 0x7f);
        return visible && !text.isEmpty() && text.length() <= MAX_INTERFACE_NAME;
    }
}
