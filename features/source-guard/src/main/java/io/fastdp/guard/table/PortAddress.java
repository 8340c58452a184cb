package io.fastdp.guard.table;

import io.fastdp.guard.owner.Address;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.route.LinkIndex;
import java.util.Arrays;

/** An address that the container behind a bridge port uses or claims. Immutable. */
public record PortAddress(LinkIndex port, Address address) {
    /** Reads the key of a set element. */
    static PortAddress of(FieldValue key, Address.Kind kind) {
        byte[] octets = Arrays.copyOfRange(key.octets(), Integer.BYTES, Integer.BYTES + kind.length());
        return new PortAddress(key.firstLink(), Address.of(octets));
    }

    FieldValue key() {
        return FieldValue.joined(FieldValue.link(port), FieldValue.of(address.octets()));
    }
}
