package io.fastdp.netlink.nft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.NetlinkMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes nftables netlink messages. Stateless. */
final class NftCodec {
    private NftCodec() {}

    /** The body of a query for the tables of a family. */
    static AttributeWriter ofFamily(int family) {
        return NetfilterMessage.body(family, 0);
    }

    /** A request that reads. */
    static NetlinkMessage request(int message, AttributeWriter body) {
        return NetlinkMessage.request(Nft.type(message), 0, body);
    }

    /** A transaction that is refused if the tables have another generation; 0 accepts any. */
    static List<NetlinkMessage> transaction(List<NetlinkMessage> changes, int generation) {
        AttributeWriter begin = NetfilterMessage.body(Nft.NFPROTO_UNSPEC, Nft.NFNL_SUBSYS_NFTABLES);
        if (generation != 0) {
            begin.be32(Nft.NFNL_BATCH_GENID, generation);
        }
        List<NetlinkMessage> all = new ArrayList<>(changes.size() + 2);
        all.add(NetlinkMessage.request(Nft.NFNL_MSG_BATCH_BEGIN, 0, begin));
        all.addAll(changes);
        all.add(NetlinkMessage.request(
                Nft.NFNL_MSG_BATCH_END, 0, NetfilterMessage.body(Nft.NFPROTO_UNSPEC, Nft.NFNL_SUBSYS_NFTABLES)));
        return all;
    }

    static AttributeWriter elements(int family, String table, String set) {
        return ofFamily(family).string(Nft.NFTA_SET_ELEM_LIST_TABLE, table).string(Nft.NFTA_SET_ELEM_LIST_SET, set);
    }

    /** A rule, if it is of this table. */
    static Optional<PlacedRule> readWholeRule(String table, ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        boolean ours = false;
        String chain = "";
        long handle = 0;
        String comment = "";
        List<NftExpression> expressions = new ArrayList<>();
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_RULE_TABLE -> ours = from.string().equals(table);
                case Nft.NFTA_RULE_CHAIN -> chain = from.string();
                case Nft.NFTA_RULE_HANDLE -> handle = from.be64();
                case Nft.NFTA_RULE_USERDATA -> comment = readComment(from.buffer());
                case Nft.NFTA_RULE_EXPRESSIONS -> expressions.addAll(NftExpression.readAll(from.nested()));
                default -> {
                    // position
                }
            }
        }
        return ours ? Optional.of(new PlacedRule(chain, handle, new NftRule(expressions, comment))) : Optional.empty();
    }

    /** Returns no comment if the data have another form, since programs may store anything there. */
    private static String readComment(ByteBuffer userData) {
        while (userData.remaining() >= 2) {
            int kind = Byte.toUnsignedInt(userData.get());
            int length = Byte.toUnsignedInt(userData.get());
            if (length > userData.remaining()) {
                return "";
            }
            if (kind == Nft.NFTNL_UDATA_RULE_COMMENT && length > 0) {
                byte[] text = new byte[length - 1]; // without the NUL at its end
                userData.get(text);
                return new String(text, UTF_8);
            }
            userData.position(userData.position() + length);
        }
        return "";
    }

    /** Empty if the family is unknown. */
    static Optional<TableName> readTable(ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        String name = from.seek(Nft.NFTA_TABLE_NAME) ? from.string() : "";
        return NftFamily.of(NetfilterMessage.family(payload)).map(family -> new TableName(family, name));
    }

    /** A chain of any table. The device is blank unless the chain is attached to exactly one. */
    record ReadChain(int family, String table, NftChain chain, String device) {}

    static ReadChain readChain(ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        String table = "";
        String name = "";
        String device = "";
        Optional<NftHook> hook = Optional.empty();
        int priority = 0;
        boolean drops = false;
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_CHAIN_TABLE -> table = from.string();
                case Nft.NFTA_CHAIN_NAME -> name = from.string();
                case Nft.NFTA_CHAIN_HOOK -> {
                    AttributeReader at = from.nested();
                    while (at.next()) {
                        switch (at.type()) {
                            case Nft.NFTA_HOOK_HOOKNUM -> hook = NftHook.of(at.be32());
                            case Nft.NFTA_HOOK_PRIORITY -> priority = at.be32();
                            case Nft.NFTA_HOOK_DEV -> device = at.string();
                            default -> {}
                        }
                    }
                }
                case Nft.NFTA_CHAIN_POLICY -> drops = from.be32() == Nft.NF_DROP;
                default -> {
                    // handle, type, counters
                }
            }
        }
        NftChain.Base base = hook.isPresent() ? new NftChain.Base(hook.get(), priority, drops) : null;
        return new ReadChain(
                NetfilterMessage.family(payload), table, new NftChain(name, Optional.ofNullable(base)), device);
    }

    static NftSet readSet(ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        String name = "";
        int flags = 0;
        int types = 0;
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_SET_NAME -> name = from.string();
                case Nft.NFTA_SET_FLAGS -> flags = from.be32();
                case Nft.NFTA_SET_KEY_TYPE -> types = from.be32();
                default -> {
                    // derived attributes, and those that only other programs' sets have
                }
            }
        }
        return new NftSet(
                name, FieldType.of(types), (flags & Nft.NFT_SET_INTERVAL) != 0, (flags & Nft.NFT_SET_MAP) != 0);
    }

    /** Empty if the object is no counter. */
    static Optional<NftCounter> readCounter(ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        String name = "";
        int type = 0;
        Optional<AttributeReader> data = Optional.empty();
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_OBJ_NAME -> name = from.string();
                case Nft.NFTA_OBJ_TYPE -> type = from.be32();
                case Nft.NFTA_OBJ_DATA -> data = Optional.of(from.nested());
                default -> {
                    // table, handle
                }
            }
        }
        return type == Nft.NFT_OBJECT_COUNTER && data.isPresent()
                ? Optional.of(readCounter(name, data.get()))
                : Optional.empty();
    }

    private static NftCounter readCounter(String name, AttributeReader data) {
        long octets = 0;
        long packets = 0;
        while (data.next()) {
            if (data.type() == Nft.NFTA_COUNTER_BYTES) {
                octets = data.be64();
            } else if (data.type() == Nft.NFTA_COUNTER_PACKETS) {
                packets = data.be64();
            }
        }
        return new NftCounter(name, packets, octets);
    }

    static Optional<Integer> readGeneration(ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        return from.seek(Nft.NFTA_GEN_ID) ? Optional.of(from.be32()) : Optional.empty();
    }
}
