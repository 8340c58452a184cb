package io.fastdp.agent.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.agent.AgentExtension;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.Timing;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.api.StoredPeerList;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KubernetesIntegrationTest {
    private static final String PEER = "0a:00:00:00:00:0a";

    private final FakeApiServer server;
    private final ApiServerClient api;
    private final KubernetesIntegration member;
    private Duration now = Duration.ZERO;

    KubernetesIntegrationTest() throws IOException {
        server = new FakeApiServer(InetAddress.getLoopbackAddress(), 0);
        api = new ApiServerClient(new ApiServerConfig(server.uri(), Path.of("/nonexistent")), Duration.ofSeconds(10));
        member = new KubernetesIntegration(api, Set::of, new Passing(), CniDirectories.USUAL);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aServerThatDemandsALongPauseIsAskedAgainInTime() {
        server.failing(request -> Optional.of(new Fault(429, "99999", 0)));

        assertThatThrownBy(() -> member.others("node-a", Duration.ofSeconds(30)))
                .isInstanceOf(ApiException.class);

        assertThat(now).isEqualTo(Duration.ofSeconds(30));
    }

    /** An agent that ran may have divided the address range, and comes back with it. */
    @Test
    void lostNodeCountsIfItsPeerHasJoined() throws IOException {
        server.putNode("node-b", "192.0.2.2");
        server.put(
                "nodes",
                Map.of(
                        "metadata",
                        Map.of("name", "node-c"),
                        "status",
                        Map.of(
                                "conditions",
                                List.of(Map.of(
                                        "type",
                                        "Ready",
                                        "status",
                                        "Unknown",
                                        "lastTransitionTime",
                                        Instant.EPOCH.toString())))));
        now = Duration.ofHours(2);
        assertThat(member.others("node-a", Duration.ZERO).count()).isEqualTo(1);

        StoredPeerList peerList = api.getOrCreatePeerList();
        api.write(peerList.with(peerList.peerList().with(new ListedPeer(PEER, "node-c"))));
        assertThat(member.others("node-a", Duration.ZERO).count()).isEqualTo(2);

        server.failing(request -> request.contains("configmaps") ? Optional.of(Fault.status(403)) : Optional.empty());
        assertThat(member.others("node-a", Duration.ZERO).count())
                .as("of a list that cannot be read")
                .isEqualTo(2);
    }

    @Test
    void firstAgentOfANewClusterSetsTheRangeForAll() throws IOException {
        assertThat(range("node-a", Optional.empty())).hasToString("10.244.0.0/16");
        list("node-a");

        assertThat(range("node-b", Optional.of("10.9.0.0/16")))
                .as("with another cluster's state")
                .hasToString("10.244.0.0/16");
    }

    @Test
    void runningClusterKeepsItsRangeAndANewNodeDoesNotGuess() throws IOException {
        list("node-a");
        assertThatThrownBy(() -> range("node-b", Optional.empty())).hasMessageContaining("set IPALLOC_RANGE");

        assertThat(range("node-a", Optional.of("10.9.0.0/16"))).hasToString("10.9.0.0/16");
        assertThat(range("node-b", Optional.empty())).hasToString("10.9.0.0/16");
    }

    @Test
    void unreadableKubeadmConfigurationIsNotTakenForNone() throws IOException {
        server.failing(request -> request.contains("kubeadm") ? Optional.of(Fault.status(403)) : Optional.empty());

        assertThatThrownBy(() -> range("node-a", Optional.empty())).isInstanceOf(ApiException.class);
        assertThat(api.getOrCreatePeerList().range()).isEmpty();
    }

    private Cidr range(String node, Optional<String> saved) throws IOException {
        return member.range(
                new RangeAgreement(node, saved.map(Cidr::parse), any -> Cidr.parse("10.244.0.0/16")), Duration.ZERO);
    }

    private void list(String node) throws IOException {
        StoredPeerList stored = api.getOrCreatePeerList();
        api.write(stored.with(stored.peerList().with(new ListedPeer(PEER, node))));
    }

    @Test
    void anEmptyListDoesNotMeanThatAPeerLeft() throws IOException {
        assertThat(member.isListed(PEER)).isEmpty();

        api.getOrCreatePeerList();

        assertThat(member.isListed(PEER)).isEmpty();
    }

    /** This machine under an earlier name is not a rival, nor is a node that does not run. */
    @Test
    void aNodeThatRunsUnderTheSamePeerNameIsARival() throws IOException {
        server.putNode("node-b", "192.0.2.2");
        StoredPeerList peerList = api.getOrCreatePeerList();
        api.write(peerList.with(peerList.peerList().with(new ListedPeer(PEER, "node-b"))));

        assertThat(member.nodeWithSamePeerName(new ListedPeer(PEER, "node-a"))).contains("node-b");
        assertThat(member.nodeWithSamePeerName(new ListedPeer(PEER, "node-b"))).isEmpty();
        assertThat(member.nodeWithSamePeerName(new ListedPeer("0a:00:00:00:00:0b", "node-a")))
                .isEmpty();
        KubernetesIntegration renamed =
                new KubernetesIntegration(api, () -> Set.of("192.0.2.2"), new Passing(), CniDirectories.USUAL);
        assertThat(renamed.nodeWithSamePeerName(new ListedPeer(PEER, "node-a"))).isEmpty();
        server.deleteNode("node-b");
        assertThat(member.nodeWithSamePeerName(new ListedPeer(PEER, "node-a"))).isEmpty();
    }

    /** The agent's earlier targets may be nodes that were deleted since. */
    @Test
    void targetsOfARestartedAgentAreReplaced(@TempDir Path directory) throws Exception {
        server.putNode("node-b", "192.0.2.2");
        BlockingQueue<Object> replaced = new LinkedBlockingQueue<>();
        AgentControl agent = (AgentControl) Proxy.newProxyInstance(
                AgentControl.class.getClassLoader(), new Class<?>[] {AgentControl.class}, (self, method, arguments) -> {
                    if (method.getName().equals("connect")) {
                        replaced.add(arguments[0]);
                        return CompletableFuture.completedFuture(List.of());
                    }
                    return Optional.empty();
                });
        AgentExtension companion = new KubernetesIntegration(
                        api, Set::of, new KubernetesIntegration.SystemTiming(), CniDirectories.USUAL)
                .extension(
                        new ListedPeer(PEER, "node-a"),
                        new MembershipMarker(directory + "/"),
                        List.of("10.32.0.1/12"),
                        () -> {},
                        () -> {},
                        Optional.of(List.of()),
                        false,
                        new ServiceRangeDiscovery(
                                new LaunchConfig.Ipam(
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        IsolatedSubnets.NONE),
                                directory + "/",
                                ""));
        try (Closeable first = companion.start(agent, failure -> {})) {
            assertThat(first).isNotNull();
            while (server.requests().stream().noneMatch("GET /api/v1/nodes?limit=50"::equals)) {
                Thread.onSpinWait();
            }
            assertThat(replaced).as("the first agent has the current nodes").isEmpty();
        }

        try (Closeable second = companion.start(agent, failure -> {})) {
            assertThat(second).isNotNull();
            assertThat(replaced.poll(30, TimeUnit.SECONDS)).isEqualTo(List.of("192.0.2.2"));
        }
    }

    /** Time that only pauses advance. */
    private final class Passing implements Timing {
        @Override
        public Duration now() {
            return now;
        }

        @Override
        public Instant instant() {
            return Instant.EPOCH.plus(now);
        }

        @Override
        public void sleep(Duration time) {
            now = now.plus(time);
        }

        @Override
        public double random() {
            return 0;
        }
    }
}
