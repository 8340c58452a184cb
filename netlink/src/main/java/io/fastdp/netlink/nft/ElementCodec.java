package io.fastdp.netlink.nft;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.NetfilterMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Encodes and decodes the elements of nftables sets. Stateless.
 *
 * <p>The kernel stores a range of keys in one of two forms. If the key is a concatenation of several fields, the range
 * is one element that holds the first and the last key. Otherwise one element holds the first key, and a second one
 * holds the key that follows the range. That second element is omitted if the range ends at the highest possible key.
 */
final class ElementCodec {
    private ElementCodec() {}

    /** @param withData false for deletions */
    static void write(NftSet set, NftElement element, boolean withData, AttributeWriter list) {
        list.nestFlagged(Nft.NFTA_LIST_ELEM, to -> {
            key(Nft.NFTA_SET_ELEM_KEY, element.first(), to);
            if (set.hasRangesOfFields()) {
                key(Nft.NFTA_SET_ELEM_KEY_END, element.last(), to);
            }
            if (withData) {
                element.verdict().ifPresent(verdict -> to.nestFlagged(Nft.NFTA_SET_ELEM_DATA, verdict::writeTo));
                element.value().ifPresent(value -> key(Nft.NFTA_SET_ELEM_DATA, value, to));
                element.counter().ifPresent(counter -> to.string(Nft.NFTA_SET_ELEM_OBJREF, counter));
            }
        });
        if (set.ranges() && !set.hasRangesOfFields() && !element.last().isLast()) {
            list.nestFlagged(Nft.NFTA_LIST_ELEM, to -> {
                key(Nft.NFTA_SET_ELEM_KEY, element.last().next(), to);
                to.be32(Nft.NFTA_SET_ELEM_FLAGS, Nft.NFT_SET_ELEM_INTERVAL_END);
            });
        }
    }

    private static void key(int attribute, FieldValue key, AttributeWriter to) {
        to.nestFlagged(attribute, value -> value.bytes(Nft.NFTA_DATA_VALUE, key.octets()));
    }

    /** An element in the kernel's form. */
    private record Installed(
            FieldValue key,
            Optional<FieldValue> keyEnd,
            boolean end,
            Optional<NftVerdict> verdict,
            Optional<FieldValue> value,
            Optional<String> counter) {}

    /** Decodes the elements of a set from all messages, in the order of their keys. */
    static List<NftElement> read(boolean ranges, List<ByteBuffer> payloads) {
        List<Installed> installed = new ArrayList<>();
        payloads.forEach(payload -> forEach(payload, element -> installed.add(read(element))));
        // Of adjacent ranges, the end of the first is sorted before the beginning of the second.
        installed.sort(Comparator.comparing(Installed::key).thenComparing(each -> !each.end()));
        return join(ranges, installed);
    }

    /** Passes on the attributes of each element of one message. */
    static void forEach(ByteBuffer payload, Consumer<AttributeReader> action) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        if (from.seek(Nft.NFTA_SET_ELEM_LIST_ELEMENTS)) {
            AttributeReader list = from.nested();
            while (list.next()) {
                action.accept(list.nested());
            }
        }
    }

    static CountedElement readCounted(AttributeReader from) {
        FieldValue key = FieldValue.of();
        long packets = 0;
        long expiresIn = 0;
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_SET_ELEM_KEY -> key = value(from.nested());
                case Nft.NFTA_SET_ELEM_EXPIRATION -> expiresIn = from.be64();
                case Nft.NFTA_SET_ELEM_EXPR -> packets = packets(from.nested());
                default -> {
                    // such as the padding of 64-bit values
                }
            }
        }
        return new CountedElement(key, packets, Duration.ofMillis(expiresIn));
    }

    private static long packets(AttributeReader counter) {
        if (!counter.seek(Nft.NFTA_EXPR_DATA)) {
            return 0;
        }
        AttributeReader data = counter.nested();
        return data.seek(Nft.NFTA_COUNTER_PACKETS) ? data.be64() : 0;
    }

    private static Installed read(AttributeReader from) {
        FieldValue key = FieldValue.of();
        Optional<FieldValue> keyEnd = Optional.empty();
        Optional<NftVerdict> verdict = Optional.empty();
        Optional<FieldValue> value = Optional.empty();
        Optional<String> counter = Optional.empty();
        boolean end = false;
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_SET_ELEM_KEY -> key = value(from.nested());
                case Nft.NFTA_SET_ELEM_KEY_END -> keyEnd = Optional.of(value(from.nested()));
                case Nft.NFTA_SET_ELEM_FLAGS -> end = (from.be32() & Nft.NFT_SET_ELEM_INTERVAL_END) != 0;
                case Nft.NFTA_SET_ELEM_DATA -> {
                    AttributeReader data = from.nested();
                    while (data.next()) {
                        if (data.type() == Nft.NFTA_DATA_VERDICT) {
                            verdict = Optional.of(NftVerdict.read(data.nested()));
                        } else if (data.type() == Nft.NFTA_DATA_VALUE) {
                            value = Optional.of(FieldValue.of(data.bytes()));
                        }
                    }
                }
                case Nft.NFTA_SET_ELEM_OBJREF -> counter = Optional.of(from.string());
                default -> {
                    // timeouts and comments, in sets of other programs
                }
            }
        }
        return new Installed(key, keyEnd, end, verdict, value, counter);
    }

    private static FieldValue value(AttributeReader data) {
        return data.seek(Nft.NFTA_DATA_VALUE) ? FieldValue.of(data.bytes()) : FieldValue.of();
    }

    private static List<NftElement> join(boolean ranges, List<Installed> sorted) {
        List<NftElement> elements = new ArrayList<>();
        for (int i = 0; i < sorted.size(); i++) {
            Installed each = sorted.get(i);
            if (!each.end()) {
                FieldValue last = each.key();
                if (each.keyEnd().isPresent()) {
                    last = each.keyEnd().get();
                } else if (ranges) {
                    last = i + 1 < sorted.size() ? sorted.get(i + 1).key().previous() : last.last();
                }
                elements.add(new NftElement(each.key(), last, each.verdict(), each.value(), each.counter()));
            }
        }
        return elements;
    }
}
