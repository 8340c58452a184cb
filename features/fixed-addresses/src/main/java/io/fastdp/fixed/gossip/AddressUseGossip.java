package io.fastdp.fixed.gossip;

import io.fastdp.controller.endpoints.AnnouncementTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Keeps the newest {@link Announcement} of each node. Thread-safe; never blocks. */
public final class AddressUseGossip extends AnnouncementTable<Announcement> {
    public static final String CHANNEL = "fastdp-fixed";

    /** The limit for the payloads of all nodes, which is enough for 50,000 pods. */
    private static final int MAX_BYTES = 8 << 20;

    private final Runnable onChange;

    private record Batch(Map<PeerName, Announcement> all) implements GossipData {
        @Override
        public List<byte[]> encode() {
            return all.values().stream().map(Announcement::encode).toList();
        }

        @Override
        public GossipData merge(GossipData later) {
            Map<PeerName, Announcement> both = new HashMap<>(all);
            both.putAll(((Batch) later).all());
            return new Batch(both);
        }
    }

    /** Starts without announcements. The action runs on the mesh loop after one has arrived, and must not block. */
    public AddressUseGossip(PeerName self, InstantSource clock, Runnable onChange) {
        super(CHANNEL, self, clock, MAX_BYTES, MAX_BYTES + " bytes");
        this.onChange = onChange;
    }

    /** Replaces this node's announcement, and returns the message to broadcast if it has changed or is due for renewal. */
    public synchronized Optional<GossipData> announce(long run, Cidr range, Set<AddressUse> uses) {
        return renew(version -> new Announcement(self, run, version, range, uses), 0)
                .flatMap(any -> parts(Set.of(self)));
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return onGossip(payload);
    }

    @Override
    public synchronized Optional<GossipData> onGossip(byte[] payload) {
        Optional<Announcement> read = Announcement.decode(payload);
        if (read.isEmpty()) {
            warnOnce("it is malformed");
        }
        Optional<Announcement> news =
                read.filter(each -> accept(each.node(), new Entry<>(each.version(), each, payload.length)));
        news.ifPresent(each -> onChange.run());
        return news.flatMap(each -> parts(Set.of(each.node())));
    }

    @Override
    public synchronized Optional<GossipData> parts(Set<PeerName> owners) {
        Map<PeerName, Announcement> known = new HashMap<>();
        owners.forEach(node -> entry(node).ifPresent(it -> known.put(node, it.content())));
        return known.isEmpty() ? Optional.empty() : Optional.of(new Batch(known));
    }
}
