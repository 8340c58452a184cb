package io.fastdp.multicast.kernel;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.ActionBuilder;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The elements that the sets of {@link FilterTable} have for one {@link HopFilter}. Pure; never changed after it is made.
 *
 * @param paths the VXLAN paths to all neighbours, including those that sleeve replaces at the moment
 * @param wanted the groups of each filtered neighbour
 */
record FilterSets(Set<NeighbourPath> paths, Map<ShortId, ImmutableSet<MacAddress>> wanted) {
    static final FilterSets EMPTY = new FilterSets(Set.of(), Map.of());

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

    /** The changes that turn other elements into these. There are none if both are equal. */
    List<NftChange> changesFrom(FilterSets before) {
        List<NftChange> changes = new ArrayList<>();
        before.missingIn(this).forEach((set, keys) -> changes.add(FilterTable.CHANGES.deleteElements(set, keys)));
        missingIn(before).forEach((set, keys) -> changes.add(FilterTable.CHANGES.addElements(set, keys)));
        return changes;
    }

    private Map<NftSet, List<NftElement>> missingIn(FilterSets other) {
        Map<NftSet, List<NftElement>> missing = new LinkedHashMap<>();
        BiConsumer<NftSet, FieldValue> add = (set, key) ->
                missing.computeIfAbsent(set, any -> new ArrayList<>()).add(NftElement.of(key));
        Sets.difference(paths, other.paths).forEach(path -> add.accept(FilterTable.paths(path), FilterTable.key(path)));
        wanted.forEach((neighbour, groups) -> {
            ImmutableSet<MacAddress> others = other.wanted.get(neighbour);
            if (others == null) {
                add.accept(FilterTable.FILTERED, FilterTable.key(neighbour));
            }
            if (!groups.equals(others)) {
                Sets.difference(groups, others == null ? Set.of() : others)
                        .forEach(group -> add.accept(FilterTable.WANTED, FilterTable.key(neighbour, group)));
            }
        });
        return missing;
    }

    /** Any key of {@link FilterTable#WANTED}, if that set has one. */
    Optional<FieldValue> sample() {
        return wanted.entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .findFirst()
                .map(each -> FilterTable.key(
                        each.getKey(), each.getValue().iterator().next()));
    }
}
