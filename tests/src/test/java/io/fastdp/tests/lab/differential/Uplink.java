package io.fastdp.tests.lab.differential;

import io.fastdp.tests.lab.Node;

/** The kind of link that has a node's address. */
public enum Uplink {
    /** It passes a batch of segments on whole, as virtio does. */
    VIRTUAL_CARD,
    /** The wire carries single frames with real checksums, and the receiver merges them again (GRO). */
    PHYSICAL_CARD,
    BRIDGE,
    MACVLAN;

    /** Changes a node's {@code eth0} into this kind of uplink, and returns the uplink's name. */
    public String create(Node node) {
        return switch (this) {
            case VIRTUAL_CARD -> "eth0";
            case PHYSICAL_CARD -> {
                node.lab().enableGro(node);
                yield "eth0";
            }
            case BRIDGE -> stack(node, "type bridge; ip link set eth0 master up0");
            case MACVLAN -> {
                // Otherwise the card also answers ARP for the node's address, and packets may bypass the macvlan.
                node.run("sysctl", "-qw", "net.ipv4.conf.eth0.arp_ignore=1").orFail();
                yield stack(node, "link eth0 type macvlan mode bridge");
            }
        };
    }

    private static String stack(Node node, String definition) {
        String script = "ip link add up0 up %s; ip address flush eth0; ip address add %s/16 dev up0"
                .formatted(definition, node.address());
        node.run("sh", "-ec", script).orFail();
        return "up0";
    }
}
