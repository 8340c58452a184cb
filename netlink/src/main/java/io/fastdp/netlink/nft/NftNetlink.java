package io.fastdp.netlink.nft;

import static io.fastdp.netlink.nft.NftCodec.request;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.BatchResult;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSocket;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads and changes the nftables ruleset of one network namespace. Thread-safe: requests are serialised. Every method
 * blocks until the kernel has answered, and throws {@link NetlinkException} with its error. Tables of other programs
 * are never changed.
 */
public final class NftNetlink implements Closeable {
    private final NetlinkSocket socket;

    private NftNetlink(NetlinkSocket socket) {
        this.socket = socket;
    }

    /**
     * Opens a socket.
     *
     * @throws NetlinkException EPROTONOSUPPORT where the kernel has no netfilter
     */
    public static NftNetlink open(NetlinkKernel kernel) throws NetlinkException {
        return new NftNetlink(NetlinkSocket.open(kernel, NetlinkProtocol.NETFILTER));
    }

    /** The socket's netlink address, which identifies changes made through it in {@link NftEvents}. */
    public int portId() {
        return socket.portId();
    }

    /**
     * A number that grows with each change of any table.
     *
     * @throws NetlinkException EINVAL or EOPNOTSUPP where the kernel has no nftables
     */
    public int generation() throws NetlinkException {
        String operation = "ask for the generation of nftables";
        List<NetlinkMessage> replies =
                socket.query(operation, request(Nft.NFT_MSG_GETGEN, NftCodec.ofFamily(Nft.NFPROTO_UNSPEC)));
        try {
            for (NetlinkMessage reply : replies) {
                if (reply.type() == Nft.type(Nft.NFT_MSG_NEWGEN)) {
                    return NftCodec.readGeneration(reply.payload()).orElse(0);
                }
            }
        } catch (MalformedMessageException e) {
            throw new NetlinkException(operation, Errno.EPROTO, e);
        }
        throw new NetlinkException(operation, Errno.EPROTO);
    }

    /**
     * Applies the changes in order as one atomic transaction: no packet sees a partly changed table.
     *
     * @throws RefusedChangeException names the change that the kernel refused. Nothing has changed then
     * @throws NetlinkException EPERM without CAP_NET_ADMIN; EOPNOTSUPP where the kernel has no nftables;
     *     {@code RepliesLostException} or ETIMEDOUT if the outcome is unknown
     */
    public void commit(List<NftChange> changes) throws NetlinkException {
        commit(changes, 0);
    }

    /**
     * As {@link #commit(List)}, if no program has changed any table since {@link #generation} returned this value.
     *
     * @return the generation after it, for the next call
     * @throws ForeignChangeException if one has. Nothing has changed then, and the tables must be read again
     */
    public int commit(List<NftChange> changes, int generation) throws NetlinkException {
        List<NetlinkMessage> messages = NftChange.messages(changes);
        if (messages.isEmpty()) {
            return generation;
        }
        String operation = "change nftables";
        Optional<BatchResult.Failure> refusal = socket.attempt(operation, NftCodec.transaction(messages, generation));
        if (refusal.isPresent()) {
            throw refused(operation, changes, refusal.get());
        }
        return generation == 0 ? 0 : generationAfter(generation);
    }

    private static NetlinkException refused(String operation, List<NftChange> changes, BatchResult.Failure refusal) {
        int messages = refusal.index(); // the first begins the transaction
        if (messages == 0) {
            NetlinkException error = refusal.error();
            return error.is(Errno.ERESTART) ? new ForeignChangeException(operation, error) : error;
        }
        int index = 0;
        while (messages > changes.get(index).messages().size()) {
            messages -= changes.get(index).messages().size();
            index++;
        }
        return new RefusedChangeException(changes, index, refusal.error());
    }

    /**
     * The generation after our commit: one more, or the same if that changed nothing. Not the current one, which may
     * include changes by others.
     */
    private int generationAfter(int before) {
        int next = before == -1 ? 1 : before + 1;
        try {
            return generation() == before ? before : next;
        } catch (NetlinkException e) {
            return next; // the changes were made nevertheless
        }
    }

    /** The tables of all programs. */
    public List<TableName> tables() throws NetlinkException {
        return read(
                "list the tables of nftables",
                Nft.NFT_MSG_GETTABLE,
                NftCodec.ofFamily(Nft.NFPROTO_UNSPEC),
                NftCodec::readTable);
    }

    /** The chains of all tables, of whatever program. */
    public Map<TableName, List<NftChain>> chains() throws NetlinkException {
        String operation = "list the chains of nftables";
        Map<TableName, List<NftChain>> chains = new LinkedHashMap<>();
        AttributeWriter all = NftCodec.ofFamily(Nft.NFPROTO_UNSPEC);
        for (NftCodec.ReadChain read :
                read(operation, Nft.NFT_MSG_GETCHAIN, all, each -> Optional.of(NftCodec.readChain(each)))) {
            NftFamily.of(read.family())
                    .ifPresent(family -> chains.computeIfAbsent(
                                    new TableName(family, read.table()), table -> new ArrayList<>())
                            .add(read.chain()));
        }
        return chains;
    }

    /** The chains of a table. Like the methods below, returns nothing if there is no such table. */
    public List<NftChain> chains(TableName table) throws NetlinkException {
        return chains(table, any -> true);
    }

    /** One chain of a table, without the cost of listing all chains of its family. */
    public Optional<NftChain> chain(TableName table, String name) throws NetlinkException {
        String operation = "get chain " + name + " of table " + table;
        AttributeWriter query = NftCodec.ofFamily(table.family().number())
                .string(Nft.NFTA_CHAIN_TABLE, table.name())
                .string(Nft.NFTA_CHAIN_NAME, name);
        List<NetlinkMessage> replies = NetlinkCalls.ifPresent(
                        () -> socket.query(operation, request(Nft.NFT_MSG_GETCHAIN, query)), Errno.ENOENT)
                .orElse(List.of());
        return NetlinkCalls.decoding(
                operation,
                () -> replies.stream()
                        .findFirst()
                        .map(reply -> NftCodec.readChain(reply.payload()).chain()));
    }

    /** The base chains of a table that are attached to this device, and to no other. */
    public List<NftChain> chainsOn(TableName table, String device) throws NetlinkException {
        return chains(table, each -> each.device().equals(device));
    }

    private List<NftChain> chains(TableName table, Predicate<NftCodec.ReadChain> selection) throws NetlinkException {
        return read("chains", table, Nft.NFT_MSG_GETCHAIN, Nft.NFTA_CHAIN_TABLE, payload -> {
            NftCodec.ReadChain read = NftCodec.readChain(payload);
            return read.table().equals(table.name()) && selection.test(read)
                    ? Optional.of(read.chain())
                    : Optional.empty();
        });
    }

    /** The rules of a table by their chains, in their order; chains without rules are left out. */
    public Map<String, List<NftRule>> rules(TableName table) throws NetlinkException {
        Map<String, List<NftRule>> rules = new HashMap<>();
        read(
                        "rules",
                        table,
                        Nft.NFT_MSG_GETRULE,
                        Nft.NFTA_RULE_TABLE,
                        each -> NftCodec.readWholeRule(table.name(), each))
                .forEach(read -> rules.computeIfAbsent(read.chain(), chain -> new ArrayList<>())
                        .add(read.rule()));
        return rules;
    }

    /** The rules of one chain, in their order. */
    public List<NftRule> rules(TableName table, String chain) throws NetlinkException {
        AttributeWriter ofChain = NftCodec.ofFamily(table.family().number())
                .string(Nft.NFTA_RULE_TABLE, table.name())
                .string(Nft.NFTA_RULE_CHAIN, chain);
        return read(
                "list the rules of chain " + chain + " of table " + table,
                Nft.NFT_MSG_GETRULE,
                ofChain,
                each -> NftCodec.readWholeRule(table.name(), each)
                        .filter(read -> read.chain().equals(chain))
                        .map(PlacedRule::rule));
    }

    /**
     * Streams the rules of a table, those of each chain in order, for very large tables. The dump is not retried.
     *
     * @throws NetlinkException also if some are missing, or another program has changed the table meanwhile
     */
    public void eachRule(TableName table, Consumer<PlacedRule> rules) throws NetlinkException {
        AttributeWriter ofTable = NftCodec.ofFamily(table.family().number()).string(Nft.NFTA_RULE_TABLE, table.name());
        String operation = "list the rules of table " + table;
        NetlinkCalls.attempt(
                () -> socket.stream(
                        operation,
                        request(Nft.NFT_MSG_GETRULE, ofTable),
                        reply -> NftCodec.readWholeRule(table.name(), reply.payload())
                                .ifPresent(rules)),
                Errno.ENOENT);
    }

    public List<NftSet> sets(TableName table) throws NetlinkException {
        return read("sets", table, Nft.NFT_MSG_GETSET, Nft.NFTA_SET_TABLE, each -> Optional.of(NftCodec.readSet(each)));
    }

    /** The elements of a set, in the order of their keys. */
    public List<NftElement> elements(TableName table, NftSet set) throws NetlinkException {
        String operation = "list set " + set.name() + " of table " + table;
        AttributeWriter ofSet = NftCodec.elements(table.family().number(), table.name(), set.name());
        List<NetlinkMessage> replies = dump(operation, Nft.NFT_MSG_GETSETELEM, ofSet);
        List<ByteBuffer> payloads =
                replies.stream().map(NetlinkMessage::payload).toList();
        return NetlinkCalls.decoding(operation, () -> ElementCodec.read(set.ranges(), payloads));
    }

    /** Whether a set or map without ranges has this key. It is false if there is no such table or set. */
    public boolean contains(TableName table, NftSet set, FieldValue key) throws NetlinkException {
        return lookUp(table, set, key).isPresent();
    }

    /** The element with this key in a set whose elements have counters; empty if there is no such key, set or table. */
    public Optional<CountedElement> counted(TableName table, NftSet set, FieldValue key) throws NetlinkException {
        List<NetlinkMessage> replies = lookUp(table, set, key).orElse(List.of());
        return NetlinkCalls.decoding("read a counter of a set", () -> {
            List<CountedElement> found = new ArrayList<>();
            replies.forEach(
                    reply -> ElementCodec.forEach(reply.payload(), each -> found.add(ElementCodec.readCounted(each))));
            return found.stream().findFirst();
        });
    }

    /**
     * Streams the elements of such a set. While packets or programs change the ruleset, an element may be missing or come twice.
     *
     * @param elements must not use this socket
     */
    public void eachCounted(TableName table, NftSet set, Consumer<CountedElement> elements) throws NetlinkException {
        AttributeWriter ofSet = NftCodec.elements(table.family().number(), table.name(), set.name());
        NetlinkCalls.attempt(
                () -> socket.stream(
                        "list set " + set.name() + " of table " + table,
                        request(Nft.NFT_MSG_GETSETELEM, ofSet),
                        reply -> ElementCodec.forEach(
                                reply.payload(), each -> elements.accept(ElementCodec.readCounted(each)))),
                Errno.ENOENT,
                Errno.EAGAIN);
    }

    private Optional<List<NetlinkMessage>> lookUp(TableName table, NftSet set, FieldValue key) throws NetlinkException {
        AttributeWriter question = NftCodec.elements(table.family().number(), table.name(), set.name());
        question.nestFlagged(
                Nft.NFTA_SET_ELEM_LIST_ELEMENTS, list -> ElementCodec.write(set, NftElement.of(key), false, list));
        return NetlinkCalls.ifPresent(
                () -> socket.query(
                        "look up an element of set " + set.name() + " of table " + table,
                        request(Nft.NFT_MSG_GETSETELEM, question)),
                Errno.ENOENT);
    }

    /** The values of the named counters of a table. */
    public List<NftCounter> counters(TableName table) throws NetlinkException {
        return read("counters", table, Nft.NFT_MSG_GETOBJ, Nft.NFTA_OBJ_TABLE, NftCodec::readCounter);
    }

    private <T> List<T> read(
            String what, TableName table, int message, int tableAttribute, Function<ByteBuffer, Optional<T>> decoder)
            throws NetlinkException {
        String operation = "list the " + what + " of table " + table;
        AttributeWriter ofTable = NftCodec.ofFamily(table.family().number()).string(tableAttribute, table.name());
        return read(operation, message, ofTable, decoder);
    }

    private <T> List<T> read(
            String operation, int message, AttributeWriter query, Function<ByteBuffer, Optional<T>> decoder)
            throws NetlinkException {
        List<T> objects = new ArrayList<>();
        try {
            for (NetlinkMessage reply : dump(operation, message, query)) {
                decoder.apply(reply.payload()).ifPresent(objects::add);
            }
        } catch (MalformedMessageException e) {
            throw new NetlinkException(operation, Errno.EPROTO, e);
        }
        return objects;
    }

    /** Returns no messages if there is no such table or set. */
    private List<NetlinkMessage> dump(String operation, int message, AttributeWriter of) throws NetlinkException {
        return NetlinkCalls.ifPresent(() -> socket.dump(operation, request(message, of)), Errno.ENOENT)
                .orElse(List.of());
    }

    @Override
    public void close() {
        socket.close();
    }
}
