package io.fastdp.controller.ports;

import com.google.common.primitives.Bytes;
import io.fastdp.controller.endpoints.AnnouncementTable;
import io.fastdp.controller.ports.PortPlan.Ports;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the newest {@link HostAddresses} of each node. They are a node's own claim, so they may block packets but never
 * admit any. Thread-safe; never blocks.
 */
final class HostAddressGossip extends AnnouncementTable<HostAddresses> {
    static final String CHANNEL = "fastdp-addresses";

    private static final int MAX_ADDRESSES = 100_000;

    private final Runnable onChange;

    private record Batch(Map<PeerName, HostAddresses> all) implements GossipData {
        @Override
        public List<byte[]> encode() {
            return all.values().stream().map(HostAddresses::encode).toList();
        }

        @Override
        public GossipData merge(GossipData later) {
            Map<PeerName, HostAddresses> both = new HashMap<>(all);
            both.putAll(((Batch) later).all());
            return new Batch(both);
        }
    }

    /** The action runs on the mesh loop after an announcement has arrived, and must not block. */
    HostAddressGossip(PeerName self, InstantSource clock, Runnable onChange) {
        super(CHANNEL, self, clock, MAX_ADDRESSES, MAX_ADDRESSES + " addresses");
        this.onChange = onChange;
    }

    /** Replaces this node's announcement, and returns the message to broadcast if it has changed or is due for renewal. */
    synchronized Optional<GossipData> announce(Ports ports, Set<InetAddress> addresses) {
        return renew(version -> new HostAddresses(self, version, ports, addresses), 0)
                .flatMap(any -> parts(Set.of(self)));
    }

    /** Returns the other nodes' announcements for {@link #restore}. Each is one line of JSON. */
    byte[][] toLines() {
        return all().values().stream()
                .filter(each -> !each.node().equals(self))
                .map(each -> Bytes.concat(each.encode(), new byte[] {'\n'}))
                .toArray(byte[][]::new);
    }

    /** Adds the announcements that the previous agent saved, unless they have expired. */
    void restore(byte[] lines) {
        new String(lines, StandardCharsets.UTF_8).lines().forEach(line -> merge(line.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return onGossip(payload);
    }

    @Override
    public synchronized Optional<GossipData> onGossip(byte[] payload) {
        Optional<HostAddresses> news = merge(payload);
        news.ifPresent(each -> onChange.run());
        return news.flatMap(each -> parts(Set.of(each.node())));
    }

    /** Returns the announcement if it is new. */
    private Optional<HostAddresses> merge(byte[] payload) {
        Optional<HostAddresses> read = HostAddresses.decode(payload);
        if (read.isEmpty()) {
            warnOnce("it is malformed");
        }
        return read.filter(each -> accept(
                each.node(), new Entry<>(each.version(), each, each.addresses().size())));
    }

    @Override
    public synchronized Optional<GossipData> parts(Set<PeerName> owners) {
        Map<PeerName, HostAddresses> known = new HashMap<>();
        owners.forEach(node -> entry(node).ifPresent(it -> known.put(node, it.content())));
        return known.isEmpty() ? Optional.empty() : Optional.of(new Batch(known));
    }
}
