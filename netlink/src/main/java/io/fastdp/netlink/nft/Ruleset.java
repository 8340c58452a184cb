package io.fastdp.netlink.nft;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot of all nftables chains and rules in a network namespace, from any program, including iptables-nft.
 * Immutable.
 *
 * @param chains the chains with their rules, keyed by table and then by chain name
 */
public record Ruleset(Map<TableName, Map<String, Chain>> chains) {
    /** {@code NFTA_HOOK_DEVS} of linux/netfilter/nf_tables.h. */
    private static final int HOOK_DEVICES = 4;

    public Ruleset {
        chains = Map.copyOf(chains);
    }

    /**
     * Where packets enter a chain.
     *
     * @param hook number of the kernel, whose meaning depends on the family of the table
     * @param priority chains of one hook run from the lowest to the highest, whatever their tables
     * @param isNat whether it translates addresses, and so sees only packets that open connections
     * @param drops whether its policy drops packets that no rule accepts
     * @param devices whose packets enter, where the hook is one of devices
     */
    public record Entry(int hook, int priority, boolean isNat, boolean drops, List<String> devices) {}

    /**
     * A chain with its rules in their order.
     *
     * @param entry absent: by jumps only
     */
    public record Chain(TableName table, String name, Optional<Entry> entry, List<Rule> rules) {}

    /**
     * A rule, which is decoded when it is asked for: there may be 100,000.
     *
     * @param handle by which the program nft names it, too
     */
    public record Rule(long handle, ByteBuffer content) {
        /** Decodes the rule's expressions. */
        public List<NftExpression> expressions() {
            return NftExpression.readAll(AttributeReader.of(content));
        }

        /** How many packets the rule has matched; empty if it has no counter. */
        public Optional<Long> packets() {
            return expressions().stream()
                    .filter(each -> each.name().equals("counter"))
                    .map(each -> AttributeReader.of(each.attributes()))
                    .filter(counter -> counter.seek(Nft.NFTA_COUNTER_PACKETS))
                    .map(AttributeReader::be64)
                    .findFirst();
        }
    }

    /** No rules at all. */
    public static Ruleset empty() {
        return new Ruleset(Map.of());
    }

    /**
     * Reads the ruleset from the kernel.
     *
     * @throws NetlinkException EPERM without CAP_NET_ADMIN
     */
    public static Ruleset read(NetlinkKernel kernel) throws NetlinkException {
        String operation = "list all rules of nftables";
        AttributeWriter all = NftCodec.ofFamily(Nft.NFPROTO_UNSPEC);
        try (NetlinkSocket socket = NetlinkSocket.open(kernel, NetlinkProtocol.NETFILTER)) {
            Map<TableName, Map<String, Chain>> chains = new HashMap<>();
            for (NetlinkMessage reply : socket.dump(operation, NftCodec.request(Nft.NFT_MSG_GETCHAIN, all))) {
                chain(reply.payload())
                        .ifPresent(chain -> chains.computeIfAbsent(chain.table(), table -> new HashMap<>())
                                .put(chain.name(), chain));
            }
            for (NetlinkMessage reply : socket.dump(operation, NftCodec.request(Nft.NFT_MSG_GETRULE, all))) {
                rule(reply.payload(), chains);
            }
            return new Ruleset(chains);
        } catch (MalformedMessageException e) {
            throw new NetlinkException(operation, Errno.EPROTO, e);
        } catch (NetlinkException e) {
            if (NftErrors.isUnsupported(e)) {
                return empty();
            }
            throw e;
        }
    }

    private static Optional<Chain> chain(ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        String table = "";
        String name = "";
        AttributeReader hook = null;
        boolean drops = false;
        boolean isNat = false;
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_CHAIN_TABLE -> table = from.string();
                case Nft.NFTA_CHAIN_NAME -> name = from.string();
                case Nft.NFTA_CHAIN_HOOK -> hook = from.nested();
                case Nft.NFTA_CHAIN_TYPE -> isNat = from.string().equals("nat");
                case Nft.NFTA_CHAIN_POLICY -> drops = from.be32() == Nft.NF_DROP;
                default -> {
                    // handle, counters
                }
            }
        }
        Optional<Entry> entry = hook == null ? Optional.empty() : Optional.of(entry(hook, isNat, drops));
        Optional<NftFamily> family = NftFamily.of(NetfilterMessage.family(payload));
        return family.isEmpty()
                ? Optional.empty()
                : Optional.of(new Chain(new TableName(family.get(), table), name, entry, new ArrayList<>()));
    }

    private static Entry entry(AttributeReader from, boolean isNat, boolean drops) {
        int hook = 0;
        int priority = 0;
        List<String> devices = new ArrayList<>();
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_HOOK_HOOKNUM -> hook = from.be32();
                case Nft.NFTA_HOOK_PRIORITY -> priority = from.be32();
                case Nft.NFTA_HOOK_DEV -> devices.add(from.string());
                case HOOK_DEVICES -> {
                    AttributeReader list = from.nested();
                    while (list.next()) {
                        devices.add(list.string());
                    }
                }
                default -> {
                    // of newer kernels
                }
            }
        }
        return new Entry(
                hook, priority, isNat, drops, devices.stream().distinct().toList());
    }

    private static void rule(ByteBuffer payload, Map<TableName, Map<String, Chain>> chains) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        String table = "";
        String chain = "";
        long handle = 0;
        ByteBuffer content = ByteBuffer.allocate(0);
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_RULE_TABLE -> table = from.string();
                case Nft.NFTA_RULE_CHAIN -> chain = from.string();
                case Nft.NFTA_RULE_HANDLE -> handle = from.be64();
                case Nft.NFTA_RULE_EXPRESSIONS -> content = from.buffer();
                default -> {
                    // comments
                }
            }
        }
        Optional<NftFamily> family = NftFamily.of(NetfilterMessage.family(payload));
        if (family.isPresent()) {
            Chain found = chains.getOrDefault(new TableName(family.get(), table), Map.of())
                    .get(chain);
            if (found != null) {
                found.rules().add(new Rule(handle, content));
            }
        }
    }

    /** The chains that packets enter at a hook, in the order in which they do; the number of a hook depends on the family. */
    public List<Chain> at(Set<NftFamily> families, int hook) {
        return chains.entrySet().stream()
                .filter(table -> families.contains(table.getKey().family()))
                .flatMap(table -> table.getValue().values().stream())
                .filter(chain ->
                        chain.entry().filter(entry -> entry.hook() == hook).isPresent())
                .sorted(Comparator.comparingInt(
                        chain -> chain.entry().orElseThrow().priority()))
                .toList();
    }
}
