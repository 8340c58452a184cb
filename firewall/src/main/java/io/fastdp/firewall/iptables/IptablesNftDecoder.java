package io.fastdp.firewall.iptables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.firewall.backend.HostRules;
import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.InetAddressText;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.nft.NftExpression;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftVerdict;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Decodes a rule that iptables-nft has stored in the kernel into iptables command-line arguments. Depending on its
 * version, iptables stores a rule as nftables expressions or as xtables modules; both decode to the same arguments. An
 * unknown expression is decoded as a placeholder argument, so that its rule is never mistaken for one of the agent's.
 * Pure.
 */
final class IptablesNftDecoder {
    /** The prefix of placeholders for expressions that have no iptables option, or that the agent does not use. */
    private static final String OTHER = "--nft-";

    private static final String CONNECTION_STATE = "--ctstate";

    // linux/netfilter/nf_tables.h: attributes of expressions, and what they load
    private static final int DREG = 1;
    private static final int SREG = 1;
    private static final int KEY = 2;
    /** The attribute that marks an expression that sets a value instead of loading it. */
    private static final int SREG_OF_SETTER = 3;

    private static final int XT_NAME = 1;
    private static final int XT_INFO = 3;

    private static final int META_MARK = 3;
    private static final int META_IIFNAME = 6;
    private static final int META_OIFNAME = 7;
    private static final int META_L4PROTO = 16;
    private static final int NETWORK_HEADER = 1;
    private static final int TRANSPORT_HEADER = 2;

    // RFC 793, 768
    private static final int DESTINATION_PORT_AT = 2;

    private static final Map<Integer, String> PROTOCOLS = Map.of(1, "icmp", 6, "tcp", 17, "udp");
    /** The conntrack states, keyed by {@code NF_CT_STATE_BIT}, in the order in which iptables prints them. */
    private static final List<Map.Entry<Integer, String>> STATES = List.of(
            Map.entry(1, "INVALID"),
            Map.entry(8, "NEW"),
            Map.entry(4, "RELATED"),
            Map.entry(2, "ESTABLISHED"),
            Map.entry(128, "DNAT"));

    private final List<String> words = new ArrayList<>();
    private final Map<Integer, Loaded> registers = new HashMap<>();

    private final IpVersion version;

    private IptablesNftDecoder(IpVersion version) {
        this.version = version;
    }

    /** Returns the arguments of a rule, without the chain name. */
    static List<String> words(NftRule rule, IpVersion family) {
        IptablesNftDecoder text = new IptablesNftDecoder(family);
        for (NftExpression each : rule.expressions()) {
            try {
                text.expression(each);
            } catch (MalformedMessageException
                    | IllegalArgumentException
                    | IndexOutOfBoundsException
                    | BufferUnderflowException e) {
                text.other(each.name()); // the expression has an unknown layout
            }
        }
        if (!rule.comment().isEmpty()) {
            text.add(true, "--comment", rule.comment());
        }
        return List.copyOf(text.words);
    }

    /** What a register holds: octets of the packet or of its metadata, under a mask. */
    private record Loaded(String kind, int key, int offset, Optional<byte[]> mask) {
        Loaded under(byte[] bits) {
            return new Loaded(kind, key, offset, Optional.of(bits));
        }
    }

    private void add(boolean is, String... more) {
        if (!is) {
            words.add("!");
        }
        words.addAll(List.of(more));
    }

    private void other(String what) {
        words.add(OTHER + what);
    }

    private void expression(NftExpression each) {
        switch (each.name()) {
            case "counter" -> {
                // part of each rule that iptables writes
            }
            case "meta", "ct" -> {
                if (has(each, SREG_OF_SETTER)) {
                    other("set-" + each.name());
                } else {
                    load(each, new Loaded(each.name(), number(each, KEY), 0, Optional.empty()));
                }
            }
            case "payload" -> load(each, new Loaded(each.name(), number(each, 2), number(each, 3), Optional.empty()));
            case "bitwise" -> registers.put(number(each, 2), loaded(each).under(value(each, 4)));
            case "cmp" -> compare(loaded(each), number(each, 2), value(each, 3));
            case "match" ->
                match(
                        at(each, XT_NAME).string(),
                        number(each, 2),
                        at(each, XT_INFO).buffer());
            case "target" ->
                target(at(each, XT_NAME).string(), at(each, XT_INFO).buffer());
            case "immediate" ->
                new NftRule(List.of(each), "").verdict().ifPresentOrElse(this::verdict, () -> other("set"));
            case "log" -> log(at(each, 1).be16(), has(each, 2));
            case "masq" -> add(true, "-j", "MASQUERADE");
            case "reject" -> add(true, "-j", "REJECT");
            default -> other(each.name());
        }
    }

    private void load(NftExpression each, Loaded what) {
        registers.put(number(each, DREG), what);
    }

    private Loaded loaded(NftExpression each) {
        return registers.getOrDefault(number(each, SREG), new Loaded("register", 0, 0, Optional.empty()));
    }

    private static boolean has(NftExpression each, int attribute) {
        return AttributeReader.of(each.attributes()).seek(attribute);
    }

    private static AttributeReader at(NftExpression each, int attribute) {
        AttributeReader from = AttributeReader.of(each.attributes());
        if (!from.seek(attribute)) {
            throw new IllegalArgumentException("no attribute " + attribute);
        }
        return from;
    }

    private static int number(NftExpression each, int attribute) {
        return at(each, attribute).be32();
    }

    private static byte[] value(NftExpression each, int attribute) {
        AttributeReader data = at(each, attribute).nested();
        return data.seek(1) ? data.bytes() : new byte[0];
    }

    private void compare(Loaded loaded, int operation, byte[] value) {
        boolean is = operation == 0;
        if (operation > 1) {
            other("compare"); // less than or greater than
        } else if (loaded.kind().equals("payload")) {
            payload(loaded, is, value);
        } else if (loaded.kind().equals("ct")
                && loaded.key() == 0
                && loaded.mask().isPresent()) {
            state(!is, host(loaded.mask().get())); // compared with 0
        } else if (loaded.kind().equals("meta")) {
            meta(loaded, is, value);
        } else {
            other(loaded.kind());
        }
    }

    private void meta(Loaded loaded, boolean is, byte[] value) {
        switch (loaded.key()) {
            case META_IIFNAME -> add(is, "-i", device(value));
            case META_OIFNAME -> add(is, "-o", device(value));
            case META_L4PROTO -> protocol(is, value[0]);
            case META_MARK ->
                mark(
                        is,
                        host(value),
                        loaded.mask().map(IptablesNftDecoder::host).orElse(-1));
            default -> other("meta-" + loaded.key());
        }
    }

    /** Decodes a device name. Without a terminating NUL it is a prefix, which iptables writes with {@code +}. */
    private static String device(byte[] name) {
        String text = text(ByteBuffer.wrap(name));
        return text.length() < name.length ? text : text + "+";
    }

    private void protocol(boolean is, int number) {
        add(is, "-p", PROTOCOLS.getOrDefault(number & 0xff, Integer.toString(number & 0xff)));
    }

    private void mark(boolean is, int value, int mask) {
        add(is, "--mark", hex(value) + "/" + hex(mask));
    }

    private void payload(Loaded loaded, boolean is, byte[] value) {
        if (loaded.key() == NETWORK_HEADER && loaded.offset() == version.protocolOffset() && value.length == 1) {
            protocol(is, value[0]);
        } else if (loaded.key() == NETWORK_HEADER && loaded.offset() == version.sourceOffset()) {
            network(is, "-s", value, loaded.mask());
        } else if (loaded.key() == NETWORK_HEADER && loaded.offset() == version.destinationOffset()) {
            network(is, "-d", value, loaded.mask());
        } else if (loaded.key() == TRANSPORT_HEADER
                && loaded.offset() == DESTINATION_PORT_AT
                && value.length == 2
                && loaded.mask().isEmpty()) {
            add(is, "--dport", Integer.toString(ByteBuffer.wrap(value).getShort() & 0xffff));
        } else {
            other("payload");
        }
    }

    /** Decodes an address match. For a prefix that ends on a byte boundary, the kernel compares only those bytes. */
    private void network(boolean is, String option, byte[] value, Optional<byte[]> mask) {
        byte[] bits = new byte[version.addressLength()];
        for (int i = 0; i < Math.min(value.length, bits.length); i++) {
            bits[i] = mask.isPresent() ? mask.get()[i] : -1;
        }
        BigInteger number = new BigInteger(1, bits);
        int length = number.bitCount();
        boolean isPrefix = length == 0 || number.getLowestSetBit() == bits.length * Byte.SIZE - length;
        add(
                is,
                option,
                InetAddressText.format(Arrays.copyOf(value, bits.length)) + "/"
                        + (isPrefix ? length : "0x" + number.toString(16)));
    }

    private void state(boolean is, int bits) {
        int rest = bits;
        List<String> names = new ArrayList<>();
        for (Map.Entry<Integer, String> state : STATES) {
            if ((rest & state.getKey()) != 0) {
                names.add(state.getValue());
                rest &= ~state.getKey();
            }
        }
        if (rest != 0) {
            names.add(Integer.toString(rest));
        }
        add(is, CONNECTION_STATE, String.join(",", names));
    }

    private static int host(byte[] value) {
        return ByteBuffer.wrap(value).order(ByteOrder.nativeOrder()).getInt();
    }

    private static String hex(int bits) {
        return "0x" + Integer.toHexString(bits);
    }

    private static int u16(ByteBuffer info, int at) {
        return Short.toUnsignedInt(info.getShort(at));
    }

    /** Decodes an xtables match from its structure in linux/netfilter/xt_*.h. */
    private void match(String name, int revision, ByteBuffer info) {
        switch (name + revision) {
            case "comment0" -> add(true, "--comment", text(info));
            case "tcp0" -> ports(info, info.get(8) == 0 && info.get(9) == 0, info.get(11));
            case "udp0" -> ports(info, true, info.get(8));
            case "addrtype1" -> {
                boolean isSource = u16(info, 2) == 0 && u16(info, 0) == 1 << 2 && (info.getInt(4) & ~1) == 0;
                add((info.getInt(4) & 1) == 0, "--src-type", isSource ? "LOCAL" : "other");
            }
            case "conntrack2", "conntrack3" -> {
                if ((u16(info, 146) & ~(1 << 13))
                        == 1) { // only the state is matched; bit 13 marks the alias "-m state"
                    state((u16(info, 148) & 1) == 0, u16(info, 150));
                } else {
                    other(name);
                }
            }
            case "state0" -> state(true, info.getInt(0));
            case "physdev0" -> add((info.get(64) & 4) == 0, info.get(65) == 4 ? "--physdev-is-bridged" : OTHER + name);
            case "mark1" -> mark(info.get(8) == 0, info.getInt(0), info.getInt(4));
            // The kernel stores only the set's index. The agent's rules use a single set, and their comment identifies
            // them.
            case "set1", "set2", "set3", "set4" ->
                add((info.get(3) & 1) == 0, "--match-set", HostRules.OWNED, (info.get(3) & 2) == 0 ? "dst" : "src");
            default -> other(name);
        }
    }

    /**
     * Decodes the port ranges, with which the TCP and UDP structures both begin.
     *
     * @param isPlain whether the match has no other condition
     * @param inverted the inversion flags; bit 1 is for the destination port
     */
    private void ports(ByteBuffer info, boolean isPlain, int inverted) {
        boolean anySource = u16(info, 0) == 0 && u16(info, 2) == 0xffff;
        if (isPlain && anySource && u16(info, 4) == u16(info, 6) && (inverted & ~2) == 0) {
            add(inverted == 0, "--dport", Integer.toString(u16(info, 4)));
        } else {
            other("ports");
        }
    }

    private static String text(ByteBuffer octets) {
        String text = UTF_8.decode(octets).toString();
        int end = text.indexOf('\0');
        return end >= 0 ? text.substring(0, end) : text;
    }

    private void target(String name, ByteBuffer info) {
        switch (name) {
            case "NFLOG" -> log(u16(info, 4), info.get(12) != 0);
            case "MARK" -> add(true, "-j", name, "--set-xmark", hex(info.getInt(0)) + "/" + hex(info.getInt(4)));
            default -> add(true, "-j", name);
        }
    }

    private void log(int group, boolean hasPrefix) {
        add(true, "-j", "NFLOG", "--nflog-group", Integer.toString(group));
        if (hasPrefix) {
            other("prefix");
        }
    }

    private void verdict(NftVerdict verdict) {
        if (verdict.chain().isEmpty()) {
            add(true, "-j", verdict.toString().toUpperCase(Locale.ROOT));
        } else {
            add(true, verdict.equals(NftVerdict.goTo(verdict.chain())) ? "-g" : "-j", verdict.chain());
        }
    }
}
