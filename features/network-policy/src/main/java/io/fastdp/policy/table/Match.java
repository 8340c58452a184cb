package io.fastdp.policy.table;

import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.List;

/** A match condition of an nftables rule: set membership, a comparison, or a bit test. Immutable. */
public sealed interface Match {
    /** The concatenation of these fields is an element of a set. */
    record In(List<Field> key, String set) implements Match {
        public In {
            key = List.copyOf(key);
        }
    }

    /** The field is not an element of a set. */
    record NotIn(Field field, String set) implements Match {}

    /** The packet's source or destination is this address. */
    record Address(Field field, InetAddress address) implements Match {}

    /** The name of the incoming link begins with this text. */
    record IncomingPrefix(String prefix) implements Match {}

    /** The bits of the field that the mask selects have this value. */
    record Masked(Field field, int mask, int value) implements Match {}

    /** The field is within an inclusive range. */
    record Between(Field field, int first, int last) implements Match {}

    /** The field has another value. */
    record IsNot(Field field, int number) implements Match {}

    /** The packet's IPv4 source or destination is not in this network. */
    record Outside(Field field, IpPrefix network) implements Match {}

    /** Any of these bits is set in the field, or none is. */
    record Bits(Field field, int mask, boolean any) implements Match {}

    static Match in(String set, Field... key) {
        return new In(List.of(key), set);
    }

    static Match is(Field field, int number) {
        return new Between(field, number, number);
    }

    static Match anyBit(Field field, int mask) {
        return new Bits(field, mask, true);
    }

    static Match noBit(Field field, int mask) {
        return new Bits(field, mask, false);
    }
}
