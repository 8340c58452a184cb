package io.fastdp.netlink.nft;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One expression of an nftables rule. It loads packet data into a register, compares a register, or acts on the packet.
 * A failed comparison ends the rule. Immutable; equal by kind and attributes.
 *
 * @param name the kind, as the kernel calls it
 * @param attributes its arguments, as in {@code NFTA_EXPR_DATA}; the kernel may add default values
 */
public record NftExpression(String name, ByteBuffer attributes) {
    public NftExpression {
        attributes = attributes.slice().asReadOnlyBuffer().order(ByteOrder.nativeOrder());
    }

    /** A read-only view with position 0, in native byte order. */
    @Override
    public ByteBuffer attributes() {
        return attributes.duplicate().order(ByteOrder.nativeOrder());
    }

    private static NftExpression of(String name, Consumer<AttributeWriter> content) {
        AttributeWriter writer = new AttributeWriter();
        content.accept(writer);
        return new NftExpression(name, writer.toByteBuffer());
    }

    /** Loads metadata of the packet into the register; key: {@code enum nft_meta_keys}. */
    static NftExpression meta(int key) {
        return meta(key, Nft.NFT_REG_1);
    }

    /** The same into another register. */
    static NftExpression meta(int key, int register) {
        return of("meta", to -> to.be32(1, register).be32(2, key));
    }

    /** Sets metadata of the packet from the register; key: {@code enum nft_meta_keys}. */
    static NftExpression setMeta(int key) {
        return of("meta", to -> to.be32(2, key).be32(3, Nft.NFT_REG_1));
    }

    /** Loads a constant into the register. */
    static NftExpression constant(byte[] value) {
        return of(
                "immediate",
                to -> to.be32(Nft.NFTA_IMMEDIATE_DREG, Nft.NFT_REG_1)
                        .nestFlagged(Nft.NFTA_IMMEDIATE_DATA, data -> data.bytes(Nft.NFTA_DATA_VALUE, value)));
    }

    /** Loads octets of the packet into the register. */
    static NftExpression payload(int header, int offset, int length) {
        return payload(header, offset, length, Nft.NFT_REG_1);
    }

    /** The same into another register. */
    static NftExpression payload(int header, int offset, int length, int register) {
        return of(
                "payload",
                to -> to.be32(1, register).be32(2, header).be32(3, offset).be32(4, length));
    }

    /** Loads octets of an IPv6 extension header into a register; the rule ends if the packet has no such header. */
    static NftExpression extensionHeader(int type, int offset, int length, int register) {
        return of(
                "exthdr", to -> to.be32(1, register).u8(2, type).be32(3, offset).be32(4, length));
    }

    /** Ands the register with the mask. */
    static NftExpression and(byte[] mask) {
        return andThenXor(mask, new byte[mask.length]);
    }

    /** The same in another register. */
    static NftExpression and(byte[] mask, int register) {
        return andThenXor(mask, new byte[mask.length], register);
    }

    /** Sets bits of a number in host order. */
    static NftExpression or(int bits, int register) {
        return andThenXor(NftSequences.host(~bits), NftSequences.host(bits), register);
    }

    /** Ands the register with the mask, and then inverts some bits. */
    static NftExpression andThenXor(byte[] mask, byte[] turned) {
        return andThenXor(mask, turned, Nft.NFT_REG_1);
    }

    private static NftExpression andThenXor(byte[] mask, byte[] turned, int register) {
        return of(
                "bitwise",
                to -> to.be32(1, register)
                        .be32(2, register)
                        .be32(3, mask.length)
                        .nestFlagged(4, value -> value.bytes(Nft.NFTA_DATA_VALUE, mask))
                        .nestFlagged(5, value -> value.bytes(Nft.NFTA_DATA_VALUE, turned)));
    }

    /** Matches if the register equals the value, or if it does not. */
    static NftExpression compare(boolean is, byte[] value) {
        return of(
                "cmp",
                to -> to.be32(1, Nft.NFT_REG_1)
                        .be32(2, is ? Nft.NFT_CMP_EQ : Nft.NFT_CMP_NEQ)
                        .nestFlagged(3, data -> data.bytes(Nft.NFTA_DATA_VALUE, value)));
    }

    /** Matches if the register is in an inclusive range, or if it is not. */
    static NftExpression between(boolean is, byte[] first, byte[] last) {
        return of(
                "range",
                to -> to.be32(1, Nft.NFT_REG_1)
                        .be32(2, is ? Nft.NFT_RANGE_EQ : Nft.NFT_RANGE_NEQ)
                        .nestFlagged(3, data -> data.bytes(Nft.NFTA_DATA_VALUE, first))
                        .nestFlagged(4, data -> data.bytes(Nft.NFTA_DATA_VALUE, last)));
    }

    /** Loads a property of the packet's connection into a register; key: {@code enum nft_ct_keys}. */
    static NftExpression connection(int key, int register) {
        return of("ct", to -> to.be32(1, register).be32(2, key));
    }

    /** Sets a property of the packet's connection from the register; key: {@code enum nft_ct_keys}. */
    static NftExpression setConnection(int key) {
        return of("ct", to -> to.be32(2, key).be32(4, Nft.NFT_REG_1));
    }

    /** Loads a part of the tuple with which the packet's connection was opened; key: {@code enum nft_ct_keys}. */
    static NftExpression original(int key) {
        return original(key, Nft.NFT_REG_1);
    }

    /** The same into another register. */
    static NftExpression original(int key, int register) {
        return of("ct", to -> to.be32(1, register).be32(2, key).u8(3, 0)); // IP_CT_DIR_ORIGINAL
    }

    /**
     * Writes the register into the packet, and corrects a checksum.
     *
     * @param checksum its offset in the same header; 0 = that header has none
     * @param isAddress whether the checksum of TCP or UDP depends on it
     */
    static NftExpression write(int header, int offset, int length, int checksum, boolean isAddress) {
        return of(
                "payload",
                to -> to.be32(5, Nft.NFT_REG_1)
                        .be32(2, header)
                        .be32(3, offset)
                        .be32(4, length)
                        .be32(6, checksum == 0 ? Nft.NFT_PAYLOAD_CSUM_NONE : Nft.NFT_PAYLOAD_CSUM_INET)
                        .be32(7, checksum)
                        .be32(8, isAddress ? Nft.NFT_PAYLOAD_L4CSUM_PSEUDOHDR : 0));
    }

    /** Drops the packet and answers it with a TCP reset. */
    static NftExpression resetTcp() {
        return of("reject", to -> to.be32(1, Nft.NFT_REJECT_TCP_RST).u8(2, 0));
    }

    /** Loads the state of the packet's connection into the register. */
    static NftExpression connectionState() {
        return connection(Nft.NFT_CT_STATE, Nft.NFT_REG_1);
    }

    /**
     * Loads the type of an address of the packet, as seen from this host, into a register: {@code RTN_} of rtnetlink.
     */
    static NftExpression addressType(int ofWhich, int register) {
        return of(
                "fib",
                to -> to.be32(1, register).be32(2, Nft.NFT_FIB_RESULT_ADDRTYPE).be32(3, ofWhich));
    }

    /** Loads the type of its source address into the register. */
    static NftExpression sourceType() {
        return addressType(Nft.NFTA_FIB_F_SADDR, Nft.NFT_REG_1);
    }

    /** Matches if the register is in the set. */
    static NftExpression in(String set) {
        return of("lookup", to -> to.string(1, set).be32(2, Nft.NFT_REG_1));
    }

    /** Matches if the key in this and the following registers is not in the set. */
    static NftExpression notIn(String set) {
        return of("lookup", to -> to.string(1, set).be32(2, Nft.NFT_REG_1).be32(5, Nft.NFT_LOOKUP_F_INV));
    }

    /** Looks up a verdict in a map by the register and those after it; the rule ends if there is none. */
    static NftExpression verdictFrom(String map) {
        return of("lookup", to -> to.string(1, map).be32(2, Nft.NFT_REG_1).be32(3, Nft.NFT_REG_VERDICT));
    }

    /** Looks up a value in a map by the register and those after it, and loads it; the rule ends if there is none. */
    static NftExpression valueFrom(String map) {
        return of(
                "lookup",
                to -> to.string(Nft.NFTA_LOOKUP_SET, map)
                        .be32(Nft.NFTA_LOOKUP_SREG, Nft.NFT_REG_1)
                        .be32(Nft.NFTA_LOOKUP_DREG, Nft.NFT_REG_1));
    }

    /** Sends the frame through the link whose index is in the register. */
    static NftExpression forward() {
        return of("fwd", to -> to.be32(Nft.NFTA_FWD_SREG_DEV, Nft.NFT_REG_1));
    }

    static NftExpression verdict(NftVerdict verdict) {
        return of("immediate", to -> to.be32(1, Nft.NFT_REG_VERDICT).nestFlagged(2, verdict::writeTo));
    }

    static NftExpression masquerade() {
        return of("masq", to -> {});
    }

    static NftExpression redirect() {
        return of("redir", to -> {});
    }

    /** Loads a property of the packet's route into a register; key: {@code enum nft_rt_keys}. */
    static NftExpression route(int key, int register) {
        return of("rt", to -> to.be32(1, register).be32(2, key));
    }

    /** Translates an address of the packet's connection to that in the register; type: {@code enum nft_nat_types}. */
    static NftExpression nat(int type, NftFamily family) {
        return of(
                "nat",
                to -> to.be32(Nft.NFTA_NAT_TYPE, type)
                        .be32(Nft.NFTA_NAT_FAMILY, family.number())
                        .be32(Nft.NFTA_NAT_REG_ADDR_MIN, Nft.NFT_REG_1));
    }

    static NftExpression notrack() {
        return of("notrack", to -> {});
    }

    /** Adds the key in this and the following registers to a set, or restarts the timeout of its element. */
    static NftExpression renew(String set) {
        return of(
                "dynset",
                to -> to.string(Nft.NFTA_DYNSET_SET_NAME, set)
                        .be32(Nft.NFTA_DYNSET_OP, Nft.NFT_DYNSET_OP_UPDATE)
                        .be32(Nft.NFTA_DYNSET_SREG_KEY, Nft.NFT_REG_1));
    }

    /** Like {@link #renew(String)}, and evaluates the element's own copy of a stateful expression. */
    static NftExpression renew(String set, NftExpression state) {
        return of(
                "dynset",
                to -> to.putBytes(renew(set).attributes()).nestFlagged(Nft.NFTA_DYNSET_EXPR, state::writeContent));
    }

    /** Looks up a counter in a map by the register and those after it, and counts; the rule ends if there is none. */
    static NftExpression counterFrom(String map) {
        return of(
                "objref", to -> to.be32(Nft.NFTA_OBJREF_SET_SREG, Nft.NFT_REG_1).string(Nft.NFTA_OBJREF_SET_NAME, map));
    }

    static NftExpression log(int group) {
        return of("log", to -> to.be16(1, group));
    }

    static NftExpression log(int group, int snapLength, String prefix) {
        return of("log", to -> to.be16(1, group).string(2, prefix).be32(3, snapLength));
    }

    /** Counts packets and octets in the rule itself. */
    static NftExpression counter() {
        return of("counter", to -> to.be64(Nft.NFTA_COUNTER_BYTES, 0).be64(Nft.NFTA_COUNTER_PACKETS, 0));
    }

    /** Counts them in a counter of the table. */
    static NftExpression counter(String name) {
        return of("objref", to -> to.be32(1, Nft.NFT_OBJECT_COUNTER).string(2, name));
    }

    /** Matches up to this many packets per second, with a burst allowance. */
    static NftExpression limit(int perSecond, int burst) {
        return of("limit", to -> to.be64(1, perSecond).be64(2, 1).be32(3, burst));
    }

    /** Matches up to this many octets per second. */
    static NftExpression limitOctets(int perSecond) {
        return of("limit", to -> to.be64(1, perSecond).be64(2, 1).be32(4, 1)); // NFT_LIMIT_PKT_BYTES
    }

    static NftExpression queue(int number) {
        return of("queue", to -> to.be16(1, number));
    }

    /** The NFQUEUE target of iptables in revision 3: {@code struct xt_NFQ_info_v3} with one queue and no flags. */
    static NftExpression queueTarget(int number) {
        ByteBuffer info = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        info.putShort((short) number).putShort((short) 1);
        return of("target", to -> to.string(1, "NFQUEUE").be32(2, 3).bytes(3, info.array()));
    }

    /** Whether it drops or rejects the packet. */
    boolean refuses() {
        return name.equals("reject") || (name.equals("immediate") && isDrop(AttributeReader.of(attributes())));
    }

    private static boolean isDrop(AttributeReader immediate) {
        AttributeReader data = immediate.seek(Nft.NFTA_IMMEDIATE_DATA) ? immediate.nested() : immediate;
        AttributeReader verdict = data.seek(Nft.NFTA_DATA_VERDICT) ? data.nested() : data;
        return verdict.seek(Nft.NFTA_VERDICT_CODE) && verdict.be32() == Nft.NF_DROP;
    }

    /** The verdict, if this expression has one. */
    Optional<NftVerdict> verdict() {
        AttributeReader data = AttributeReader.of(attributes());
        if (!name.equals("immediate") || !data.seek(Nft.NFTA_IMMEDIATE_DATA)) {
            return Optional.empty();
        }
        AttributeReader verdict = data.nested();
        return verdict.seek(Nft.NFTA_DATA_VERDICT) ? Optional.of(NftVerdict.read(verdict.nested())) : Optional.empty();
    }

    /** The name of the verdict map, if this expression uses one. */
    Optional<String> verdictMap() {
        boolean decides = number(Nft.NFTA_LOOKUP_DREG, -1) == Nft.NFT_REG_VERDICT;
        AttributeReader set = AttributeReader.of(attributes());
        return name.equals("lookup") && decides && set.seek(Nft.NFTA_LOOKUP_SET)
                ? Optional.of(set.string())
                : Optional.empty();
    }

    /** Puts a value into a register, if it does that. */
    void loadTo(Map<Integer, byte[]> registers) {
        AttributeReader data = AttributeReader.of(attributes());
        if (name.equals("immediate") && data.seek(Nft.NFTA_IMMEDIATE_DATA)) {
            AttributeReader value = data.nested();
            if (value.seek(Nft.NFTA_DATA_VALUE)) {
                registers.put(number(Nft.NFTA_IMMEDIATE_DREG, 0), value.bytes());
            }
        }
    }

    /** The address and port of destination NAT, if this expression performs it. */
    Optional<InetSocketAddress> newDestination(Map<Integer, byte[]> registers) {
        byte[] address = registers.get(number(Nft.NFTA_NAT_REG_ADDR_MIN, 0));
        byte[] port = registers.get(number(Nft.NFTA_NAT_REG_PROTO_MIN, 0));
        if (!name.equals("nat")
                || number(Nft.NFTA_NAT_TYPE, 0) != Nft.NFT_NAT_DNAT
                || address == null
                || port == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(new InetSocketAddress(
                    InetAddress.getByAddress(address), ByteBuffer.wrap(port).getShort() & 0xffff));
        } catch (UnknownHostException | BufferUnderflowException e) {
            return Optional.empty(); // of another kind
        }
    }

    private int number(int attribute, int otherwise) {
        AttributeReader reader = AttributeReader.of(attributes());
        return reader.seek(attribute) && reader.length() == Integer.BYTES ? reader.be32() : otherwise;
    }

    void writeTo(AttributeWriter list) {
        list.nestFlagged(Nft.NFTA_LIST_ELEM, this::writeContent);
    }

    private void writeContent(AttributeWriter to) {
        to.string(Nft.NFTA_EXPR_NAME, name).nestFlagged(Nft.NFTA_EXPR_DATA, data -> data.putBytes(attributes()));
    }

    /** Reads the content of {@code NFTA_RULE_EXPRESSIONS}. */
    static List<NftExpression> readAll(AttributeReader list) {
        List<NftExpression> expressions = new ArrayList<>();
        while (list.next()) {
            expressions.add(read(list.nested()));
        }
        return expressions;
    }

    private static NftExpression read(AttributeReader from) {
        String name = "";
        ByteBuffer attributes = ByteBuffer.allocate(0);
        while (from.next()) {
            switch (from.type()) {
                case Nft.NFTA_EXPR_NAME -> name = from.string();
                case Nft.NFTA_EXPR_DATA -> attributes = from.buffer();
                default -> {
                    // of newer kernels
                }
            }
        }
        return new NftExpression(name, attributes);
    }
}
