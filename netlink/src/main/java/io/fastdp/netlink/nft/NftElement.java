package io.fastdp.netlink.nft;

import java.util.Optional;

/**
 * An element of an nftables set or map; see {@link NftSet}. Immutable.
 *
 * @param first the key, or the first key of a range
 * @param last the last key of the range; it equals {@code first} unless the set holds ranges. If the key consists of
 *     several fields, each field has its own range
 * @param verdict the verdict for packets with this key; present only in verdict maps
 * @param value the value for this key; present only in maps of values
 * @param counter the name of the counter for this key; present only in maps of counters
 */
public record NftElement(
        FieldValue first,
        FieldValue last,
        Optional<NftVerdict> verdict,
        Optional<FieldValue> value,
        Optional<String> counter) {
    /** An element of a set or of a verdict map. */
    public NftElement(FieldValue first, FieldValue last, Optional<NftVerdict> verdict) {
        this(first, last, verdict, Optional.empty(), Optional.empty());
    }

    public static NftElement of(FieldValue key) {
        return new NftElement(key, key, Optional.empty());
    }

    /** For sets of ranges: those of one set are disjoint. */
    public static NftElement range(FieldValue first, FieldValue last) {
        return new NftElement(first, last, Optional.empty());
    }

    /** Returns this element with a verdict. */
    public NftElement to(NftVerdict decision) {
        return new NftElement(first, last, Optional.of(decision));
    }

    /** Returns this element with a value, for a map that {@link TableChanges#addMap} made. */
    public NftElement toValue(FieldValue mapped) {
        return new NftElement(first, last, Optional.empty(), Optional.of(mapped), Optional.empty());
    }

    /** Returns this element with an existing counter, for a map that {@link TableChanges#addCounterMap} made. */
    public NftElement toCounter(String name) {
        return new NftElement(first, last, Optional.empty(), Optional.empty(), Optional.of(name));
    }
}
