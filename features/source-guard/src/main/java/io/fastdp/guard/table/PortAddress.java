package io.fastdp.guard.table;

import io.fastdp.guard.owner.Address;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** An address that the container behind a bridge port uses or claims. Immutable. */
public record PortAddress(LinkIndex port, Address address) {
    /** Reads the key of a set element. */
    static PortAddress of(FieldValue key, Address.Kind kind) {
        ByteBuffer in = ByteBuffer.wrap(key.octets()).order(ByteOrder.nativeOrder());
        LinkIndex port = new LinkIndex(in.getInt());
        byte[] octets = new byte[kind.length()];
        in.get(octets);
        return new PortAddress(port, Address.of(octets));
    }

    FieldValue key() {
        return FieldValue.joined(FieldValue.u32(port.value()), FieldValue.of(address.octets()));
    }
}
