package io.fastdp.mesh.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LearntAddressesTest {
    private static final PeerName SELF = PeerName.of(1);
    private static final int PEERS = 6;
    private static final int PORT = 6783;

    private final Random random = new Random(1);

    @Test
    void updatesGiveWhatReadingAllDescriptionsGives() {
        LearntAddresses learnt = new LearntAddresses(SELF);
        Map<PeerName, PeerDescription> known = new HashMap<>();
        Set<PeerName> connected = new HashSet<>();

        for (int step = 0; step < 3000; step++) {
            PeerName peer = PeerName.of(1 + random.nextInt(PEERS));
            switch (random.nextInt(4)) {
                case 0 -> known.remove(peer);
                case 1 -> connected.add(peer);
                case 2 -> connected.remove(peer);
                default -> known.put(peer, describe(peer));
            }
            if (random.nextBoolean()) {
                learnt.update(known.values(), Set.copyOf(connected));

                Map<String, Boolean> found = new HashMap<>();
                learnt.forEach(PORT, (address, met) -> found.merge(Addresses.text(address), met, Boolean::logicalOr));
                assertThat(found).as("step %d", step).isEqualTo(readAll(known, connected));
            }
        }
    }

    private PeerDescription describe(PeerName peer) {
        return new PeerDescription(
                PeerSummary.placeholder(peer),
                IntStream.rangeClosed(1, PEERS)
                        .filter(other -> random.nextInt(4) > 0)
                        .mapToObj(other -> new ConnectionSummary(
                                PeerName.of(other),
                                "10.0.0." + other + ":" + (1 + random.nextInt(2)),
                                random.nextBoolean(),
                                random.nextBoolean()))
                        .toList());
    }

    private static Map<String, Boolean> readAll(Map<PeerName, PeerDescription> known, Set<PeerName> connected) {
        Map<String, Boolean> all = new HashMap<>();
        known.values().stream()
                .filter(peer -> !peer.name().equals(SELF))
                .flatMap(peer -> peer.connectionsTo(other -> !other.equals(peer.name())).stream())
                .filter(each -> !each.remote().equals(SELF) && !connected.contains(each.remote()))
                .forEach(each -> all.merge(
                        each.outbound() ? each.address() : each.address().replaceFirst(":.*", ":" + PORT),
                        each.established(),
                        Boolean::logicalOr));
        return all;
    }
}
