package io.fastdp.policy.table;

import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.table.Ranges.Range;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * A set with its elements. Immutable.
 *
 * @param keys of its elements; in a set of ranges each has both ends, one behind the other
 * @param verdicts of a map, one for each key
 */
public record SetSpec(NftSet set, Keys keys, List<NftVerdict> verdicts) {
    public SetSpec {
        verdicts = List.copyOf(verdicts);
    }

    /** A set of keys that have these fields. */
    public static SetSpec of(String name, Collection<FieldValue> keys, FieldType... fields) {
        NftSet set = NftSet.of(name, fields);
        return new SetSpec(set, Keys.of(set.keyLength(), keys), List.of());
    }

    /** A set of ranges, which may overlap here. */
    public static SetSpec ofRanges(String name, Collection<Range> ranges, FieldType field) {
        List<FieldValue> ends = Ranges.union(ranges).stream()
                .map(range -> FieldValue.adjacent(range.first(), range.last()))
                .toList();
        return new SetSpec(NftSet.of(name, field).ofRanges(), Keys.of(2 * field.length(), ends), List.of());
    }

    /** A map from keys of one field. */
    public static SetSpec ofMap(String name, SortedMap<FieldValue, NftVerdict> verdicts, FieldType field) {
        return new SetSpec(
                NftSet.of(name, field).toVerdicts(),
                Keys.of(field.length(), verdicts.keySet()),
                List.copyOf(verdicts.values()));
    }

    /** Within the table. */
    public String name() {
        return set.name();
    }

    /** The same set with other keys; not for maps. */
    public SetSpec with(Keys others) {
        return new SetSpec(set, others, List.of());
    }

    /** The elements at these places in the order of keys. */
    List<NftElement> elements(IntStream places) {
        return places.mapToObj(this::element).toList();
    }

    private NftElement element(int place) {
        if (set.ranges()) {
            Range range = range(place);
            return NftElement.range(range.first(), range.last());
        }
        NftElement element = NftElement.of(keys.get(place));
        return set.verdicts() ? element.to(verdicts.get(place)) : element;
    }

    /** An element of a set of ranges. */
    public Range range(int place) {
        byte[] ends = keys.get(place).octets();
        int length = ends.length / 2;
        byte[] last = new byte[length];
        System.arraycopy(ends, length, last, 0, length);
        return new Range(FieldValue.of(java.util.Arrays.copyOf(ends, length)), FieldValue.of(last));
    }
}
