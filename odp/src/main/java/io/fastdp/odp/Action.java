package io.fastdp.odp;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.MacAddress;
import java.util.List;
import java.util.Optional;

/**
 * An action of an Open vSwitch datapath flow, with one immutable record for each kind in linux/openvswitch.h. The
 * actions of a list run in order on one packet; the empty list drops it.
 *
 * <p>32-bit numbers are unsigned.
 */
public sealed interface Action {
    /** Puts the whole attribute. */
    default void writeTo(AttributeWriter writer) {
        ActionCodec.put(this, writer);
    }

    /**
     * Decodes a list of actions; unknown kinds are returned as {@link Unknown}.
     *
     * @throws io.fastdp.netlink.MalformedMessageException if the bytes are not a list of actions
     */
    static List<Action> readAll(AttributeReader nest) {
        return ActionCodec.readAll(nest);
    }

    /**
     * Sends the packet in its current state to a vport, even the one it came from. It is dropped if the vport does not
     * exist.
     */
    record Output(VportNumber port) implements Action {
        @Override
        public boolean equals(Object other) {
            return other instanceof Output that && port.equals(that.port);
        }

        @Override
        public int hashCode() {
            return port.hashCode();
        }
    }

    /**
     * Sends the packet to user space as an {@link Upcall} of type ACTION.
     *
     * @param portId netlink port id of the receiving socket; ignored by datapaths that dispatch upcalls per CPU
     * @param userData opaque data that the kernel adds to the upcall; empty for none
     * @param egressTunnelPort a tunnel vport whose outer headers the upcall shall describe
     * @param withActions whether the upcall shall hold the flow's actions
     */
    record Userspace(int portId, HexBytes userData, Optional<VportNumber> egressTunnelPort, boolean withActions)
            implements Action {
        /** Creates the action without optional attributes. */
        public Userspace(int portId) {
            this(portId, HexBytes.EMPTY, Optional.empty(), false);
        }
    }

    /** Sets the outer headers for later outputs to tunnel vports. Destination and ttl must be set. */
    record SetTunnel(TunnelKey tunnel) implements Action {
        @Override
        public boolean equals(Object other) {
            return other instanceof SetTunnel that && tunnel.equals(that.tunnel);
        }

        @Override
        public int hashCode() {
            return tunnel.hashCode();
        }
    }

    /** Overwrites a header or metadata field; which ones the kernel accepts depends on the match. */
    record Set(FlowKey key) implements Action {
        public Set {
            if (key instanceof FlowKey.Tunnel) {
                throw new IllegalArgumentException("use SetTunnel for " + key);
            }
        }
    }

    /** Overwrites the bits of a field that the mask has (Linux 4.0 and newer); not for tunnels. */
    record SetMasked(FlowKey key, FlowKey mask) implements Action {
        public SetMasked {
            if (key.attribute() != mask.attribute()) {
                throw new IllegalArgumentException("the mask " + mask + " does not fit the key " + key);
            }
        }
    }

    /** Adds a VLAN tag; bit 0x1000 of the control information must be set. */
    record PushVlan(int tpid, int tci) implements Action {}

    /** Removes the outermost VLAN tag. */
    record PopVlan() implements Action {}

    /** Runs the actions on a copy of some packets: {@code probability} of 2³²−1. */
    record Sample(int probability, List<Action> actions) implements Action {
        public Sample {
            actions = List.copyOf(actions);
        }
    }

    /** Looks the packet up again, with this id in its key. */
    record Recirc(int id) implements Action {}

    /** Computes a hash into {@link FlowKey.DpHash}; algorithms are {@code OVS_HASH_ALG_…}. */
    record Hash(int algorithm, int basis) implements Action {}

    /** Adds an MPLS label stack entry and makes this the EtherType. */
    record PushMpls(int entry, int etherType) implements Action {}

    /** Removes an MPLS label stack entry and makes this the EtherType. */
    record PopMpls(int etherType) implements Action {}

    /** Passes the packet through connection tracking. */
    record Ct(Conntrack conntrack) implements Action {}

    /** Truncates the packet to this many bytes, at least 14, in the next output only. */
    record Trunc(int maxLength) implements Action {}

    /** Puts an Ethernet header before a layer-3 packet. */
    record PushEth(MacAddress src, MacAddress dst) implements Action {}

    /** Removes the Ethernet header. */
    record PopEth() implements Action {}

    /** Clears the result of connection tracking. */
    record CtClear() implements Action {}

    /** Puts a network service header before the packet. */
    record PushNsh(FlowKey.Nsh header) implements Action {}

    /** Removes the network service header. */
    record PopNsh() implements Action {}

    /** Drops the packet if it exceeds this meter; a meter that does not exist lets all pass. */
    record Meter(int id) implements Action {}

    /** Runs the actions on a copy of the packet. */
    record Clone(List<Action> actions) implements Action {
        public Clone {
            actions = List.copyOf(actions);
        }
    }

    /** Runs one of two lists, by the packet's length in bytes. */
    record CheckPacketLength(int length, List<Action> ifGreater, List<Action> otherwise) implements Action {
        public CheckPacketLength {
            ifGreater = List.copyOf(ifGreater);
            otherwise = List.copyOf(otherwise);
        }
    }

    /** Puts an MPLS label stack entry, before the Ethernet header unless flag 1 is set. */
    record AddMpls(int entry, int etherType, int flags) implements Action {}

    /** Decrements the IP time to live; runs the actions instead of what follows when it expires. */
    record DecTtl(List<Action> ifExpired) implements Action {
        public DecTtl {
            ifExpired = List.copyOf(ifExpired);
        }
    }

    /** Drops the packet and says why (Linux 6.6 and newer); elsewhere an empty list does. */
    record ExplicitDrop(int reason) implements Action {}

    /** Hands the packet to the psample group (Linux 6.11 and newer). */
    record Psample(int group, HexBytes cookie) implements Action {}

    /** A kind this program does not know, kept as it is so that it can be printed and sent back. */
    record Unknown(int attribute, HexBytes payload) implements Action {}
}
