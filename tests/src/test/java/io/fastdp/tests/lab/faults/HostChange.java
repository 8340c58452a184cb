package io.fastdp.tests.lab.faults;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.net.InetAddress;

/**
 * A change of a host's NAT rules, addresses or routes that affects its VXLAN packets. In the commands, {@code OWN} is
 * the address of the node, {@code SECOND} a further one, {@code OTHER} that of a host which is no node, and {@code IP} the family of nftables.
 */
public enum HostChange {
    /** The usual rule for a floating address. */
    SOURCE_NAT(nat("postrouting", "oifname eth0 snat to SECOND")),
    LEGACY_SOURCE_NAT(
            "iptables-legacy -t nat -A POSTROUTING -o eth0 -j SNAT --to SECOND",
            "iptables-legacy -t nat -F POSTROUTING"),
    RANDOM_PORTS(nat("postrouting", "oifname eth0 masquerade fully-random")),
    DESTINATION_NAT(nat("output", "udp dport 6784 dnat to OTHER")),
    PORT_NAT(nat("output", "udp dport 6784 dnat to :7784")),
    /** Forwards what arrives for the VXLAN port to another host and port. */
    PORT_FORWARDING(nat("prerouting", "iifname eth0 udp dport 6784 dnat to [OTHER]:7784")),
    /** The ICMP error quotes the decrypted packet. The rule spares heartbeats, whose MAC addresses are zero. */
    REJECT(chain("filter", "input", "udp dport 6784 @th,128,48 != 0 reject")),
    PREFERRED_SOURCE(
            "ip route replace SUBNET dev eth0 metric 0 src SECOND", "ip route replace SUBNET dev eth0 src OWN"),
    LOST_ADDRESS(
            "sysctl -qw net.ipv4.conf.eth0.promote_secondaries=1 && ip address delete OWN/PREFIX dev eth0",
            "ip address delete SECOND/PREFIX dev eth0; ip address add OWN/PREFIX dev eth0; ip address add SECOND/PREFIX dev eth0"),
    /** Guides for VPN gateways recommend this setting for the uplink. */
    DISABLE_XFRM(
            "sysctl -qw net.ipv4.conf.eth0.disable_xfrm=1 && ip route flush cache",
            "sysctl -qw net.ipv4.conf.eth0.disable_xfrm=0 && ip route flush cache"),
    /** As when an IKE daemon restarts. A running agent restores the policies at once. */
    FLUSH_POLICIES("ip xfrm policy flush", "true");

    private static final String DELETE_TABLE = "nft add table IP operator && nft delete table IP operator";

    private final String command;
    private final String undo;

    HostChange(String nftCommand) {
        this(nftCommand, DELETE_TABLE);
    }

    HostChange(String command, String undo) {
        this.command = command;
        this.undo = undo;
    }

    private static String nat(String hook, String rule) {
        return chain("nat", hook, rule);
    }

    private static String chain(String type, String hook, String rule) {
        int priority = hook.equals("postrouting") ? 100 : -100;
        return "nft 'table IP operator { chain c { type %s hook %s priority %d; %s; }; }'"
                .formatted(type, hook, priority, rule);
    }

    /** Whether frames stay encrypted with the IPsec policies alone, without the agent's nftables table. */
    public boolean isCoveredByPolicies() {
        return switch (this) {
            case SOURCE_NAT, LEGACY_SOURCE_NAT, RANDOM_PORTS, DESTINATION_NAT, PREFERRED_SOURCE, LOST_ADDRESS -> true;
            case PORT_NAT, PORT_FORWARDING, REJECT, DISABLE_XFRM, FLUSH_POLICIES -> false;
        };
    }

    /** Whether encrypted traffic stays in the kernel while the change lasts, if the kernel has nftables. */
    public boolean isHarmless() {
        return switch (this) {
            case SOURCE_NAT, RANDOM_PORTS, DESTINATION_NAT, PORT_NAT, PORT_FORWARDING, PREFERRED_SOURCE -> true;
            case LEGACY_SOURCE_NAT, REJECT, LOST_ADDRESS, DISABLE_XFRM, FLUSH_POLICIES -> false;
        };
    }

    public boolean needsNftables() {
        return undo.equals(DELETE_TABLE) || !isCoveredByPolicies();
    }

    /** Makes the change, which must be the node's only one. The node's second address outlasts it. */
    public void make(Node node) {
        // Without a neighbour entry, packets for the other host would never reach the switch.
        run(node, "ip neigh replace OTHER lladdr 02:00:00:00:00:99 dev eth0");
        run(node, "ip address replace SECOND/PREFIX dev eth0 FLAGS && " + command);
    }

    public void undo(Node node) {
        run(node, "ip neigh flush to OTHER nud all; " + undo);
    }

    /** Ends the connections that a NAT rule has given the second address. Conntrack keeps translating them after {@link #undo}. */
    public static void endTranslatedConnections(Node node) {
        InetAddress second = InetAddresses.forString(secondAddress(node));
        Conntrack.delete(
                node,
                each -> each.has(TrackedConnection.SOURCE_NAT)
                        && each.reply().destination().equals(second));
    }

    /** Whether a line of {@code nft list tables} names the table that holds a change's rule. */
    public static boolean isItsTable(String line) {
        return line.matches("table ip6? operator");
    }

    /** Returns the further address that {@link #make} gives a node. */
    public static String secondAddress(Node node) {
        return isIpv6(node) ? node.ipv6().replace("::", "::1:") : node.address().replace(".0.", ".1.");
    }

    private static boolean isIpv6(Node node) {
        return node.lab().underlay() == Lab.Underlay.IPV6;
    }

    private static void run(Node node, String template) {
        boolean ipv6 = isIpv6(node);
        String other = ipv6 ? "fd00:17::99" : "172.17.0.99";
        String line = template.replace("SECOND", secondAddress(node))
                .replace("OWN", ipv6 ? node.ipv6() : node.address())
                .replace("[OTHER]", ipv6 ? "[" + other + "]" : other)
                .replace("OTHER", other)
                .replace("SUBNET", ipv6 ? "fd00:17::/64" : "172.17.0.0/16")
                .replace("PREFIX", ipv6 ? "64" : "16")
                // A deprecated address is not chosen as the source of new connections.
                .replace("FLAGS", ipv6 ? "nodad preferred_lft 0" : "")
                .replace("IP", ipv6 ? "ip6" : "ip");
        node.run("sh", "-c", line).orFail();
    }
}
