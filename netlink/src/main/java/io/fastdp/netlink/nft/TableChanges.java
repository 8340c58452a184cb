package io.fastdp.netlink.nft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.MessageFlags;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.NetlinkMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * A factory for the changes to one nftables table, such as adding a chain or a set. The caller passes a list of such
 * changes to {@link NftNetlink#commit}. Immutable.
 *
 * <p>The kernel applies the changes in order. So add a set before the rules that use it and a chain before the jumps to
 * it, and delete them in the reverse order. Adding an existing object is allowed; deleting a missing one is an error.
 */
public final class TableChanges {
    /** An attribute holds 64 kB, and the list's last element may begin below this. */
    private static final int LIST_OCTETS = 60_000;

    /** Any number: the kernel uses it only for sets without a name. */
    private static final int SET_ID = 1;

    private final TableName table;

    public TableChanges(TableName table) {
        this.table = table;
    }

    public NftChange addTable() {
        return change("add", Nft.NFT_MSG_NEWTABLE, to -> to.string(Nft.NFTA_TABLE_NAME, table.name()));
    }

    /**
     * Adds a table that only the committing socket can change or delete, and that {@code nft flush ruleset} skips. When
     * that socket is closed, the table stays without an owner, and this change takes it over. Kernels before Linux 6.9
     * refuse it, and so do all kernels if the table exists but was added in another way.
     */
    public NftChange addOwnedTable() {
        return addTable("add owned", Nft.NFT_TABLE_F_OWNER | Nft.NFT_TABLE_F_PERSIST);
    }

    /**
     * Adds a table that only the committing socket can change, and that the kernel deletes when that socket is closed.
     * Kernels before Linux 5.13 refuse it, and so do all kernels if the table exists but was added in another way.
     */
    public NftChange addTemporaryTable() {
        return addTable("add temporary", Nft.NFT_TABLE_F_OWNER);
    }

    private NftChange addTable(String what, int flags) {
        return change(
                what,
                Nft.NFT_MSG_NEWTABLE,
                to -> to.string(Nft.NFTA_TABLE_NAME, table.name()).be32(Nft.NFTA_TABLE_FLAGS, flags));
    }

    /** Recreates the table empty, whether it exists or not. */
    public List<NftChange> emptyTable() {
        // The deletion fails if there is none.
        return List.of(addTable(), deleteTable(), addTable());
    }

    /** Deletes the table with its content. */
    public NftChange deleteTable() {
        return change("delete", Nft.NFT_MSG_DELTABLE, to -> to.string(Nft.NFTA_TABLE_NAME, table.name()));
    }

    /** Adds a chain, or changes the policy of an existing one. */
    public NftChange addChain(NftChain chain) {
        return addChain(chain, "filter");
    }

    /** Adds a base chain of type {@code nat}. */
    public NftChange addNatChain(NftChain chain) {
        return addChain(chain, "nat");
    }

    /**
     * Adds a base chain for the frames that a device sends, to a table of the family {@code netdev}. Kernels before
     * Linux 5.16 refuse it.
     */
    public NftChange addEgressChain(String name, String device, int priority) {
        return addDeviceChain(name, device, Nft.NF_NETDEV_EGRESS, priority);
    }

    /**
     * Adds a base chain for the frames that a device receives, to a table of the family {@code netdev}. The chains of one
     * device run from the lowest priority to the highest, whatever their tables.
     */
    public NftChange addIngressChain(String name, String device, int priority) {
        return addDeviceChain(name, device, Nft.NF_NETDEV_INGRESS, priority);
    }

    private NftChange addDeviceChain(String name, String device, int hook, int priority) {
        return change(
                "add chain " + name + " to",
                Nft.NFT_MSG_NEWCHAIN,
                to -> to.string(Nft.NFTA_CHAIN_TABLE, table.name())
                        .string(Nft.NFTA_CHAIN_NAME, name)
                        .nestFlagged(
                                Nft.NFTA_CHAIN_HOOK,
                                at -> at.be32(Nft.NFTA_HOOK_HOOKNUM, hook)
                                        .be32(Nft.NFTA_HOOK_PRIORITY, priority)
                                        .string(Nft.NFTA_HOOK_DEV, device))
                        .string(Nft.NFTA_CHAIN_TYPE, "filter"));
    }

    private NftChange addChain(NftChain chain, String type) {
        return change("add chain " + chain.name() + " to", Nft.NFT_MSG_NEWCHAIN, to -> {
            to.string(Nft.NFTA_CHAIN_TABLE, table.name()).string(Nft.NFTA_CHAIN_NAME, chain.name());
            chain.base()
                    .ifPresent(base -> to.nestFlagged(
                                    Nft.NFTA_CHAIN_HOOK,
                                    at -> at.be32(
                                                    Nft.NFTA_HOOK_HOOKNUM,
                                                    base.hook().number())
                                            .be32(Nft.NFTA_HOOK_PRIORITY, base.priority()))
                            .string(Nft.NFTA_CHAIN_TYPE, type)
                            .be32(Nft.NFTA_CHAIN_POLICY, base.drops() ? Nft.NF_DROP : Nft.NF_ACCEPT));
        });
    }

    /** Deletes a chain with its rules; refused while a rule or map jumps to it. */
    public NftChange deleteChain(String chain) {
        return change(
                "delete chain " + chain + " of",
                Nft.NFT_MSG_DELCHAIN,
                to -> to.string(Nft.NFTA_CHAIN_TABLE, table.name()).string(Nft.NFTA_CHAIN_NAME, chain));
    }

    /** Adds a rule at the end of a chain. */
    public NftChange appendRule(String chain, NftRule rule) {
        return change("append rule to chain " + chain + " of", Nft.NFT_MSG_NEWRULE, to -> {
            to.string(Nft.NFTA_RULE_TABLE, table.name())
                    .string(Nft.NFTA_RULE_CHAIN, chain)
                    .nestFlagged(
                            Nft.NFTA_RULE_EXPRESSIONS,
                            list -> rule.expressions().forEach(each -> each.writeTo(list)));
            if (!rule.comment().isEmpty()) {
                to.bytes(Nft.NFTA_RULE_USERDATA, comment(rule.comment()));
            }
        });
    }

    private static byte[] comment(String comment) {
        byte[] text = (comment + "\0").getBytes(UTF_8);
        return ByteBuffer.allocate(2 + text.length)
                .put((byte) Nft.NFTNL_UDATA_RULE_COMMENT)
                .put((byte) text.length)
                .put(text)
                .array();
    }

    /**
     * Deletes one rule.
     *
     * @param handle as in {@link PlacedRule}
     */
    public NftChange deleteRule(String chain, long handle) {
        return change(
                "delete rule " + handle + " of chain " + chain + " of",
                Nft.NFT_MSG_DELRULE,
                to -> to.string(Nft.NFTA_RULE_TABLE, table.name())
                        .string(Nft.NFTA_RULE_CHAIN, chain)
                        .be64(Nft.NFTA_RULE_HANDLE, handle));
    }

    /** Deletes all rules of a chain. */
    public NftChange flushChain(String chain) {
        return change(
                "delete the rules of chain " + chain + " of",
                Nft.NFT_MSG_DELRULE,
                to -> to.string(Nft.NFTA_RULE_TABLE, table.name()).string(Nft.NFTA_RULE_CHAIN, chain));
    }

    public NftChange addSet(NftSet set) {
        int flags = (set.ranges() ? Nft.NFT_SET_INTERVAL : 0)
                | (set.hasRangesOfFields() ? Nft.NFT_SET_CONCAT : 0)
                | (set.verdicts() ? Nft.NFT_SET_MAP : 0);
        return addSet(set, flags, to -> {
            if (set.verdicts()) {
                to.be32(Nft.NFTA_SET_DATA_TYPE, Nft.NFT_DATA_VERDICT);
            }
            if (set.hasRangesOfFields()) {
                to.nestFlagged(
                        Nft.NFTA_SET_DESC,
                        description -> description.nestFlagged(
                                Nft.NFTA_SET_DESC_CONCAT, fields -> set.key().forEach(field -> length(field, fields))));
            }
        });
    }

    /**
     * Adds a set of single keys that rules look up by raw header fields. The program {@code nft} prints it with {@code
     * typeof}; it would otherwise refuse to load its own listing, because raw fields have no data type.
     *
     * @param key the header fields, as long as the set's types
     */
    public NftChange addSetOfFields(NftSet set, PacketField... key) {
        return addSet(set, 0, to -> to.bytes(Nft.NFTA_SET_USERDATA, SetKeyCodec.typeOf(List.of(key))));
    }

    /**
     * Adds a set of single keys with a size limit. The kernel then uses a hash table that never grows, whose lookups
     * are faster. It allocates 11 to 22 bytes for each possible element at once.
     *
     * @param size the largest number of elements
     */
    public NftChange addFixedSet(NftSet set, int size) {
        return addSet(
                set,
                0,
                to -> to.nestFlagged(Nft.NFTA_SET_DESC, description -> description.be32(Nft.NFTA_SET_DESC_SIZE, size)));
    }

    /**
     * Adds a set of single keys that rules fill with {@link NftRule.Builder#renew}.
     *
     * @param timeout how long an element stays after the last packet that renewed it
     * @param size the largest number of elements
     * @param key the raw header fields, if the key consists of such, as with {@link #addSetOfFields}
     */
    public NftChange addExpiringSet(NftSet set, Duration timeout, int size, PacketField... key) {
        return addSet(set, Nft.NFT_SET_TIMEOUT | Nft.NFT_SET_EVAL, to -> {
            to.be64(Nft.NFTA_SET_TIMEOUT, timeout.toMillis())
                    .nestFlagged(Nft.NFTA_SET_DESC, description -> description.be32(Nft.NFTA_SET_DESC_SIZE, size));
            if (key.length > 0) {
                to.bytes(Nft.NFTA_SET_USERDATA, SetKeyCodec.typeOf(List.of(key)));
            }
        });
    }

    /** Adds a map from single keys to counters of the table, for {@link NftRule.Builder#countIn}. */
    public NftChange addCounterMap(NftSet map) {
        return addSet(map, Nft.NFT_SET_OBJECT, to -> to.be32(Nft.NFTA_SET_OBJ_TYPE, Nft.NFT_OBJECT_COUNTER));
    }

    /** Adds a map from single keys to values of one type, for {@link NftRule.Builder#writeFrom}. */
    public NftChange addMap(NftSet map, FieldType value) {
        return addSet(
                map,
                Nft.NFT_SET_MAP,
                to -> to.be32(Nft.NFTA_SET_DATA_TYPE, FieldType.numberOf(List.of(value)))
                        .be32(Nft.NFTA_SET_DATA_LEN, value.length()));
    }

    private NftChange addSet(NftSet set, int flags, Consumer<AttributeWriter> more) {
        return change("add set " + set.name() + " to", Nft.NFT_MSG_NEWSET, to -> {
            to.string(Nft.NFTA_SET_TABLE, table.name())
                    .string(Nft.NFTA_SET_NAME, set.name())
                    .be32(Nft.NFTA_SET_FLAGS, flags)
                    .be32(Nft.NFTA_SET_KEY_TYPE, FieldType.numberOf(set.key()))
                    .be32(Nft.NFTA_SET_KEY_LEN, set.keyLength())
                    .be32(Nft.NFTA_SET_ID, SET_ID);
            if (set.key().equals(List.of(FieldType.INTERFACE_INDEX)) && !set.ranges()) {
                // The kernel keeps the last user data, so those that follow take precedence.
                to.bytes(Nft.NFTA_SET_USERDATA, SetKeyCodec.hostOrder());
            }
            more.accept(to);
        });
    }

    private static void length(FieldType field, AttributeWriter fields) {
        fields.nestFlagged(Nft.NFTA_LIST_ELEM, each -> each.be32(Nft.NFTA_SET_FIELD_LEN, field.length()));
    }

    /** Deletes a set with its elements; refused while a rule uses it. */
    public NftChange deleteSet(String set) {
        return change(
                "delete set " + set + " of",
                Nft.NFT_MSG_DELSET,
                to -> to.string(Nft.NFTA_SET_TABLE, table.name()).string(Nft.NFTA_SET_NAME, set));
    }

    /** Adds elements; an existing one with another verdict is an error. */
    public NftChange addElements(NftSet set, Collection<NftElement> elements) {
        return elements("add", Nft.NFT_MSG_NEWSETELEM, set, elements);
    }

    /** Deletes elements; their verdicts, values and counters are ignored. */
    public NftChange deleteElements(NftSet set, Collection<NftElement> elements) {
        return elements("delete", Nft.NFT_MSG_DELSETELEM, set, elements);
    }

    private NftChange elements(String what, int message, NftSet set, Collection<NftElement> elements) {
        List<NetlinkMessage> messages = new ArrayList<>();
        Iterator<NftElement> rest = elements.iterator();
        while (rest.hasNext()) {
            messages.add(message(
                    message,
                    to -> ofSet(to, set.name()).nestFlagged(Nft.NFTA_SET_ELEM_LIST_ELEMENTS, list -> {
                        while (rest.hasNext() && list.length() < LIST_OCTETS) {
                            ElementCodec.write(set, rest.next(), message == Nft.NFT_MSG_NEWSETELEM, list);
                        }
                    })));
        }
        String description = what + " " + elements.size() + " elements of set " + set.name() + " of table " + table;
        return new NftChange(description, messages);
    }

    /** Deletes all elements of a set. */
    public NftChange flushSet(String set) {
        return change("delete the elements of set " + set + " of", Nft.NFT_MSG_DELSETELEM, to -> ofSet(to, set));
    }

    private AttributeWriter ofSet(AttributeWriter to, String set) {
        return to.string(Nft.NFTA_SET_ELEM_LIST_TABLE, table.name()).string(Nft.NFTA_SET_ELEM_LIST_SET, set);
    }

    /** Adds a counter; an existing one keeps its values. */
    public NftChange addCounter(String name) {
        return change(
                "add counter " + name + " to",
                Nft.NFT_MSG_NEWOBJ,
                to -> counter(to, name)
                        .nestFlagged(
                                Nft.NFTA_OBJ_DATA,
                                data -> data.be64(Nft.NFTA_COUNTER_BYTES, 0).be64(Nft.NFTA_COUNTER_PACKETS, 0)));
    }

    /** Deletes a counter; refused while a rule uses it. */
    public NftChange deleteCounter(String name) {
        return change("delete counter " + name + " of", Nft.NFT_MSG_DELOBJ, to -> counter(to, name));
    }

    private AttributeWriter counter(AttributeWriter to, String name) {
        return to.string(Nft.NFTA_OBJ_TABLE, table.name())
                .string(Nft.NFTA_OBJ_NAME, name)
                .be32(Nft.NFTA_OBJ_TYPE, Nft.NFT_OBJECT_COUNTER);
    }

    private NftChange change(String what, int message, Consumer<AttributeWriter> content) {
        return new NftChange(what + " table " + table, List.of(message(message, content)));
    }

    private NetlinkMessage message(int message, Consumer<AttributeWriter> content) {
        AttributeWriter writer = NetfilterMessage.body(table.family().number(), 0);
        content.accept(writer);
        return NetlinkMessage.request(Nft.type(message), flags(message), writer);
    }

    private static int flags(int message) {
        return switch (message) {
            case Nft.NFT_MSG_DELTABLE,
                    Nft.NFT_MSG_DELCHAIN,
                    Nft.NFT_MSG_DELRULE,
                    Nft.NFT_MSG_DELSET,
                    Nft.NFT_MSG_DELSETELEM,
                    Nft.NFT_MSG_DELOBJ -> 0;
            case Nft.NFT_MSG_NEWRULE -> MessageFlags.NLM_F_CREATE | MessageFlags.NLM_F_APPEND;
            default -> MessageFlags.NLM_F_CREATE;
        };
    }
}
