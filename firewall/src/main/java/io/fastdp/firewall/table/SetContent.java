package io.fastdp.firewall.table;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftElement;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The elements that a set should have. They are encoded on demand, so that a large set needs no copy. Immutable. */
public interface SetContent {
    Stream<NftElement> elements();

    /** What has changed since an earlier content of the same set. */
    default Difference since(SetContent before) {
        return Difference.between(before.elements(), elements());
    }

    /** Whether the set is too large for an audit to read. It then looks up one element, which detects a flush. */
    default boolean isSampled() {
        return false;
    }

    /** The number of changed elements after which a further transaction begins. */
    default int batchSize() {
        return Integer.MAX_VALUE;
    }

    /** One element for each value. Different values must have different keys. */
    static <T> SetContent of(Set<T> values, Function<T, FieldValue> key) {
        return new Keys<>(values, key);
    }

    /** The elements to add to a set, and those to delete. */
    record Difference(List<NftElement> added, List<NftElement> deleted) {
        static Difference between(Stream<NftElement> before, Stream<NftElement> after) {
            Set<NftElement> old = before.collect(ImmutableSet.toImmutableSet());
            Set<NftElement> wanted = after.collect(ImmutableSet.toImmutableSet());
            return new Difference(List.copyOf(Sets.difference(wanted, old)), List.copyOf(Sets.difference(old, wanted)));
        }
    }

    /** Compares values, and encodes only those that differ. */
    record Keys<T>(Set<T> values, Function<T, FieldValue> key) implements SetContent {
        @Override
        public Stream<NftElement> elements() {
            return values.stream().map(key).map(NftElement::of);
        }

        @Override
        public Difference since(SetContent before) {
            return before instanceof Keys<?> old
                    ? new Difference(missingIn(old), old.missingIn(this))
                    : SetContent.super.since(before);
        }

        private List<NftElement> missingIn(Keys<?> other) {
            return of(Sets.difference(values, other.values), key).elements().toList();
        }
    }
}
