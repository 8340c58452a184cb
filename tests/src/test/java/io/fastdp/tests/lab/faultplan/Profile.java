package io.fastdp.tests.lab.faultplan;

import com.google.common.collect.Sets;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import java.util.List;
import java.util.Set;

/**
 * What the random plans for one data path may use. A plan depends on its seed and profile, and never on the kernel.
 *
 * @param sizes the numbers of nodes to choose from
 * @param optional the flags that all agents may start with
 * @param toggled the flags that steps change on single nodes
 * @param devices the starts of the names of the agent's devices
 */
public record Profile(
        List<Integer> sizes,
        Set<Feature> always,
        List<Feature> optional,
        List<Feature> toggled,
        boolean mostlyEncrypted,
        List<String> devices) {
    public static final Profile VXLAN_DEVICES = new Profile(
            List.of(3, 3, 4),
            Set.of(Feature.NO_OPENVSWITCH),
            List.of(Feature.DIRECT_ROUTING, Feature.EBPF, Feature.MULTICAST_SNOOPING),
            List.of(
                    Feature.DIRECT_ROUTING,
                    Feature.EBPF,
                    Feature.MULTICAST_SNOOPING,
                    Feature.NO_SOURCE_GUARD,
                    Feature.NO_FASTDP),
            false,
            List.of("weave", "vethwe-bridge", "vethwe-x", "vethwe-direct"));

    /** It suits user-mode Linux, which lacks nftables, and whose one CPU is too slow for four agents. */
    public static final Profile OPENVSWITCH = new Profile(
            List.of(3),
            Set.of(),
            List.of(),
            List.of(Feature.NO_OPENVSWITCH, Feature.NO_FASTDP),
            true,
            List.of("weave", "vethwe-bridge", "vethwe-sleeve", "vxlan-"));

    /** The main configuration, in which the plans also try the features that work with a password. */
    public static final Profile MAIN = new Profile(
            List.of(3),
            Set.of(
                    Feature.PASSWORD,
                    Feature.RESTRICT_API,
                    Feature.ISOLATE_SUBNETS,
                    Feature.ESP_OFFLOAD,
                    Feature.EBPF,
                    Feature.FLOWS),
            List.of(Feature.MULTICAST_SNOOPING),
            List.of(Feature.MULTICAST_SNOOPING, Feature.NO_SOURCE_GUARD, Feature.NO_OPENVSWITCH, Feature.NO_FASTDP),
            true,
            OPENVSWITCH.devices());

    /** The same on hosts that lack openvswitch. */
    public static final Profile MAIN_WITH_VXLAN_DEVICES = new Profile(
            MAIN.sizes(),
            Sets.union(MAIN.always(), Set.of(Feature.NO_OPENVSWITCH)),
            MAIN.optional(),
            List.of(
                    Feature.EBPF,
                    Feature.FLOWS,
                    Feature.MULTICAST_SNOOPING,
                    Feature.NO_SOURCE_GUARD,
                    Feature.NO_FASTDP),
            true,
            List.of("weave", "vethwe-bridge", "vethwe-x"));

    /** Every sixth seed deviates from the profile's usual choice. */
    boolean hasPassword(int seed) {
        return always.contains(Feature.PASSWORD) || mostlyEncrypted != (seed % 6 == 0);
    }

    /** Whether the seed adds isolation. The kernel of {@link #OPENVSWITCH} has no nftables for it. */
    boolean isolates(int seed) {
        return always.contains(Feature.NO_OPENVSWITCH) && seed % 3 == 0;
    }

    /** Whether one node reaches its peers through shared ports, as in a very large cluster. */
    boolean crowdsABridge(int seed) {
        return always.contains(Feature.NO_OPENVSWITCH) && seed % 4 == 1;
    }
}
