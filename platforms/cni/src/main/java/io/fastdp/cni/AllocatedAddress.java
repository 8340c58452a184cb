package io.fastdp.cni;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The address that one CNI call gets from the agent's allocator, and the IPv6 address that is derived from it. */
record AllocatedAddress(ContainerCall call) {
    /** Records that a runtime attaches the container, and returns what to ask the allocator for. */
    RequestedAddress prepare() throws CniException {
        RequestedAddress wanted = requestedAddress(call.attachments.addresses().orElseThrow(IpamClient::unavailable));
        call.identifiers.add(call.request.identifier());
        return wanted;
    }

    /** Returns the address that the runtime or the configuration requests, or else a request for any free one. */
    private RequestedAddress requestedAddress(AddressControl allocator) throws CniException {
        List<String> requested = call.requestedAddresses();
        if (requested.isEmpty()) {
            return new RequestedAddress.Free(call.config.ipam().subnet());
        }
        try {
            List<String> assigned = requested.stream().map(this::toIpv4).toList();
            if (assigned.stream()
                            .map(each -> each.replaceAll("/.*", ""))
                            .distinct()
                            .count()
                    > 1) {
                throw new IllegalArgumentException("a pod can have only one address"
                        + (call.attachments.ipv6().isPresent() ? ", from which its IPv6 address is derived" : ""));
            }
            String text = assigned.get(0);
            return new RequestedAddress.Fixed(
                    text.contains("/")
                            ? Cidr.parse(text)
                            : new Cidr(
                                    Cidr.parseAddress(text),
                                    allocator.status().defaultSubnet().prefixLength()),
                    false);
        } catch (IllegalArgumentException e) {
            throw new CniException(Code.INVALID_CONFIGURATION, "cannot assign " + requested + ": " + e.getMessage(), e);
        }
    }

    /** Maps a requested IPv6 address to the IPv4 address from which it is derived. IPv4 addresses are unchanged. */
    private String toIpv4(String requested) {
        if (!requested.contains(":") || call.attachments.ipv6().isEmpty()) {
            return requested;
        }
        InetAddress address = CniResult.Ip.address(requested.replaceAll("/.*", ""));
        if (!call.attachments.ipv6().get().isDerived(address)) {
            throw new IllegalArgumentException("an IPv6 address must be in "
                    + call.attachments.ipv6().get().prefix() + " and end with an IPv4 address");
        }
        return Ipv6Range.ipv4Of(address).getHostAddress();
    }

    /** The configured routes, or else the default routes, for the container's IP versions. */
    List<PodRoute> routes() {
        return call.config.ipam().routes().orElse(ImmutableList.of(PodRoute.DEFAULT, PodRoute.DEFAULT_IPV6)).stream()
                .filter(this::hasFamily)
                .map(route -> route.via(gateway(call.config.ipam().gateway(), route.isIpv6())))
                .toList();
    }

    private boolean hasFamily(PodRoute route) {
        return route.isIpv6()
                ? call.attachments.ipv6().isPresent()
                : call.attachments.ipv6().filter(Ipv6Range::only).isEmpty();
    }

    private Optional<InetAddress> gateway(Optional<Inet4Address> ipv4Gateway, boolean ipv6) {
        return ipv6
                ? call.attachments.ipv6().flatMap(range -> ipv4Gateway.map(range::derive))
                : ipv4Gateway.map(InetAddress.class::cast);
    }

    CniResult result(Cidr address, Optional<Inet4Address> gateway) {
        return new CniResult(
                ImmutableList.of(),
                call.attachments.ofContainer(address).stream()
                        .map(each -> new CniResult.Ip(each, gateway(gateway, each.isIpv6())))
                        .collect(ImmutableList.toImmutableList()),
                call.config.ipam().routes().orElse(ImmutableList.of()).stream()
                        .filter(this::hasFamily)
                        .collect(ImmutableList.toImmutableList()),
                call.config.dns());
    }

    /** Releases all addresses of these IPAM identifiers. Blocks. */
    void release(List<String> owners) throws CniException {
        IpamClient addresses = IpamClient.of(call.attachments);
        for (String each : owners) {
            addresses.release(each);
        }
    }

    /** Checks that one of these IPAM identifiers still has each address that the ADD has returned. Blocks. */
    void check(CniResult created, List<String> owners) throws CniException {
        IpamClient addresses = IpamClient.of(call.attachments);
        for (Cidr address : Ipv6Range.assigned(Lists.transform(created.ips(), CniResult.Ip::address))) {
            List<Cidr> held = new ArrayList<>();
            for (String each : owners) {
                held.addAll(addresses.lookup(each, Optional.of(address.network())));
            }
            if (!held.contains(address)
                    && !(call.request.pod().isPresent() && call.attachments.isFixed(address.address()))) {
                throw new CniException(Code.OTHER, address + " is not allocated to container " + call.identifier);
            }
        }
    }
}
