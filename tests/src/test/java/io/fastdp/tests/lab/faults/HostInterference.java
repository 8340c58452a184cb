package io.fastdp.tests.lab.faults;

import io.fastdp.tests.lab.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Changes that other programs or operators make to an agent's host, each with a check that the agent has repaired it.
 */
public final class HostInterference {
    /** The host end of the only pod's interface. */
    public static final String POD_PORT = "$(ls /sys/class/net | grep vethwepl)";

    private static final String DEVICES = "ip -o link show type bridge; ip -o link show type veth";

    private final Map<String, String> commands = new LinkedHashMap<>();

    private HostInterference() {}

    /** The device by which the agent exchanges frames with the bridge. */
    private static final String CAPTURE = "$(ls /sys/class/net | grep -x 'vethwe-\\(pcap\\|tunnels\\)')";

    /** On any kernel; {@code mac} is that of another node's pod. */
    public static Map<String, String> withBridge(String mac) {
        HostInterference all = new HostInterference();
        all.add("bridge set down", "ip link set weave down");
        all.add("bridge given another MTU", "ip link set weave mtu 1200");
        all.add("setting of the bridge's neighbours changed", "sysctl -qw net.ipv4.neigh.weave.ucast_solicit=3");
        all.add("setting of the agent's own device changed", "sysctl -qw net.ipv4.conf." + CAPTURE + ".rp_filter=0");
        all.add("addresses removed from the bridge", "ip address flush dev weave");
        all.add("route to the pods removed", "ip route del 10.32.0.0/12 dev weave");
        all.add("neighbours removed", "ip neigh flush dev weave nud permanent");
        // A kernel with VLAN filtering lists the entry a second time, for the default VLAN.
        all.add(
                "forwarding entry of another node's pod removed",
                "bridge fdb del $(bridge fdb show br weave | grep -m1 -o '^" + mac + " dev [^ ]*') master");
        all.add("port to other nodes taken off the bridge", "ip link set vethwe-bridge nomaster");
        all.add("port to other nodes set down", "ip link set vethwe-bridge down");
        all.add("port to other nodes in hairpin mode", "bridge link set dev vethwe-bridge hairpin on");
        all.add("pod's port taken off the bridge", "ip link set " + POD_PORT + " nomaster");
        all.add("pod's port set down", "ip link set " + POD_PORT + " down");
        return all.commands;
    }

    private void add(String what, String command) {
        commands.put(what, command);
    }

    /** Returns a snapshot of devices, addresses, routes, sysctls, neighbours and FDB entries, without volatile fields. */
    public static String snapshot(Node node) {
        String listing = String.join(
                "; ",
                List.of(
                        DEVICES,
                        "ip -o -4 address show dev weave",
                        "ip route show dev weave",
                        "ip neigh show dev weave nud permanent",
                        "sysctl net.ipv4.neigh.weave.ucast_solicit net.ipv4.conf." + CAPTURE + ".rp_filter",
                        "bridge -d link show dev vethwe-bridge",
                        "bridge fdb show br weave | grep static"));
        return node.run("sh", "-c", listing)
                .output()
                .lines()
                .filter(line -> !line.startsWith("fe80:"))
                .map(line -> line.replaceAll("valid_lft.*| proto .*| state [A-Z]* | group .*|<[^>]*>", " ")
                        .strip())
                .sorted()
                .reduce("", (all, line) -> all + line + "\n");
    }
}
