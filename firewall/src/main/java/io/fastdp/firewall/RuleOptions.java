package io.fastdp.firewall;

import java.net.Inet4Address;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The launch options that the firewall rules depend on. Immutable.
 *
 * @param bridge the name of the container bridge
 * @param expectPolicy whether an external network policy controller, such as weave-npc, filters packets
 * @param masqueradeOwned whether packets to this node's containers are masqueraded, too; false with {@code
 *     --no-masq-local}
 * @param controlPort the TCP port of the control API, if a rule must keep other hosts away from it
 * @param meshPort the TCP and UDP port on which the agents connect to each other; the VXLAN overlay uses the next UDP
 *     port
 * @param docker Docker's default bridge, whose containers must not reach the ports for traffic between agents
 * @param routed whether the host routes the bridge's packets; false for a secondary network, which is only bridged
 * @param natTraversal whether the node has the WireGuard device, which uses the UDP port after that of VXLAN
 */
public record RuleOptions(
        String bridge,
        boolean expectPolicy,
        boolean masqueradeOwned,
        OptionalInt controlPort,
        int meshPort,
        Optional<DockerBridge> docker,
        boolean routed,
        boolean natTraversal) {
    public static final String WIREGUARD_DEVICE = "vethwe-wg";

    /**
     * Docker's default bridge.
     *
     * @param name the device name
     * @param address the bridge's address, if the bridge exists
     */
    public record DockerBridge(String name, Optional<Inet4Address> address) {}

    /** Returns a copy that does or does not expect a policy controller. */
    RuleOptions expecting(boolean policy) {
        return new RuleOptions(bridge, policy, masqueradeOwned, controlPort, meshPort, docker, routed, natTraversal);
    }

    RuleOptions withNatTraversal() {
        return new RuleOptions(bridge, expectPolicy, masqueradeOwned, controlPort, meshPort, docker, routed, true);
    }

    /** Returns options for recognising existing rules. The mesh port is unset, because only Docker's rules use it. */
    static RuleOptions ofBridge(String bridge) {
        return new RuleOptions(bridge, false, true, OptionalInt.empty(), 0, Optional.empty(), true, false);
    }
}
