package io.fastdp.direct.kernel;

import com.google.common.collect.Sets;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.NftElement;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The elements of a map with one key for each container of the other nodes. Only the nodes whose containers have
 * changed are compared. Immutable.
 *
 * @param byNode the containers' addresses, by the MAC address of their node
 */
record AddressElements(
        IpVersion version, Map<MacAddress, ? extends Map<InetAddress, MacAddress>> byNode, Encoder encoder)
        implements SetContent {

    interface Encoder {
        NftElement encode(MacAddress node, InetAddress address, MacAddress container);
    }

    @Override
    public Stream<NftElement> elements() {
        return byNode.keySet().stream().flatMap(node -> of(node).elements());
    }

    private SetContent of(MacAddress node) {
        return () -> Rules.entries(addresses(node), version)
                .map(each -> encoder.encode(node, each.getKey(), each.getValue()));
    }

    private Map<InetAddress, MacAddress> addresses(MacAddress node) {
        Map<InetAddress, MacAddress> addresses = byNode.get(node);
        return addresses == null ? Map.of() : addresses;
    }

    @Override
    public Difference since(SetContent before) {
        if (!(before instanceof AddressElements old)) {
            return SetContent.super.since(before);
        }
        List<NftElement> added = new ArrayList<>();
        List<NftElement> deleted = new ArrayList<>();
        for (MacAddress node : Sets.union(byNode.keySet(), old.byNode.keySet())) {
            if (!addresses(node).equals(old.addresses(node))) {
                Difference difference = of(node).since(old.of(node));
                added.addAll(difference.added());
                deleted.addAll(difference.deleted());
            }
        }
        return new Difference(added, deleted);
    }

    @Override
    public boolean isSampled() {
        return true;
    }
}
