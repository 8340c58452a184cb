package io.fastdp.policy.table;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.PacketField;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Evaluates tables for packets as the kernel does: base chains by priority, jumps, maps and sets. */
public final class PacketFilter {
    /** The fields of one packet. Conditions on missing fields do not match. */
    public static final class Packet {
        private final Map<Field, FieldValue> fields =
                new EnumMap<>(Map.of(Field.MARK, Field.MARK.value(0), Field.ZERO, Field.ZERO.value(0)));

        private String incomingName = "vethwepl1234567";

        public Packet from(String link) {
            incomingName = link;
            return this;
        }

        public Packet with(Field field, FieldValue value) {
            fields.put(field, value);
            if (field == Field.IPV4_DESTINATION || field == Field.IPV6_DESTINATION) {
                fields.put(Field.IP_VERSION, PacketField.valueOf(value.ipVersion()));
                fields.put(
                        field == Field.IPV4_DESTINATION ? Field.IPV4_DESTINATION_BEGIN : Field.IPV6_DESTINATION_BEGIN,
                        FieldValue.u8(Byte.toUnsignedInt(value.octets()[0])));
            }
            if (field == Field.IPV6_DESTINATION) {
                fields.put(Field.IPV6_DESTINATION_PREFIX, FieldValue.of(Arrays.copyOf(value.octets(), 2)));
            }
            return this;
        }

        /** Sets a number, in the byte order of the field. */
        public Packet with(Field field, int number) {
            return with(field, field.value(number));
        }

        public boolean isLabelled() {
            return Field.IPV4_SERVICE.value(RuleAction.LABEL).equals(fields.get(Field.IPV4_SERVICE));
        }

        public int mark() {
            return (int) number(Field.MARK, fields.get(Field.MARK));
        }
    }

    /** Logged where the sender gets a reset. */
    public static final String RESET = "reset";

    private final Collection<Table> tables;
    private final Collection<Table> next;
    private int lookupsUntilCommit;

    public PacketFilter(Collection<Table> tables) {
        this(tables, tables, Integer.MAX_VALUE);
    }

    /**
     * A filter for one packet that is in flight while a transaction is committed. The packet keeps the rules with which it
     * entered a base chain, so chains that the transaction adds are empty for it. It misses added base chains altogether.
     * Sets and maps answer from the newest generation.
     *
     * @param lookupsUntilCommit how many lookups the old generation answers; entering a base chain counts as one
     */
    public PacketFilter(Collection<Table> tables, Collection<Table> next, int lookupsUntilCommit) {
        this.tables = tables;
        this.next = next;
        this.lookupsUntilCommit = lookupsUntilCommit;
    }

    /** Whether the packet has made a lookup in the new generation. */
    public boolean hasMetCommit() {
        return lookupsUntilCommit < 0;
    }

    /** A deleted set keeps its elements until no packet uses it. */
    private SetSpec lookUp(Table table, String name) {
        return lookUp(table).sets().getOrDefault(name, table.sets().get(name));
    }

    private Table lookUp(Table table) {
        if (--lookupsUntilCommit >= 0) {
            return table;
        }
        return next.stream()
                .filter(each -> each.name().equals(table.name()))
                .findFirst()
                .orElse(table);
    }

    /** Whether the packet passes all chains at a hook; the reason that was logged if it does not. */
    public Optional<String> refusal(NftFamily family, NftHook hook, Packet packet) {
        record Base(Table table, Chain chain) {}
        List<Base> bases = new ArrayList<>();
        for (Table table : tables) {
            if (table.name().family() == family) {
                table.chains().values().stream()
                        .filter(chain -> chain.chain()
                                .base()
                                .filter(at -> at.hook() == hook)
                                .isPresent())
                        .forEach(chain -> bases.add(new Base(table, chain)));
            }
        }
        bases.sort(Comparator.comparingInt(
                base -> base.chain().chain().base().orElseThrow().priority()));
        for (Base base : bases) {
            List<String> log = new ArrayList<>();
            Table entered = lookUp(base.table());
            if (pass(entered, chain(entered, base.chain().name()), packet, log).equals(NftVerdict.DROP)) {
                return Optional.of(String.join(", ", log));
            }
        }
        return Optional.empty();
    }

    private static Chain chain(Table table, String name) {
        return table.chains().getOrDefault(name, Chain.of(name, List.of()));
    }

    /** Returns {@code CONTINUE} if the chain has no verdict. */
    private NftVerdict pass(Table table, Chain chain, Packet packet, List<String> log) {
        for (Rule rule : chain.rules()) {
            if (!rule.matches().stream().allMatch(match -> matches(table, match, packet))) {
                continue;
            }
            NftVerdict verdict = NftVerdict.CONTINUE;
            if (rule.action() instanceof RuleAction.Log logged) {
                log.add(logged.reason());
            } else if (rule.action() instanceof RuleAction.Dispatch dispatch) {
                SetSpec map = lookUp(table, dispatch.map());
                int place = key(dispatch.key(), packet).map(map.keys()::find).orElse(-1);
                verdict = place < 0 ? verdict : map.verdicts().get(place);
            } else if (rule.action() instanceof RuleAction.Decide decide) {
                verdict = decide.verdict();
            } else if (rule.action() instanceof RuleAction.Mark mark) {
                packet.with(Field.MARK, (packet.mark() & ~mark.mask()) | mark.value());
                verdict = mark.verdict();
            } else if (rule.action() instanceof RuleAction.Label label) {
                packet.with(Field.IPV4_SERVICE, label.set() ? RuleAction.LABEL : 0);
            } else if (rule.action() instanceof RuleAction.Reset reset
                    && packet.fields.containsKey(reset.destination())) {
                log.add(RESET);
                verdict = NftVerdict.DROP;
            }
            if (verdict.equals(NftVerdict.RETURN)) {
                break;
            } else if (!verdict.chain().isEmpty()) {
                Chain target = chain(table, verdict.chain());
                NftVerdict there = pass(table, target, packet, log);
                if (verdict.equals(NftVerdict.goTo(target.name())) || !there.equals(NftVerdict.CONTINUE)) {
                    return there;
                }
            } else if (!verdict.equals(NftVerdict.CONTINUE)) {
                return verdict;
            }
        }
        return NftVerdict.CONTINUE;
    }

    private boolean matches(Table table, Match match, Packet packet) {
        if (match instanceof Match.In in) {
            return key(in.key(), packet)
                    .filter(key -> contains(lookUp(table, in.set()), key))
                    .isPresent();
        }
        if (match instanceof Match.NotIn notIn) {
            SetSpec set = lookUp(table, notIn.set());
            return key(List.of(notIn.field()), packet)
                    .filter(key -> !contains(set, key))
                    .isPresent();
        }
        if (match instanceof Match.Address address) {
            return FieldValue.address(address.address()).equals(packet.fields.get(address.field()));
        }
        if (match instanceof Match.IncomingPrefix link) {
            return packet.incomingName.startsWith(link.prefix());
        }
        if (match instanceof Match.Masked masked) {
            return (packet.mark() & masked.mask()) == masked.value();
        }
        if (match instanceof Match.Between between) {
            FieldValue value = packet.fields.get(between.field());
            return value != null
                    && between.first() <= number(between.field(), value)
                    && number(between.field(), value) <= between.last();
        }
        if (match instanceof Match.IsNot other) {
            FieldValue value = packet.fields.get(other.field());
            return value != null && number(other.field(), value) != other.number();
        }
        if (match instanceof Match.Outside outside) {
            FieldValue value = packet.fields.get(outside.field());
            return value != null
                    && !outside.network().contains(InetAddresses.fromInteger(Ints.fromByteArray(value.octets())));
        }
        Match.Bits bits = (Match.Bits) match;
        FieldValue value = packet.fields.get(bits.field());
        return value != null && ((number(bits.field(), value) & bits.mask()) != 0) == bits.any();
    }

    private static boolean contains(SetSpec set, FieldValue key) {
        return set.set().ranges()
                ? IntStream.range(0, set.keys().size())
                        .mapToObj(set::range)
                        .anyMatch(range -> range.first().compareTo(key) <= 0 && key.compareTo(range.last()) <= 0)
                : set.keys().contains(key);
    }

    private static long number(Field field, FieldValue value) {
        byte[] octets = value.octets();
        if (field.type() == FieldType.INTERFACE_INDEX || field.type() == FieldType.MARK) {
            return ByteBuffer.wrap(octets).order(ByteOrder.nativeOrder()).getInt();
        }
        long number = 0;
        for (byte octet : octets) {
            number = number << Byte.SIZE | Byte.toUnsignedLong(octet);
        }
        return number;
    }

    private static Optional<FieldValue> key(List<Field> fields, Packet packet) {
        FieldValue[] parts = fields.stream().map(packet.fields::get).toArray(FieldValue[]::new);
        if (Arrays.asList(parts).contains(null)) {
            return Optional.empty();
        }
        return Optional.of(parts.length == 1 ? parts[0] : FieldValue.joined(parts));
    }
}
