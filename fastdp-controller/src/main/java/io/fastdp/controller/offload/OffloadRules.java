package io.fastdp.controller.offload;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.graph.Traverser;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the table {@code netdev fastdp-offload}. Pure.
 *
 * <p>GRO decrypts an ESP packet whatever its destination MAC address is. A guest that shares the host's card, through a bridge
 * or a macvlan, could otherwise claim the host's IP address by ARP, and would receive the packets of all the host's IPsec connections in
 * cleartext. A container could do the same in the agent's tunnels.
 *
 * <pre>
 * chain DEVICE-INDEX  to the device's own MAC address, or not decrypted → accept
 *                     to the MAC address of a host interface above the device → accept; count and drop
 * </pre>
 */
final class OffloadRules {
    private static final String REFUSED = "refused";
    private static final String OPENVSWITCH = "openvswitch";
    private static final int PACKET_HOST = 0;

    private final Map<LinkIndex, Link> links;

    /** Connects each link with its master, and with its parent or other end. */
    private final SetMultimap<LinkIndex, LinkIndex> adjacent = HashMultimap.create();

    /** The index is part of the name, because only some kernels apply a chain to a later device of the same name. */
    private record DeviceChain(String device, LinkIndex index, List<NftRule> rules) implements TableContent.OnDevice {
        @Override
        public String chainName() {
            return device + "-" + index.value();
        }

        @Override
        public HookPriority hook() {
            return HookPriority.OFFLOAD;
        }
    }

    OffloadRules(List<Link> all) {
        links = Maps.uniqueIndex(all, Link::index);
        for (Link link : all) {
            Optional<LinkIndex> parent =
                    link.details().peerNamespaceId().isEmpty() ? link.details().peer() : Optional.empty();
            Stream.concat(link.master().stream(), parent.stream()).forEach(other -> {
                adjacent.put(link.index(), other);
                adjacent.put(other, link.index());
            });
        }
    }

    /** Returns the table with a chain for each of these devices. */
    TableContent guarding(List<Link> devices) {
        TableContent content = new TableContent().counter(REFUSED);
        devices.forEach(device -> content.chain(new DeviceChain(device.name(), device.index(), rulesOf(device))));
        return content;
    }

    private List<NftRule> rulesOf(Link device) {
        List<NftRule> rules = new ArrayList<>();
        // openvswitch does not deliver frames for a port's own address to the host.
        if (device.master()
                .map(links::get)
                .filter(master -> master.isOfKind(OPENVSWITCH))
                .isEmpty()) {
            rules.add(NftRule.builder()
                    .is(PacketField.PACKET_TYPE, FieldValue.u8(PACKET_HOST))
                    .accept());
        }
        rules.add(NftRule.builder().is(PacketField.DECRYPTED, FieldValue.u8(0)).accept());
        hostAddresses(device)
                .forEach(mac -> rules.add(NftRule.builder()
                        .is(PacketField.DESTINATION_MAC, FieldValue.mac(mac))
                        .accept()));
        rules.add(NftRule.builder().count(REFUSED).drop());
        return rules;
    }

    /** The MAC addresses of the host's other interfaces to which a device can deliver. */
    private List<MacAddress> hostAddresses(Link device) {
        Set<LinkIndex> connected =
                ImmutableSet.copyOf(Traverser.forGraph(adjacent::get).breadthFirst(device.index()));
        // The internal ports of openvswitch do not name their datapath.
        boolean hasOpenvswitch = links.values().stream()
                .anyMatch(link -> link.isOfKind(OPENVSWITCH) && connected.contains(link.index()));
        return links.values().stream()
                .filter(link -> connected.contains(link.index()) || (hasOpenvswitch && link.isOfKind(OPENVSWITCH)))
                .filter(link -> !link.equals(device) && isHostInterface(link))
                .map(Link::mac)
                .distinct()
                .toList();
    }

    /** A macvtap belongs to a virtual machine, and a container's macvlan is down until it has left the host. The agent's links only carry frames for others. */
    private boolean isHostInterface(Link link) {
        boolean isPort = link.master()
                .map(links::get)
                .filter(master -> !master.isOfKind("vrf"))
                .isPresent();
        return link.isUp() && !isPort && !link.mac().isZero() && !link.isOfKind("macvtap") && !DeviceNames.isOurs(link);
    }
}
