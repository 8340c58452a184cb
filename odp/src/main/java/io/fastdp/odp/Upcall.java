package io.fastdp.odp;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * An upcall: a packet that the datapath passes to user space, because no flow matched or an action asked for it.
 * Immutable; owns its bytes.
 *
 * @param type why the packet was passed up
 * @param datapath the datapath that passed it up
 * @param key headers and metadata of the packet
 * @param packet the packet, starting at its Ethernet header; read-only, big endian, position 0
 * @param userData the data given in the action {@link Action.Userspace}
 * @param egressTunnel the outer headers that the packet would get on the tunnel vport that this action named
 * @param hash the packet's hash (Linux 5.5 and newer); passing it back to {@link Packets#execute} makes a tunnel choose
 *     the same UDP source port
 * @param originalLength length in bytes before the packet was truncated; empty if it was not
 */
public record Upcall(
        Type type,
        DatapathIndex datapath,
        FlowKeys key,
        ByteBuffer packet,
        Optional<HexBytes> userData,
        Optional<TunnelKey> egressTunnel,
        OptionalLong hash,
        OptionalInt originalLength) {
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
