package io.fastdp.controller.forwarding.routing;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.odp.Action;
import io.fastdp.odp.Flow;
import io.fastdp.odp.VportNumber;
import io.fastdp.sleeve.forwarder.TunnelTags;
import java.util.Collection;
import java.util.Optional;

/**
 * The VXLAN network identifier (VNI) of a frame, which names the peer where the frame entered the overlay and the peer
 * where it should leave. Each peer is represented by its 12-bit short id: the source in bits 0..11, the destination in
 * bits 12..23. Immutable.
 *
 * @param source short id of the peer where the frame entered the overlay
 * @param destination short id of the peer it is for
 */
public record TunnelId(ShortId source, ShortId destination) {
    /** The bit by which the datapath marks a tag as present; priority 0. */
    private static final int TAG_PRESENT = 0x1000;

    private static final int BITS = 12;
    private static final int MASK = (1 << BITS) - 1;

    /** Splits the low 24 bits of a tunnel id as the kernel reports it; higher bits never occur on a VXLAN vport. */
    public static TunnelId of(long value) {
        return new TunnelId(ShortId.of((int) value & MASK), ShortId.of((int) (value >>> BITS) & MASK));
    }

    /**
     * The peer that sends by these flows: the most frequent source in tunnel ids for frames that did not arrive by a
     * tunnel. Empty if no flow has such an id.
     *
     * @param tunnels vports whose frames are relayed ones
     */
    public static Optional<ShortId> sender(Iterable<Flow> flows, Collection<VportNumber> tunnels) {
        Multiset<ShortId> sources = HashMultiset.create();
        for (Flow flow : flows) {
            if (flow.match().inPort().filter(tunnels::contains).isEmpty()) {
                flow.actions().forEach(action -> {
                    if (action instanceof Action.SetTunnel encapsulation) {
                        sources.add(of(encapsulation.tunnel().id()).source());
                    }
                });
            }
        }
        return Multisets.copyHighestCountFirst(sources).stream().findFirst();
    }

    /** The tunnel id as the datapath uses it. */
    public long value() {
        return source.value() | (long) destination.value() << BITS;
    }

    /** The id of frames in the other direction. */
    public TunnelId reverse() {
        return new TunnelId(destination, source);
    }

    /** Whether both ends have the same short id. No frames between two peers have such an id. */
    public boolean isLoop() {
        return source.equals(destination);
    }

    /** Adds the id to a frame as {@link TunnelTags}, behind the MAC addresses. */
    public ImmutableList<Action> push() {
        return ImmutableList.of(push(destination.value()), push(source.value()));
    }

    private static Action push(int number) {
        return new Action.PushVlan(TunnelTags.SERVICE, TAG_PRESENT | number);
    }
}
