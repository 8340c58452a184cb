package io.fastdp.netlink.nft;

import io.fastdp.netlink.IpVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The data type of a field in the key of an nftables set. Each type has a length and a type number. The kernel uses
 * only the length; the type number tells the {@code nft} program how to print the elements.
 */
public enum FieldType {
    IPV4_ADDRESS(7, 4),
    IPV6_ADDRESS(8, 16),
    MAC_ADDRESS(9, 6),
    ETHER_TYPE(10, 2),
    /** The IANA protocol number in the IP header. */
    PROTOCOL(12, 1),
    PORT(13, 2),
    MARK(19, 4),
    INTERFACE_INDEX(20, 4),
    INTERFACE_NAME(41, 16),
    /** Any other type, in sets that other programs created. */
    OTHER(0, 0);

    private static final int BITS_PER_TYPE = 6;

    private final int number;
    private final int length;

    FieldType(int number, int length) {
        this.number = number;
        this.length = length;
    }

    /** The length in octets, without the padding that follows it in a concatenation. */
    public int length() {
        return length;
    }

    /** One number for the types of a concatenation. */
    static int numberOf(List<FieldType> types) {
        int all = 0;
        for (FieldType type : types) {
            all = all << BITS_PER_TYPE | type.number;
        }
        return all;
    }

    static List<FieldType> of(int numberOfAll) {
        List<FieldType> types = new ArrayList<>();
        for (int rest = numberOfAll; rest != 0; rest >>>= BITS_PER_TYPE) {
            types.add(ofOne(rest & (1 << BITS_PER_TYPE) - 1));
        }
        Collections.reverse(types);
        return types;
    }

    private static FieldType ofOne(int number) {
        for (FieldType type : values()) {
            if (type.number == number) {
                return type;
            }
        }
        return OTHER;
    }

    public static FieldType address(IpVersion version) {
        return version == IpVersion.IPV4 ? IPV4_ADDRESS : IPV6_ADDRESS;
    }
}
