package io.fastdp.fixed.gossip;

import com.google.common.primitives.Bytes;
import io.fastdp.controller.endpoints.AnnouncementTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import java.nio.charset.StandardCharsets;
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

    /** Returns the other nodes' announcements for {@link #restore}. Each is one line of JSON. */
    public byte[][] toLines() {
        return all().values().stream()
                .filter(each -> !each.node().equals(self))
                .map(each -> Bytes.concat(each.encode(), new byte[] {'\n'}))
                .toArray(byte[][]::new);
    }

    /** Adds the announcements that the previous agent saved, unless they have expired. An absent node cannot repeat its own. */
    public void restore(byte[] lines) {
        new String(lines, StandardCharsets.UTF_8).lines().forEach(line -> merge(line.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return onGossip(payload);
    }

    @Override
    public synchronized Optional<GossipData> onGossip(byte[] payload) {
        Optional<Announcement> news = merge(payload);
        news.ifPresent(each -> onChange.run());
        return news.flatMap(each -> parts(Set.of(each.node())));
    }

    /** Returns the announcement if it is new. */
    private Optional<Announcement> merge(byte[] payload) {
        Optional<Announcement> read = Announcement.decode(payload);
        if (read.isEmpty()) {
            warnOnce("it is malformed");
        }
        return read.filter(each -> accept(each.node(), new Entry<>(each.version(), each, payload.length)));
    }

    @Override
    public synchronized Optional<GossipData> parts(Set<PeerName> owners) {
        Map<PeerName, Announcement> known = new HashMap<>();
        owners.forEach(node -> entry(node).ifPresent(it -> known.put(node, it.content())));
        return known.isEmpty() ? Optional.empty() : Optional.of(new Batch(known));
    }
}
