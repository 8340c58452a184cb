package io.fastdp.odp;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * An upcall: a packet that the datapath passes to user space, because no flow matched or an action asked for it.
 * Immutable; owns its bytes.
 *
 * @param type why the packet was passed up
 * @param datapath the datapath that passed it up
 * @param key headers and metadata of the packet
 * @param packet the packet, starting at its Ethernet header; read-only, big endian, position 0
 * @param hash the packet's hash (Linux 5.5 and newer); passing it back to {@link Packets#execute} makes a tunnel choose
 *     the same UDP source port
 */
public record Upcall(Type type, DatapathIndex datapath, FlowKeys key, ByteBuffer packet, OptionalLong hash) {
    /** Why a packet comes to user space. */
    public enum Type {
        /** No flow matched. */
        MISS,
        /** A flow's action sent it. */
        ACTION
    }

    public Upcall {
        packet = packet.asReadOnlyBuffer();
    }

    /** A read-only view with position 0. */
    @Override
    public ByteBuffer packet() {
        return packet.duplicate();
    }
}
