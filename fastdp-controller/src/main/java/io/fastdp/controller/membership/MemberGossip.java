package io.fastdp.controller.membership;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the list of members. A node gets the entries that it lacks from its neighbours, so it also knows the members that were
 * absent when it joined. Only a removal and a return are broadcast. Thread-safe; never blocks.
 */
final class MemberGossip implements ComparedGossiper {
    static final String CHANNEL = "fastdp-members";

    private static final int PER_MESSAGE = 256;
    private static final Logger LOG = LoggerFactory.getLogger(MemberGossip.class);

    private final Members members;

    private record Message(List<KnownMember> members) implements JsonRecord {}

    private record Batch(Map<PeerName, KnownMember> all) implements GossipData {
        @Override
        public List<byte[]> encode() {
            return Lists.partition(List.copyOf(all.values()), PER_MESSAGE).stream()
                    .map(part -> JsonWriter.compact(new Message(part)).getBytes(StandardCharsets.UTF_8))
                    .toList();
        }

        @Override
        public GossipData merge(GossipData later) {
            Map<PeerName, KnownMember> both = new HashMap<>(all);
            both.putAll(((Batch) later).all());
            return new Batch(both);
        }
    }

    MemberGossip(Members members) {
        this.members = members;
    }

    static Optional<GossipData> of(List<KnownMember> entries) {
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(new Batch(Maps.uniqueIndex(entries, KnownMember::name)));
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) {
        // This channel has no unicasts.
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return onGossip(payload);
    }

    @Override
    public Optional<GossipData> onGossip(byte[] payload) {
        try {
            return parts(members.merge(Json.read(payload, Message.class).members()));
        } catch (IOException e) {
            // The neighbour may only have relayed it, so its connection stays.
            LOG.debug("Ignored a message on channel {}: {}", CHANNEL, e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * A neighbour that cannot compare states relays this one unread to all others, again and again. So it gets only the
     * removals and returns.
     */
    @Override
    public Optional<GossipData> complete() {
        return of(members.entries().stream().filter(each -> each.epoch() > 0).toList());
    }

    @Override
    public boolean outlivesOwners() {
        return true;
    }

    @Override
    public Map<PeerName, Long> digests() {
        return members.digests();
    }

    @Override
    public Optional<GossipData> parts(Set<PeerName> owners) {
        return of(members.entries(owners));
    }

    @Override
    public Set<PeerName> wanted(Map<PeerName, Long> differing) {
        Map<PeerName, Long> own = digests();
        return Set.copyOf(Maps.filterEntries(differing, each -> each.getValue() > own.getOrDefault(each.getKey(), 0L))
                .keySet());
    }
}
