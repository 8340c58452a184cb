package io.fastdp.controller.datapath;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportType;
import java.util.Map;

/**
 * An openvswitch datapath and its vports, as they were set up. Immutable.
 *
 * @param name the name of the datapath and of its own interface
 * @param index the index of the datapath's own interface, by which the kernel identifies the datapath
 * @param access how containers reach the datapath: through a Linux bridge behind the vport {@code vethwe-datapath}, or
 *     each through a vport of its own
 * @param sleeveVport the vport number of {@code vethwe-sleeve}, which leads to the agent
 * @param vxlanVports numbers of all VXLAN vports, by UDP port
 */
public record DatapathState(
        String name,
        DatapathIndex index,
        ContainerPorts access,
        VportNumber sleeveVport,
        Map<Integer, VportNumber> vxlanVports) {
    public DatapathState {
        vxlanVports = Map.copyOf(vxlanVports);
    }

    /**
     * Whether a vport belongs to a container, this host or an operator's interface, rather than to the agent's own
     * devices.
     */
    public static boolean isOfContainers(Vport vport) {
        return (vport.type() == VportType.NETDEV || vport.type() == VportType.INTERNAL)
                && !DeviceNames.isVxlan(vport.name())
                && !vport.name().equals(DeviceNames.DATAPATH_PORT)
                && !vport.name().equals(DeviceNames.SLEEVE_PORT);
    }

    /** Such vports of a datapath, by the names of their devices. */
    public static ImmutableMap<String, VportNumber> containers(OdpClient odp, DatapathIndex datapath)
            throws NetlinkException {
        return odp.vports().list(datapath).stream()
                .filter(DatapathState::isOfContainers)
                .collect(ImmutableMap.toImmutableMap(Vport::name, Vport::number));
    }
}
