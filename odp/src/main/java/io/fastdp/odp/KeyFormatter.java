package io.fastdp.odp;

import static io.fastdp.odp.KeyField.hex;

import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats flow keys and their masks in the text syntax of {@code ovs-dpctl}. Immutable. */
final class KeyFormatter {
    private static final int ETHER_TYPE_BITS = 0xffff;
    private static final int VLAN_PRESENT = 0x1000;
    private static final int TCP_FLAG_BITS = 0xfff;

    private final boolean verbose;
    private final PortNames ports;

    KeyFormatter(boolean verbose, PortNames ports) {
        this.verbose = verbose;
        this.ports = ports;
    }

    /** A match, its keys separated by commas. */
    String format(FlowMatch match) {
        return match.fields().stream()
                .filter(this::isShown)
                .map(field -> format(field.key(), field.mask()))
                .collect(Collectors.joining(","));
    }

    private boolean isShown(FlowMatch.Field field) {
        // Of keys that match anything ovs-dpctl shows only Ethernet, the EtherType of frames without one, and unknown
        // kinds.
        return verbose
                || field.key() instanceof FlowKey.Ethernet
                || FlowKey.EtherType.ABSENT.equals(field.key())
                || KeyNames.isUnknown(field.key().attribute())
                || !field.mask().isZero();
    }

    /** One key, all of whose bits count. */
    String format(FlowKey key) {
        return format(key, key.exactMask());
    }

    String format(FlowKey key, FlowKey mask) {
        return KeyNames.of(key.attribute()) + '(' + content(key, mask) + ')';
    }

    private String content(FlowKey key, FlowKey mask) {
        List<KeyField> fields = KeyNames.fields(key.attribute());
        if (!fields.isEmpty()) {
            return fields(fields, FlowKeyCodec.payload(key), FlowKeyCodec.payload(mask));
        }
        return switch (key) {
            case FlowKey.InPort(VportNumber port) -> inPort(port, ((FlowKey.InPort) mask).bits());
            case FlowKey.CtState(int bits) -> ctState(bits, ((FlowKey.CtState) mask).bits());
            case FlowKey.Word32 word -> scalar(word.bits(), ((FlowKey.Word32) mask).bits(), -1);
            case FlowKey.EtherType(int type) -> etherType(type, ((FlowKey.EtherType) mask).value());
            case FlowKey.Tunnel(TunnelKey tunnel) ->
                new TunnelText(verbose).format(tunnel, Optional.of(((FlowKey.Tunnel) mask).tunnel()));
            case FlowKey.Encap _ -> format(FlowMatch.encapsulated(new FlowMatch.Field(key, mask)));
            case FlowKey.TcpFlags(int bits) -> tcpFlags(bits, ((FlowKey.TcpFlags) mask).bits());
            case FlowKey.CtZone(int zone) -> scalar(zone, ((FlowKey.CtZone) mask).zone(), 0xffff);
            case FlowKey.CtLabels labels ->
                labels(labels) + (mask.equals(labels.exactMask()) ? "" : "/" + labels((FlowKey.CtLabels) mask));
            case FlowKey.Vlan(int tci) -> vlan(tci, ((FlowKey.Vlan) mask).tci());
            case FlowKey.Mpls mpls -> MplsText.format(mpls, (FlowKey.Mpls) mask);
            default -> spaced(FlowKeyCodec.payload(key)) + "/" + spaced(FlowKeyCodec.payload(mask));
        };
    }

    private String inPort(VportNumber port, int mask) {
        return mask == -1 ? ports.format(port) : port + "/" + hex(Integer.toUnsignedLong(mask));
    }

    private static String tcpFlags(int bits, int mask) {
        return (mask & TCP_FLAG_BITS) == TCP_FLAG_BITS ? FlagText.TCP.exact(bits) : FlagText.TCP.masked(bits, mask);
    }

    private static String spaced(byte[] bytes) {
        return HexFormat.ofDelimiter(" ").formatHex(bytes);
    }

    private String fields(List<KeyField> fields, byte[] key, byte[] mask) {
        return fields.stream()
                .filter(field -> !field.isEmpty(mask) || (verbose && field.style() != KeyField.Style.FRAGMENT))
                .map(field -> field.format(key, mask))
                .collect(Collectors.joining(","));
    }

    private static String scalar(int value, int mask, int full) {
        String text = hex(Integer.toUnsignedLong(value));
        return mask == full ? text : text + '/' + hex(Integer.toUnsignedLong(mask));
    }

    private static String etherType(int value, int mask) {
        if (value == FlowKey.EtherType.ABSENT.value()) {
            return String.format("0/0x%04x", mask);
        }
        String text = String.format("0x%04x", value);
        return mask == ETHER_TYPE_BITS ? text : text + String.format("/0x%04x", mask);
    }

    private String ctState(int bits, int mask) {
        if (verbose) {
            return scalar(bits, mask, -1);
        }
        return FlagText.CT_STATE.masked(bits, mask);
    }

    /** The first byte is the least significant. */
    static String labels(FlowKey.CtLabels labels) {
        byte[] bytes = labels.labels().toByteArray();
        for (int i = 0; i < bytes.length / 2; i++) {
            byte swapped = bytes[i];
            bytes[i] = bytes[bytes.length - 1 - i];
            bytes[bytes.length - 1 - i] = swapped;
        }
        BigInteger number = new BigInteger(1, bytes);
        return number.signum() == 0 ? "0" : "0x" + number.toString(16);
    }

    /** VLAN control information; the bit that says that there is a tag is shown if it is not set. */
    static String vlan(int tci, int mask) {
        String text = "vid=" + masked(tci & 0xfff, mask & 0xfff, 0xfff, "0x") + ",pcp="
                + masked(tci >>> 13, mask >>> 13, 7, "0x");
        boolean matched = (mask & VLAN_PRESENT) != 0;
        if ((tci & VLAN_PRESENT) != 0 && matched) {
            return text;
        }
        return text + ",cfi=" + ((tci & VLAN_PRESENT) == 0 ? "0" : "1") + (matched ? "" : "/0");
    }

    static String masked(int value, int mask, int full, String prefix) {
        return mask == full ? Integer.toString(value) : value + "/" + prefix + Integer.toHexString(mask);
    }
}
