package io.fastdp.tests.lab.policy;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.policy.AttachedContainer;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.testing.SimulatedCluster;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The nodes and pods of a simulated cluster as network namespaces. All bridges form one Ethernet segment, as with an
 * overlay. One more namespace is the external network, which reaches each pod through the pod's node.
 */
public final class PolicyNetwork implements ProbeRunner.Ends, Closeable {
    private static final String BRIDGE = "weave";
    /** For pods; each node has the address of its number in it. */
    private static final int IPV4_LENGTH = 12;

    private static final int IPV6_LENGTH = 32;

    private static final IpPrefix ALL_IPV4 = prefix("0.0.0.0/0");
    private static final IpPrefix ALL_IPV6 = prefix("::/0");

    /** A node or the world outside. */
    private record Host(int number, NetworkNamespace namespace, RouteNetlink route) {}

    private record PluggedPod(String node, List<String> addresses, NetworkNamespace namespace, int link) {}

    private final SimulatedCluster cluster;
    private final Map<String, Host> nodes = new LinkedHashMap<>();
    private final Host outside;
    private final Map<String, PluggedPod> pods = new HashMap<>();
    private int links;

    public PolicyNetwork(SimulatedCluster cluster) throws IOException {
        this.cluster = cluster;
        outside = host(0);
        for (List<String> addresses : cluster.outside().values()) {
            add(outside, "lo", addresses, true);
        }
        for (Map.Entry<String, List<String>> node : cluster.nodes().entrySet()) {
            Host host = host(nodes.size() + 1);
            nodes.put(node.getKey(), host);
            // Without an address of its own, a bridge changes its MAC with its ports, and pods lose their gateway.
            MacAddress mac = MacAddress.parse("02:01:00:00:00:%02x".formatted(host.number()));
            host.route().links().create(LinkSpec.bridge(BRIDGE).withMac(mac).started());
            add(host, BRIDGE, List.of(gateway(host, true), gateway(host, false)), false);
            add(host, BRIDGE, node.getValue(), true);
            connectOutside(host, node.getValue());
        }
        joinNodes(List.copyOf(nodes.values()));
    }

    private static Host host(int number) throws IOException {
        NetworkNamespace namespace = namespace();
        namespace.call(() -> Sysctl.write("ipv4/ip_forward", 1) && Sysctl.write("ipv6/conf/all/forwarding", 1));
        Host host = new Host(number, namespace, RouteNetlink.open(namespace.kernel()));
        host.route().links().setUp(link(host, "lo"));
        return host;
    }

    /** Where addresses are used at once, and packets may go another way than they come. */
    private static NetworkNamespace namespace() throws IOException {
        NetworkNamespace namespace = NetworkNamespace.create();
        namespace.call(() -> {
            for (String group : List.of("all", "default")) {
                Sysctl.write("ipv4/conf/" + group + "/rp_filter", 0);
                Sysctl.write("ipv4/conf/" + group + "/send_redirects", 0);
                Sysctl.write("ipv4/conf/" + group + "/accept_redirects", 0);
                Sysctl.write("ipv6/conf/" + group + "/accept_redirects", 0);
                Sysctl.write("ipv6/conf/" + group + "/accept_dad", 0);
            }
            return Sysctl.write("ipv4/ip_unprivileged_port_start", 0);
        });
        return namespace;
    }

    private static InetAddress address(String text) {
        return AddressParser.address(text).orElseThrow();
    }

    private static IpPrefix prefix(String text) {
        return AddressParser.prefix(text).orElseThrow();
    }

    private static LinkIndex link(Host host, String name) throws IOException {
        return host.route().links().get(name).orElseThrow().index();
    }

    private static String gateway(Host node, boolean ipv4) {
        return ipv4 ? "10.32.0." + node.number() : "fd00:32::" + node.number();
    }

    private static void add(Host host, String link, List<String> addresses, boolean alone) throws IOException {
        for (String text : addresses) {
            InetAddress address = address(text);
            int length = address instanceof Inet4Address ? IPV4_LENGTH : IPV6_LENGTH;
            IpPrefix prefix = alone ? IpPrefix.host(address) : new IpPrefix(address, length);
            host.route().addresses().add(new InterfaceAddress(link(host, link), prefix));
        }
    }

    private void connectOutside(Host node, List<String> addresses) throws IOException {
        String there = "node" + node.number();
        node.route()
                .links()
                .create(LinkSpec.veth("outside", LinkSpec.peer(there).inNamespace(outside.namespace())));
        for (String net : List.of("10.99." + node.number() + ".%d/24", "fd99:" + node.number() + "::%d/64")) {
            IpPrefix here = prefix(String.format(net, 1));
            IpPrefix far = prefix(String.format(net, 2));
            node.route().addresses().add(new InterfaceAddress(link(node, "outside"), here));
            outside.route().addresses().add(new InterfaceAddress(link(outside, there), far));
            node.route().links().setUp(link(node, "outside"));
            outside.route().links().setUp(link(outside, there));
            boolean ipv4 = here.address() instanceof Inet4Address;
            node.route().routes().add(Route.via(ipv4 ? ALL_IPV4 : ALL_IPV6, far.address()));
            routeOutside(node, addresses, ipv4, true);
        }
    }

    private void routeOutside(Host node, List<String> addresses, boolean ipv4, boolean add) throws IOException {
        String next = ipv4 ? "10.99." + node.number() + ".1" : "fd99:" + node.number() + "::1";
        for (String text : addresses) {
            InetAddress address = address(text);
            if (address instanceof Inet4Address == ipv4) {
                Route route = Route.via(IpPrefix.host(address), address(next));
                if (add) {
                    outside.route().routes().replace(route);
                } else {
                    outside.route().routes().delete(route);
                }
            }
        }
    }

    /** One Ethernet of all bridges, in a row. */
    private void joinNodes(List<Host> all) throws IOException {
        for (int i = 1; i < all.size(); i++) {
            Host one = all.get(i - 1);
            Host other = all.get(i);
            String name = "overlay" + i;
            one.route().links().create(LinkSpec.veth(name, LinkSpec.peer(name).inNamespace(other.namespace())));
            for (Host end : List.of(one, other)) {
                end.route().links().setMaster(link(end, name), link(end, BRIDGE));
                end.route().links().setUp(link(end, name));
            }
        }
        for (Map.Entry<String, Host> from : nodes.entrySet()) {
            for (Map.Entry<String, Host> to : nodes.entrySet()) {
                for (String address : from.equals(to) ? List.<String>of() : cluster.addresses("node:" + to.getKey())) {
                    String next = gateway(to.getValue(), address.indexOf(':') < 0);
                    from.getValue().route().routes().add(Route.via(IpPrefix.host(address(address)), address(next)));
                }
            }
        }
    }

    /** Plugs pods in and out, so that those that run have their addresses. */
    public void sync() throws IOException {
        for (String name : List.copyOf(pods.keySet())) {
            PluggedPod pod = pods.get(name);
            if (!running().contains(name) || !cluster.addresses(name).equals(pod.addresses())) {
                detach(name, pod);
            }
        }
        for (String name : running()) {
            if (!pods.containsKey(name)) {
                attach(name);
            }
        }
    }

    private List<String> running() {
        return cluster.pods().stream()
                .filter(pod -> cluster.isPod(pod)
                        && cluster.isRunning(pod)
                        && !cluster.addresses(pod).isEmpty())
                .sorted()
                .toList();
    }

    private void attach(String name) throws IOException {
        Host node = nodes.get(cluster.node(name));
        List<String> addresses = cluster.addresses(name);
        NetworkNamespace namespace = namespace();
        String port = "vethwepl" + links++;
        node.route()
                .links()
                .create(LinkSpec.veth(
                                port,
                                LinkSpec.peer("eth0").withMac(mac(addresses)).inNamespace(namespace))
                        .withMaster(link(node, BRIDGE)));
        node.route().links().setUp(link(node, port));
        try (RouteNetlink route = RouteNetlink.open(namespace.kernel())) {
            Host pod = new Host(0, namespace, route);
            route.links().setUp(link(pod, "lo"));
            add(pod, "eth0", addresses, false);
            route.links().setUp(link(pod, "eth0"));
            for (String address : addresses) {
                boolean ipv4 = address.indexOf(':') < 0;
                route.routes().add(Route.via(ipv4 ? ALL_IPV4 : ALL_IPV6, address(gateway(node, ipv4))));
                routeOutside(node, List.of(address), ipv4, true);
            }
        }
        int link = link(node, port).value();
        pods.put(name, new PluggedPod(cluster.node(name), addresses, namespace, link));
    }

    /** Of a pod with these addresses. */
    public static MacAddress mac(List<String> addresses) {
        byte[] octets = address(addresses.get(0)).getAddress();
        int last = octets.length;
        return MacAddress.parse(String.format(
                "02:00:%02x:%02x:%02x:%02x", octets[last - 4], octets[last - 3], octets[last - 2], octets[last - 1]));
    }

    private void detach(String name, PluggedPod pod) throws IOException {
        Host node = nodes.get(pod.node());
        node.route().links().delete(new LinkIndex(pod.link()));
        for (String address : pod.addresses()) {
            routeOutside(node, List.of(address), address.indexOf(':') < 0, false);
        }
        pod.namespace().close();
        pods.remove(name);
    }

    /** Gives a pod an address that only the pod knows of. */
    public void addAddress(String pod, String address) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(namespace(pod).kernel())) {
            add(new Host(0, namespace(pod), route), "eth0", List.of(address), true);
        }
    }

    /** The address that IPv6 gives the device of a pod by itself. */
    public InetAddress linkLocal(String pod) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(namespace(pod).kernel())) {
            LinkIndex link = link(new Host(0, namespace(pod), route), "eth0");
            for (InterfaceAddress each : route.addresses().of(link)) {
                if (each.prefix().address().isLinkLocalAddress()) {
                    byte[] octets = each.prefix().address().getAddress();
                    return Inet6Address.getByAddress(null, octets, link.value());
                }
            }
        }
        throw new AssertionError(pod + " has no link-local address");
    }

    /** What an agent on the node would tell of the containers there. */
    public List<AttachedContainer> attachments(String node) {
        List<AttachedContainer> attachments = new ArrayList<>();
        pods.forEach((name, pod) -> {
            if (pod.node().equals(node)) {
                int slash = name.indexOf('/');
                NamespacedName podName = new NamespacedName(name.substring(0, slash), name.substring(slash + 1));
                List<InetAddress> addresses =
                        pod.addresses().stream().map(PolicyNetwork::address).toList();
                attachments.add(new AttachedContainer(pod.link(), Optional.of(podName), "", addresses));
            }
        });
        return attachments;
    }

    /** The namespace in which an end of a connection is. */
    public NetworkNamespace namespace(String end) {
        if (end.startsWith("ext:")) {
            return outside.namespace();
        }
        return cluster.isPod(end)
                ? pods.get(end).namespace()
                : nodes.get(cluster.node(end)).namespace();
    }

    @Override
    public <T> T inside(String end, Callable<T> work) throws IOException {
        return namespace(end).call(work);
    }

    @Override
    public void close() {
        pods.values().forEach(pod -> pod.namespace().close());
        List<Host> hosts = new ArrayList<>(nodes.values());
        hosts.add(outside);
        for (Host host : hosts) {
            host.route().close();
            host.namespace().close();
        }
    }
}
