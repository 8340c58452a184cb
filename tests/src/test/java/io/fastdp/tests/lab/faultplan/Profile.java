package io.fastdp.tests.lab.faultplan;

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

    /** Every sixth seed deviates from the profile's usual choice. */
    boolean hasPassword(int seed) {
        return mostlyEncrypted != (seed % 6 == 0);
    }

    /** User-mode Linux, which stands in for openvswitch, has no nftables for bridges. */
    boolean isolates(int seed) {
        return always.contains(Feature.NO_OPENVSWITCH) && seed % 3 == 0;
    }

    /** Whether one node reaches its peers through shared ports, as in a very large cluster. */
    boolean crowdsABridge(int seed) {
        return always.contains(Feature.NO_OPENVSWITCH) && seed % 4 == 1;
    }
}
