package io.fastdp.controller.forwarding.path;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ConnectionTableTest {
    private static NeighbourConnection connection(long handle, int address) {
        PeerName peer = PeerName.of(1 + handle % 50);
        VxlanPath path = new VxlanPath(peer, InetAddresses.fromInteger(0), InetAddresses.fromInteger(address), 6784);
        return NeighbourConnection.prepared(handle, -handle, new PeerId(peer, "peer"), Optional.empty(), path);
    }

    @Test
    void indexesAgreeWithASearch() {
        Random random = new Random(1);
        ConnectionTable table = ConnectionTable.NONE;
        Map<Long, NeighbourConnection> model = new LinkedHashMap<>();

        for (int step = 0; step < 500; step++) {
            long handle = random.nextInt(300);
            NeighbourConnection next = connection(handle, (int) handle % 70);
            if (random.nextInt(60) == 0) {
                table = table.without(handle);
                model.remove(handle);
            } else {
                table = table.with(next);
                model.put(handle, next);
            }

            assertThat(table.values()).isEqualTo(List.copyOf(model.values()));
            assertThat(table.get(handle)).isSameAs(model.get(handle));
            assertThat(table.withUid(-handle)).isEqualTo(Optional.ofNullable(model.get(handle)));
            assertThat(table.to(next.link().peer()))
                    .isEqualTo(model.values().stream()
                            .filter(it -> it.peer().equals(next.peer()))
                            .toList());
            assertThat(table.at(next.link().remote()))
                    .isEqualTo(model.values().stream()
                            .filter(it -> it.link().remote().equals(next.link().remote()))
                            .toList());
        }
    }

    @Test
    void onlyAddedAndReplacedConnectionsAreUpdates() {
        ConnectionTable before = ConnectionTable.NONE.with(connection(1, 1)).with(connection(2, 2));
        NeighbourConnection confirmed = connection(2, 2).confirm(Duration.ZERO);

        assertThat(before.with(connection(3, 3)).with(confirmed).updatedSince(before))
                .contains(List.of(confirmed, connection(3, 3)));
        assertThat(before.without(2).updatedSince(before)).isEmpty();
        assertThat(before.without(2).with(connection(3, 3)).updatedSince(before))
                .isEmpty();
        assertThat(before.with(connection(2, 9)).updatedSince(before)).isEmpty();
    }
}
