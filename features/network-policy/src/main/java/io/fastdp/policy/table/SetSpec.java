package io.fastdp.policy.table;

import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.table.Ranges.Range;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * An nftables set, interval set or verdict map with its elements. Immutable.
 *
 * @param keys the keys of the elements; in an interval set each key is the start followed by the end
 * @param verdicts for a map, the verdict of each key
 */
public record SetSpec(NftSet set, PackedKeys keys, List<NftVerdict> verdicts) {
    public SetSpec {
        verdicts = List.copyOf(verdicts);
    }

    /** A set of keys that have these fields. */
    public static SetSpec of(String name, Collection<FieldValue> keys, FieldType... fields) {
        NftSet set = NftSet.of(name, fields);
        return new SetSpec(set, PackedKeys.of(set.keyLength(), keys), List.of());
    }

    /** A set of ranges, which may overlap here. */
    public static SetSpec ofRanges(String name, Collection<Range> ranges, FieldType field) {
        List<FieldValue> ends = Ranges.union(ranges).stream()
                .map(range -> FieldValue.adjacent(range.first(), range.last()))
                .toList();
        return new SetSpec(NftSet.of(name, field).ofRanges(), PackedKeys.of(2 * field.length(), ends), List.of());
    }

    /** A map from keys of one field. */
    public static SetSpec ofMap(String name, SortedMap<FieldValue, NftVerdict> verdicts, FieldType field) {
        return new SetSpec(
                NftSet.of(name, field).toVerdicts(),
                PackedKeys.of(field.length(), verdicts.keySet()),
                List.copyOf(verdicts.values()));
    }

    /** The name, which is unique within the table. */
    public String name() {
        return set.name();
    }

    /** The same set with other keys; not for maps. */
    public SetSpec with(PackedKeys others) {
        return new SetSpec(set, others, List.of());
    }

    /** The elements at these indexes. */
    List<NftElement> elements(IntStream indexes) {
        return indexes.mapToObj(this::element).toList();
    }

    private NftElement element(int index) {
        if (set.ranges()) {
            Range range = range(index);
            return NftElement.range(range.first(), range.last());
        }
        NftElement element = NftElement.of(keys.get(index));
        return set.verdicts() ? element.to(verdicts.get(index)) : element;
    }

    /** An element of a set of ranges. */
    public Range range(int index) {
        byte[] ends = keys.get(index).octets();
        int length = ends.length / 2;
        return new Range(
                FieldValue.of(Arrays.copyOf(ends, length)),
                FieldValue.of(Arrays.copyOfRange(ends, length, ends.length)));
    }
}
