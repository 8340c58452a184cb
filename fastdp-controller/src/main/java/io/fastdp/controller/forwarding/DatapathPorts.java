package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.odp.VportNumber;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.Set;

/**
 * The vports of this node's openvswitch datapath, grouped by where they lead: to containers, to VXLAN tunnels, or to
 * the agent. Flows refer to these vport numbers in their matches and actions. Immutable.
 *
 * <p>A node without a datapath uses {@link #NONE}, whose numbers are only placeholders.
 *
 * @param access the vports that lead to containers
 * @param sleeve the vport {@code vethwe-sleeve}, through which the datapath exchanges frames with sleeve, the agent's
 *     user-space fallback overlay
 * @param vxlan VXLAN vports by UDP port
 * @param ownUdpPort the UDP port on which this node receives VXLAN; unlike the other VXLAN vports, its vport is never
 *     closed
 * @param upcallPortId the netlink port id of the agent's socket for heartbeats
 */
public record DatapathPorts(
        ContainerPorts access,
        VportNumber sleeve,
        ImmutableMap<Integer, VportNumber> vxlan,
        int ownUdpPort,
        int upcallPortId) {
    /** For a node without a datapath. */
    public static final DatapathPorts NONE = new DatapathPorts(
            new ContainerPorts.Bridged(VportNumber.LOCAL), VportNumber.LOCAL, ImmutableMap.of(), 0, 0);

    /**
     * For a node with VXLAN devices instead of a datapath. Actions for single frames name a UDP port as their vport.
     */
    public static DatapathPorts ofTunnels(int ownUdpPort) {
        return new DatapathPorts(
                NONE.access, NONE.sleeve, ImmutableMap.of(ownUdpPort, new VportNumber(ownUdpPort)), ownUdpPort, 0);
    }

    public boolean hasDatapath() {
        return !sleeve.equals(NONE.sleeve);
    }

    /** Whether each container has a vport of its own. */
    boolean isDirect() {
        return access instanceof ContainerPorts.Direct;
    }

    public Optional<VportNumber> vxlanFor(VxlanPath link) {
        return Optional.ofNullable(vxlan.get(link.udpPort()));
    }

    boolean isVxlan(VportNumber number) {
        return vxlan.containsValue(number);
    }

    /** Whether a frame is from a local container. Frames from a tunnel are not, even if their vport is unknown. */
    boolean isOfContainers(MissedFrame frame) {
        VportNumber number = frame.inPort();
        return frame.tunnel().isEmpty()
                && access.leadsToContainers(number)
                && !number.equals(sleeve)
                && !isVxlan(number);
    }

    /** A copy with different vports for the containers. */
    DatapathPorts withAccess(ContainerPorts next) {
        return new DatapathPorts(next, sleeve, vxlan, ownUdpPort, upcallPortId);
    }

    /** A copy with another vport to the sleeve thread. */
    DatapathPorts withSleeve(VportNumber number) {
        return new DatapathPorts(access, number, vxlan, ownUdpPort, upcallPortId);
    }

    /** A copy with one more VXLAN vport. */
    public DatapathPorts withVxlan(int udpPort, VportNumber number) {
        var all = new LinkedHashMap<>(vxlan);
        all.put(udpPort, number);
        return new DatapathPorts(access, sleeve, ImmutableMap.copyOf(all), ownUdpPort, upcallPortId);
    }

    /** A copy without the VXLAN vports of some UDP ports. */
    DatapathPorts withoutVxlan(Set<Integer> udpPorts) {
        ImmutableMap<Integer, VportNumber> rest =
                ImmutableMap.copyOf(Maps.filterKeys(vxlan, port -> !udpPorts.contains(port)));
        return new DatapathPorts(access, sleeve, rest, ownUdpPort, upcallPortId);
    }
}
