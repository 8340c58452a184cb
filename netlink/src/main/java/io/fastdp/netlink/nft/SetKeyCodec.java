package io.fastdp.netlink.nft;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;

/**
 * Encodes the user data from which the program {@code nft} prints a set's key as {@code typeof} with packet fields. The
 * kernel only stores these data. They are nested items of one octet for the type, one for the length, and a value.
 * Numbers are in host order. Stateless.
 */
final class SetKeyCodec {
    /** {@code NFTNL_UDATA_SET_*} of libnftnl. */
    private static final int KEY_BYTE_ORDER = 0;

    private static final int KEY_TYPEOF = 3;

    /** The program's own numbers for a byte order and for kinds of expressions. */
    private static final int BIG_ENDIAN = 2;

    private static final int HOST_ENDIAN = 1;
    private static final int PAYLOAD = 7;
    private static final int META = 9;
    private static final int CONCATENATION = 13;

    /** The program's numbers of a protocol, and of a field in its header. Other fields are printed as raw bits. */
    private static final Map<PacketField, List<Integer>> NAMED = Map.of(
            PacketField.IPV4_SOURCE, List.of(12, 11),
            PacketField.IPV4_DESTINATION, List.of(12, 12),
            PacketField.IPV6_SOURCE, List.of(13, 8),
            PacketField.IPV6_DESTINATION, List.of(13, 9),
            PacketField.DESTINATION_PORT, List.of(6, 2));

    private SetKeyCodec() {}

    static byte[] typeOf(List<PacketField> key) {
        if (key.size() == 1) {
            return concat(number(KEY_BYTE_ORDER, BIG_ENDIAN), item(KEY_TYPEOF, payload(key.get(0))));
        }
        byte[][] fields = new byte[key.size()][];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = item(i, payload(key.get(i)));
        }
        return concat(number(KEY_BYTE_ORDER, 0), item(KEY_TYPEOF, expression(CONCATENATION, fields)));
    }

    /** Without these data, the program prints a key that is in host order with its octets swapped. */
    static byte[] hostOrder() {
        return number(KEY_BYTE_ORDER, HOST_ENDIAN);
    }

    private static byte[] payload(PacketField field) {
        if (field.equals(PacketField.INCOMING_INDEX) || field.equals(PacketField.INCOMING_LINK)) {
            return expression(META, number(0, Nft.NFT_META_IIF));
        }
        List<Integer> named = NAMED.get(field);
        if (named != null) {
            return expression(PAYLOAD, number(0, named.get(0)), number(1, named.get(1)));
        }
        PacketField.Position position = field.position()
                .orElseThrow(() -> new IllegalArgumentException("only header fields can describe a set's key"));
        return expression(
                PAYLOAD,
                number(0, 0),
                number(1, 0),
                number(2, position.header() + 1),
                number(3, position.offset() * Byte.SIZE),
                number(4, position.length() * Byte.SIZE));
    }

    private static byte[] expression(int kind, byte[]... data) {
        return concat(number(0, kind), item(1, concat(data)));
    }

    private static byte[] number(int type, int value) {
        return item(type, FieldValue.u32(value).octets());
    }

    private static byte[] item(int type, byte[] value) {
        if (value.length > 0xff) {
            throw new IllegalArgumentException("a set's key has too many fields");
        }
        return concat(new byte[] {(byte) type, (byte) value.length}, value);
    }

    private static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }
}
