package io.fastdp.cni;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a CNI ADD: the pod's interfaces, addresses, routes and DNS settings. It is read and written in the JSON
 * format of any supported CNI version. Immutable.
 *
 * @param interfaces new interfaces; empty if only an address was assigned
 * @param ips the pod's addresses
 * @param routes the routes from the configuration or from a delegated IPAM plugin; never implicit default routes
 * @param dns the DNS settings, passed through unchanged
 */
record CniResult(
        ImmutableList<Interface> interfaces,
        ImmutableList<Ip> ips,
        ImmutableList<PodRoute> routes,
        Map<String, Object> dns) {
    /**
     * An interface in a result.
     *
     * @param mac empty on the host, where it is not needed
     * @param sandbox path of the pod's namespace; empty on the host
     */
    record Interface(
            String name,
            @JsonInclude(NON_EMPTY) String mac,
            @JsonInclude(NON_EMPTY) String sandbox) implements JsonRecord {}

    /**
     * An IP address of the pod.
     *
     * @param address with its prefix length
     * @param gateway the next hop for routes of the same address family that specify none
     */
    record Ip(IpPrefix address, Optional<InetAddress> gateway) {

        static InetAddress address(String text) {
            return text.contains(":") ? InetAddresses.forString(text) : Cidr.parseAddress(text);
        }

        /** Parses an address with its prefix length. */
        static IpPrefix prefix(String text) {
            return text.contains(":") ? IpPrefix.parse(text) : Cidr.parse(text).prefix();
        }

        static String text(IpPrefix prefix) {
            return text(prefix.address()) + "/" + prefix.length();
        }

        static String text(InetAddress address) {
            return InetAddresses.toAddrString(address);
        }

        boolean isIpv6() {
            return address.address() instanceof Inet6Address;
        }
    }

    static ImmutableList<PodRoute> routes(JsonField routes) {
        ImmutableList.Builder<PodRoute> read = ImmutableList.builder();
        for (JsonField route : NetworkConfig.elements(routes)) {
            String destination = NetworkConfig.text(route, "dst")
                    .orElseThrow(() -> new IllegalArgumentException("a route has no dst"));
            read.add(new PodRoute(
                    Ip.prefix(destination),
                    NetworkConfig.text(route, "gw").map(Ip::address),
                    RouteAttribute.read(route)));
        }
        return read.build();
    }

    /** Reads a result of any version. */
    static CniResult read(JsonField result) {
        ImmutableList.Builder<Ip> ips = ImmutableList.builder();
        ImmutableList.Builder<PodRoute> routes = ImmutableList.builder();
        for (JsonField ip : NetworkConfig.elements(result.get("ips"))) {
            ips.add(ip(ip, "address"));
        }
        routes.addAll(routes(result.get("routes")));
        for (String old : List.of("ip4", "ip6")) {
            if (result.get(old).isObject()) {
                ips.add(ip(result.get(old), "ip"));
                routes.addAll(routes(result.get(old).get("routes")));
            }
        }
        ImmutableList.Builder<Interface> interfaces = ImmutableList.builder();
        for (JsonField each : NetworkConfig.elements(result.get("interfaces"))) {
            interfaces.add(new Interface(
                    NetworkConfig.text(each, "name").orElse(""),
                    NetworkConfig.text(each, "mac").orElse(""),
                    NetworkConfig.text(each, "sandbox").orElse("")));
        }
        return new CniResult(interfaces.build(), ips.build(), routes.build(), NetworkConfig.dns(result));
    }

    private static Ip ip(JsonField ip, String name) {
        String address = NetworkConfig.text(ip, name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "a result has an IP entry without an address: " + JsonWriter.compact(ip.value())));
        return new Ip(Ip.prefix(address), NetworkConfig.text(ip, "gateway").map(Ip::address));
    }

    List<Cidr> ipv4() {
        return Cidr.ipv4(Lists.transform(ips, Ip::address));
    }

    List<IpPrefix> ipv6() {
        return ips.stream().filter(Ip::isIpv6).map(Ip::address).toList();
    }

    /** Returns the route's own gateway, or else that of an address of the same family. */
    Optional<InetAddress> gateway(PodRoute route) {
        return route.gateway()
                .or(() -> ips.stream()
                        .filter(ip -> ip.isIpv6() == route.isIpv6())
                        .flatMap(ip -> ip.gateway().stream())
                        .findFirst());
    }

    /** The format since version 0.3.0. */
    private record Current(
            CniVersion cniVersion,
            @JsonInclude(NON_EMPTY) List<Object> interfaces,
            List<Object> ips,
            @JsonInclude(NON_EMPTY) List<Object> routes,
            Map<String, Object> dns)
            implements JsonRecord {}

    private record Address(
            Optional<String> version,
            @JsonProperty("interface") Optional<Integer> index,
            String address,
            Optional<InetAddress> gateway)
            implements JsonRecord {}

    /** Early versions allow one address of each family. */
    private record Early(CniVersion cniVersion, Optional<Family> ip4, Optional<Family> ip6, Map<String, Object> dns)
            implements JsonRecord {}

    private record Family(
            String ip,
            Optional<InetAddress> gateway,
            @JsonInclude(NON_EMPTY) List<Map<String, Object>> routes) implements JsonRecord {}

    private static Map<String, Object> route(PodRoute route, CniVersion version) {
        Map<String, Object> json = new LinkedHashMap<>(Map.of("dst", Ip.text(route.destination())));
        route.gateway().ifPresent(gateway -> json.put("gw", Ip.text(gateway)));
        if (!version.isBefore(CniVersion.V1_1_0)) {
            RouteAttribute.write(route.options(), json);
        }
        return json;
    }

    JsonRecord toJson(CniVersion version) {
        return toJson(version, PreviousResult.NONE);
    }

    /** Appends this result to that of the earlier plugins. Early versions have no chains. */
    JsonRecord toJson(CniVersion version, PreviousResult earlier) {
        if (version.isBefore(CniVersion.V0_3_0)) {
            return new Early(version, family(false), family(true), dns);
        }
        return new Current(
                version,
                earlier.extend("interfaces", interfaces),
                earlier.extend("ips", Lists.transform(ips, ip -> address(ip, version, earlier.interfaceCount()))),
                earlier.extend("routes", Lists.transform(routes, route -> route(route, version))),
                dns.isEmpty() ? NetworkConfig.dns(earlier.json()) : dns);
    }

    private Optional<Family> family(boolean ipv6) {
        List<Map<String, Object>> own = routes.stream()
                .filter(route -> route.isIpv6() == ipv6)
                .map(route -> route(route, CniVersion.V0_2_0))
                .toList();
        return ips.stream()
                .filter(ip -> ip.isIpv6() == ipv6)
                .findFirst()
                .map(ip -> new Family(Ip.text(ip.address()), ip.gateway(), own));
    }

    private Address address(Ip ip, CniVersion version, int firstIndex) {
        int inPod = Iterables.indexOf(interfaces, link -> !link.sandbox().isEmpty());
        return new Address(
                version.isBefore(CniVersion.V1_0_0) ? Optional.of(ip.isIpv6() ? "6" : "4") : Optional.empty(),
                inPod >= 0 ? Optional.of(firstIndex + inPod) : Optional.empty(),
                Ip.text(ip.address()),
                ip.gateway());
    }
}
