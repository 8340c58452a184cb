package io.fastdp.guard.gossip;

import com.google.common.collect.Lists;
import io.fastdp.controller.endpoints.AnnouncementTable;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.mesh.wire.ProtocolException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Announces the addresses that this node holds, and receives those of the other nodes. A change is broadcast as a delta,
 * and the mesh's checksums repair a lost one. Thread-safe; no method blocks.
 */
public final class OwnerGossip extends AnnouncementTable<RankedAddresses> {
    /** Name of the channel. */
    public static final String CHANNEL = "fastdp-owners";

    /** The maximum number of addresses of all nodes. Each of Kubernetes' 150,000 pods has three, which take 72 bytes. */
    private static final int MAX_ADDRESSES = 600_000;

    /** A connection that cannot send loses the oldest updates beyond this number. */
    private static final int MAX_QUEUED = Topology.MOST_PEERS;

    private static final Entry<RankedAddresses> NONE = new Entry<>(OwnerUpdate.WHOLE, RankedAddresses.EMPTY, 0);

    private final Runnable onChange;

    /**
     * Starts with what an earlier agent knew.
     *
     * @param saved the payloads of that agent's {@link #complete} state
     * @param onChange runs on the mesh loop after an update has arrived; must not block
     */
    public OwnerGossip(PeerName self, List<byte[]> saved, InstantSource clock, Runnable onChange) {
        super(
                CHANNEL,
                self,
                clock,
                MAX_ADDRESSES,
                MAX_ADDRESSES + " addresses in all and " + OwnerCodec.MAX_ADDRESSES + " per node");
        this.onChange = onChange;
        saved.forEach(payload -> decode(payload).forEach(this::merge));
    }

    /** Returns the addresses of the other nodes, and forgets expired announcements. */
    public Map<PeerName, RankedAddresses> others() {
        Map<PeerName, RankedAddresses> others = all();
        others.remove(self);
        return others;
    }

    /** Replaces this node's addresses. Returns the message to broadcast, unless the last announcement still holds. */
    public synchronized Optional<GossipData> announce(RankedAddresses addresses) {
        Entry<RankedAddresses> last = entry(self).orElse(NONE);
        return renew(any -> addresses, addresses.size()).flatMap(version -> {
            Map<Address, Long> changes = addresses.changesSince(last.content());
            // Checksums do not pass peers of Weave Net, so a renewal must not depend on an earlier message.
            return changes.isEmpty() || changes.size() >= addresses.size()
                    ? parts(Set.of(self))
                    : batch(List.of(new OwnerUpdate(self, version, last.version(), changes)));
        });
    }

    /** Also relays a delta whose base is missing here, because the peers further on may have it. */
    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        List<OwnerUpdate> updates = decode(payload).stream().filter(this::isNew).toList();
        receive(updates);
        return batch(updates);
    }

    @Override
    public Optional<GossipData> onGossip(byte[] payload) {
        return batch(receive(decode(payload)));
    }

    /** Each node's addresses are unpacked only while they are encoded. */
    @Override
    public synchronized Optional<GossipData> parts(Set<PeerName> owners) {
        List<Supplier<OwnerUpdate>> parts = new ArrayList<>();
        for (PeerName node : owners) {
            entry(node)
                    .ifPresent(known -> parts.add(() -> new OwnerUpdate(
                            node,
                            known.version(),
                            OwnerUpdate.WHOLE,
                            known.content().toMap())));
        }
        return Batch.of(parts);
    }

    private List<OwnerUpdate> decode(byte[] payload) {
        try {
            return OwnerCodec.decode(payload);
        } catch (ProtocolException e) {
            warnOnce(String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    /** Returns the updates that were applied. */
    private List<OwnerUpdate> receive(List<OwnerUpdate> updates) {
        List<OwnerUpdate> applied = updates.stream().filter(this::merge).toList();
        if (!applied.isEmpty()) {
            onChange.run();
        }
        return applied;
    }

    private synchronized boolean merge(OwnerUpdate update) {
        Entry<RankedAddresses> base =
                update.base() == OwnerUpdate.WHOLE ? NONE : entry(update.node()).orElse(NONE);
        if (!isNew(update) || update.base() != base.version()) {
            return false;
        }
        RankedAddresses next = base.content().with(update.ranks());
        if (next.size() > OwnerCodec.MAX_ADDRESSES) {
            refuse(update.node());
            return false;
        }
        return accept(update.node(), new Entry<>(update.version(), next, next.size()));
    }

    private boolean isNew(OwnerUpdate update) {
        return isNew(update.node(), update.version());
    }

    private static Optional<GossipData> batch(List<OwnerUpdate> updates) {
        return Batch.of(updates.stream()
                .<Supplier<OwnerUpdate>>map(update -> () -> update)
                .toList());
    }

    /** Updates that are queued for a neighbour, in order. */
    private record Batch(List<Supplier<OwnerUpdate>> updates) implements GossipData {
        static Optional<GossipData> of(List<Supplier<OwnerUpdate>> updates) {
            return updates.isEmpty() ? Optional.empty() : Optional.of(new Batch(updates));
        }

        @Override
        public List<byte[]> encode() {
            return OwnerCodec.encode(Lists.transform(updates, Supplier::get));
        }

        @Override
        public GossipData merge(GossipData later) {
            List<Supplier<OwnerUpdate>> all = new ArrayList<>(updates);
            if (later instanceof Batch batch) {
                all.addAll(batch.updates);
            }
            return new Batch(List.copyOf(all.subList(Math.max(0, all.size() - MAX_QUEUED), all.size())));
        }
    }
}
