package io.fastdp.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.api.StoredPeerList;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.testing.FakeApiServer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeAdmissionTest {
    private final VirtualTiming timing = new VirtualTiming();
    private final RecordedCalls agent = new RecordedCalls();
    private final FakeApiServer server;
    private final ApiServerClient api;
    private final NodeAdmission admission;

    private static final class RecordedCalls implements NodeAdmission.Agent {
        private final List<String> targets = new CopyOnWriteArrayList<>();
        private volatile Set<String> admitted = Set.of();

        @Override
        public boolean admitsByAddress() {
            return true;
        }

        @Override
        public void setNodeAddresses(Set<InetAddress> addresses) {
            admitted = addresses.stream().map(InetAddresses::toAddrString).collect(Collectors.toSet());
        }

        @Override
        public Optional<InetAddress> sourceFor(InetAddress destination) {
            return Optional.of(InetAddresses.forString("192.0.2.11"));
        }

        @Override
        public Set<String> reachablePeers() {
            return Set.of("peer-a", "peer-b");
        }

        @Override
        public void addTargets(List<String> addresses) {
            targets.addAll(addresses);
        }
    }

    NodeAdmissionTest(@TempDir Path secrets) throws IOException {
        server = new FakeApiServer(InetAddress.getLoopbackAddress(), 0);
        api = new ApiServerClient(new ApiServerConfig(server.uri(), secrets), Duration.ofSeconds(30));
        admission = new NodeAdmission(api, "a", agent, timing, () -> Set.of("192.0.2.11"));
        server.putNode("a", "192.0.2.11");
        server.putNode("b", "192.0.2.12");
    }

    @AfterEach
    void stop() {
        admission.close();
        server.close();
    }

    @Test
    void recordedAddressCountsOnlyWhileItsNodeExists() throws ApiException {
        api.write(api.getOrCreatePeerList()
                .withSourceAddresses(Map.of("b", List.of("2001:db8::12", "damaged"), "gone", List.of("192.0.2.99"))));

        admission.onNodes(api.nodes());
        PeerListReconcilerTest.until(() -> agent.admitted.size() > 2);
        assertThat(agent.admitted).containsExactlyInAnyOrder("192.0.2.11", "192.0.2.12", "2001:db8::12");

        server.deleteNode("b");
        admission.onNodes(api.nodes());
        assertThat(agent.admitted).containsExactly("192.0.2.11");
    }

    @Test
    void refusalDialsOnlyTheNodesWhoseAgentsHaveJoinedAndAreUnreachable() throws ApiException {
        server.putNode("unreachable", "192.0.2.13");
        server.putNode("without-agent", "192.0.2.14");
        StoredPeerList stored = api.getOrCreatePeerList();
        api.write(stored.with(
                stored.peerList().with(new ListedPeer("peer-b", "b")).with(new ListedPeer("peer-c", "unreachable"))));

        admission.onRefusal();
        admission.onNodes(api.nodes());

        PeerListReconcilerTest.until(() -> !agent.targets.isEmpty());
        assertThat(agent.targets).containsExactly("192.0.2.13");
    }

    @Test
    void persistentStrangerCausesOneRequestAMinute() throws ApiException {
        admission.onNodes(api.nodes());

        PeerListReconcilerTest.until(() -> {
            admission.onRefusal();
            return timing.pauses().size() >= 7;
        });

        assertThat(timing.pauses()).extracting(Duration::toSeconds).startsWith(2L, 4L, 8L, 16L, 32L, 60L, 60L);
    }
}
