package io.fastdp.tests.bench.comparison;

import com.google.errorprone.annotations.FormatMethod;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import java.util.Locale;

/**
 * Builds the kernel data paths of flannel without flannel. Each node has a subnet on a bridge, a route to the other
 * node's subnet, and iptables rules for forwarding and masquerading. Only a connection's first packet passes the rules
 * for masquerading, so flannel's further exceptions to them are left out.
 */
final class StaticNetworks {

    private static final int UNDERLAY_MTU = 1500;

    static final int VXLAN_MTU = UNDERLAY_MTU - 50;

    /** Accepts forwarded pod traffic, and masquerades it when it leaves the pod network. */
    private static final String FIREWALL = """
            *filter
            :PODS-FORWARD -
            -A FORWARD -j PODS-FORWARD
            -A PODS-FORWARD -s 10.244.0.0/16 -j ACCEPT
            -A PODS-FORWARD -d 10.244.0.0/16 -j ACCEPT
            COMMIT
            *nat
            :PODS-MASQUERADE -
            -A POSTROUTING -j PODS-MASQUERADE
            -A PODS-MASQUERADE -s 10.244.0.0/16 -d 10.244.0.0/16 -j RETURN
            -A PODS-MASQUERADE -s 10.244.0.0/16 ! -d 224.0.0.0/4 -j MASQUERADE
            COMMIT
            """;

    private StaticNetworks() {}

    /** Routes through one VXLAN device on each node, as flannel's vxlan backend does. */
    static Ends vxlan(Node one, Node two) {
        addTunnel(one, 1, two, 2);
        addTunnel(two, 2, one, 1);
        return new Ends(addPod(one, 1, VXLAN_MTU), addPod(two, 2, VXLAN_MTU));
    }

    /** Routes without encapsulation, as flannel's host-gw backend does. */
    static Ends routed(Node one, Node two) {
        ip(one, "route add 10.244.2.0/24 via %s", two.address());
        ip(two, "route add 10.244.1.0/24 via %s", one.address());
        return new Ends(addPod(one, 1, UNDERLAY_MTU), addPod(two, 2, UNDERLAY_MTU));
    }

    private static void addTunnel(Node node, int subnet, Node peer, int peerSubnet) {
        String gateway = "10.244." + peerSubnet + ".0";
        ip(
                node,
                "link add overlay address %s type vxlan id 1 dstport 8472 local %s dev eth0 nolearning",
                tunnelMac(subnet),
                node.address());
        ip(node, "address add 10.244.%d.0/32 dev overlay", subnet);
        ip(node, "link set overlay up");
        ip(node, "neighbour add %s lladdr %s dev overlay", gateway, tunnelMac(peerSubnet));
        node.run("bridge", "fdb", "add", tunnelMac(peerSubnet), "dev", "overlay", "dst", peer.address())
                .orFail();
        ip(node, "route add %s/24 via %s dev overlay onlink", gateway, gateway);
    }

    private static String tunnelMac(int subnet) {
        return "02:00:00:00:f4:%02x".formatted(subnet);
    }

    /** Adds the bridge and a pod of the subnet {@code 10.244.SUBNET.0/24}. */
    static TestPod addPod(Node node, int subnet, int mtu) {
        String name = "pod-" + node;
        String gateway = "10.244." + subnet + ".1";
        TestPod pod = TestPod.create(node.lab(), name, "10.244." + subnet + ".2/24");
        ip(node, "link add cni0 up type bridge");
        ip(node, "address add %s/24 dev cni0", gateway);
        ip(node, "link add veth0 mtu %d type veth peer name eth0 mtu %d netns %s", mtu, mtu, name);
        ip(node, "link set veth0 master cni0 up");
        ip(node, "link set veth0 type bridge_slave hairpin on");
        KubernetesNodes.addRules(node, FIREWALL);
        Lab.ip("-n %s address add %s dev eth0", name, pod.cidr());
        Lab.ip("-n %s link set eth0 up", name);
        Lab.ip("-n %s route add default via %s", name, gateway);
        return pod;
    }

    @FormatMethod
    private static void ip(Node node, String format, Object... arguments) {
        Lab.ip("-n %s %s", node.name(), String.format(Locale.ROOT, format, arguments));
    }
}
