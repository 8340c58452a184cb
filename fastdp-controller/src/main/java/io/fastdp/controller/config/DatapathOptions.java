package io.fastdp.controller.config;

import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.FirewallMode;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The launch options for the bridge, the data path, the MTU and the host's firewall rules. Immutable.
 *
 * @param bridge name of the bridge, {@code --weave-bridge}
 * @param datapath name of the Open vSwitch datapath, {@code --datapath}; absent = not given
 * @param fast whether frames between nodes are forwarded in the kernel rather than in user space, off by {@code
 *     --no-fastdp}
 * @param openvswitch whether it forwards with an openvswitch datapath rather than with VXLAN devices, off by {@code
 *     --no-openvswitch}
 * @param bridged whether containers are attached to a Linux bridge in front of the datapath, off by {@code
 *     --no-bridged-fastdp}
 * @param mtu MTU of the container network, {@code --mtu}; absent = automatic
 * @param dockerBridge Docker's bridge, {@code --docker-bridge}; absent = none
 * @param hooks the firewall hooks for a network policy controller
 * @param masqueradeLocal whether traffic to local containers is masqueraded, off by {@code --no-masq-local}
 * @param rules where the host's packet filter rules are kept, {@code --host-rules}
 * @param role whether this is the containers' main network or an additional one, {@code --secondary}
 */
public record DatapathOptions(
        String bridge,
        Optional<String> datapath,
        boolean fast,
        boolean openvswitch,
        boolean bridged,
        OptionalInt mtu,
        Optional<String> dockerBridge,
        ExternalPolicyMode hooks,
        boolean masqueradeLocal,
        FirewallMode rules,
        NetworkRole role) {

    /** The datapath's name, or the default if none was given. */
    public String datapathName() {
        return datapath.orElse("datapath");
    }

    DatapathOptions with(ExternalPolicyMode others) {
        return new DatapathOptions(
                bridge, datapath, fast, openvswitch, bridged, mtu, dockerBridge, others, masqueradeLocal, rules, role);
    }
}
