package io.fastdp.multicast.kernel;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.ActionBuilder;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.NftElement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The elements that the sets of {@link FilterTable} have for one {@link HopFilter}. Pure; never changed after it is made.
 *
 * @param paths the VXLAN paths to all neighbours, including those that sleeve replaces at the moment
 * @param wanted the groups of each filtered neighbour
 */
record FilterSets(Set<NeighbourPath> paths, Map<ShortId, ImmutableSet<MacAddress>> wanted) implements SetContent {
    static FilterSets of(HopFilter filter, ForwardingState state) {
        ActionBuilder forwarding = new ActionBuilder(state);
        Set<NeighbourPath> paths = new HashSet<>();
        Set<ShortId> seen = new HashSet<>();
        Map<ShortId, ImmutableSet<MacAddress>> wanted = new HashMap<>();
        for (PeerName neighbour : state.links().neighbours()) {
            NeighbourPath.to(neighbour, forwarding).ifPresent(path -> {
                paths.add(path);
                ImmutableSet<MacAddress> groups = filter.wanted().get(neighbour);
                if (!seen.add(path.shortId())) {
                    // Both neighbours are flooded until the mesh has resolved the collision of their ids.
                    wanted.remove(path.shortId());
                } else if (groups != null) {
                    wanted.put(path.shortId(), groups);
                }
            });
        }
        return new FilterSets(paths, wanted);
    }

    /** The elements of {@link FilterTable#WANTED}. */
    @Override
    public Stream<NftElement> elements() {
        return missingIn(Map.of());
    }

    @Override
    public Difference since(SetContent before) {
        return before instanceof FilterSets old
                ? new Difference(
                        missingIn(old.wanted).toList(), old.missingIn(wanted).toList())
                : SetContent.super.since(before);
    }

    private Stream<NftElement> missingIn(Map<ShortId, ImmutableSet<MacAddress>> other) {
        return Sets.difference(wanted.entrySet(), other.entrySet()).stream().flatMap(each -> {
            Set<MacAddress> groups =
                    Sets.difference(each.getValue(), other.getOrDefault(each.getKey(), ImmutableSet.of()));
            return groups.stream().map(group -> NftElement.of(FilterTable.key(each.getKey(), group)));
        });
    }

    @Override
    public boolean isSampled() {
        return true;
    }
}
