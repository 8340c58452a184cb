package io.fastdp.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.api.StoredPeerList;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.testing.AcceleratedScheduler;
import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import io.fastdp.kubernetes.watch.ClusterWatch;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the reconciler against a fake API server over real HTTP, in virtual time. */
class PeerListReconcilerTest {
    private static final ListedPeer A = new ListedPeer("0a:00:00:00:00:0a", "node-a");
    private static final ListedPeer B = new ListedPeer("0a:00:00:00:00:0b", "node-b");
    private static final ListedPeer C = new ListedPeer("0a:00:00:00:00:0c", "node-c");

    private final VirtualTiming timing = new VirtualTiming();
    private final AcceleratedScheduler timer = new AcceleratedScheduler();
    private final Set<String> mesh = ConcurrentHashMap.newKeySet();
    private final RecordingAgent agent = new RecordingAgent(mesh);
    private final List<Thread> threads = new ArrayList<>();
    private final FakeApiServer server;
    private Duration patience = Duration.ofSeconds(30);

    @TempDir
    private Path secrets;

    PeerListReconcilerTest() throws IOException {
        server = new FakeApiServer(InetAddress.getLoopbackAddress(), 0);
    }

    @BeforeEach
    void nodesExist() {
        server.putNode("node-a", "192.0.2.11");
        server.putNode("node-b", "192.0.2.12");
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.forEach(Thread::interrupt);
        timer.shutdownNow();
        server.close();
        for (Thread thread : threads) {
            thread.join(5_000);
        }
    }

    @Test
    void peerJoinsTheListInTheWordsOfTheOriginal() {
        start(A, agent, false);

        until(agent::hasJoined);
        assertThat(server.annotations())
                .containsEntry(
                        "kube-peers.weave.works/peers",
                        "{\"Peers\":[{\"PeerName\":\"0a:00:00:00:00:0a\",\"NodeName\":\"node-a\"}]}");
        assertThat(server.requests())
                .anyMatch(request -> request.startsWith("POST ")
                        && request.endsWith("configmaps?fieldManager=kube-peers.weave.works"));
        assertThat(agent.targets()).isEmpty();
    }

    @Test
    void deletedNodesPeerIsTakenOverOnceAndTargetsFollow() {
        startBoth();

        server.deleteNode("node-b");

        until(() -> agent.takenOver().equals(List.of(B.peerName())));
        until(() -> server.annotations().size() == 1);
        assertThat(agent.targets()).isEqualTo(List.of(List.of()));
        assertThat(peers()).doesNotContain(B.peerName());
    }

    @Test
    void nodeDeletedDuringTheStartIsNoTarget() {
        server.deleteNode("node-b");

        start(A, agent, Optional.of(List.of("192.0.2.12")));

        until(() -> agent.targets().equals(List.of(List.of())));
    }

    @Test
    void movedNodeIsDialledAtItsNewAddress() {
        server.putNode("node-c", "192.0.2.13");
        start(A, agent, Optional.of(List.of("192.0.2.12", "192.0.2.13")));
        until(() -> agent.knowsNodes() && server.watches() > 0);

        server.putNode("node-b", "198.51.100.12");

        until(() -> agent.targets().equals(List.of(List.of("198.51.100.12", "192.0.2.13"))));
    }

    @Test
    void nodesThatSwapTheirAddressesAreBothDialled() {
        server.putNode("node-c", "192.0.2.13");
        start(A, agent, Optional.of(List.of("192.0.2.12", "192.0.2.13")));
        until(() -> agent.knowsNodes() && server.watches() > 0);

        server.putNode("node-b", "192.0.2.13");
        server.putNode("node-c", "192.0.2.12");

        until(() -> agent.targets().size() == 2);
        assertThat(agent.targets().get(1)).containsExactlyInAnyOrder("192.0.2.12", "192.0.2.13");
    }

    @Test
    void nodeThatIsMadeAgainIsDialledAtItsNewAddress() {
        startBoth();
        server.deleteNode("node-b");
        until(() -> agent.targets().equals(List.of(List.of())));

        server.putNode("node-b", "198.51.100.12");

        until(() -> agent.targets().equals(List.of(List.of(), List.of("198.51.100.12"))));
    }

    @Test
    void nodesAreFollowedWithoutTheRightsToWatchThemAndToTheList() {
        server.failing(request ->
                isWatch(request) || isOfPeerList(request) ? Optional.of(Fault.status(403)) : Optional.empty());
        start(A, agent, Optional.of(List.of("192.0.2.12")));
        until(() -> server.requests().stream().anyMatch(PeerListReconcilerTest::isWatch));

        server.putNode("node-b", "198.51.100.12");

        until(() -> agent.targets().equals(List.of(List.of("198.51.100.12"))));
    }

    @Test
    void nodeThatReportsOurAddressIsNamed() {
        start(A, agent, false);

        server.putNode("node-b", "192.0.2.11");

        until(() -> agent.setUnusableNodes().equals(Map.of("node-b", "192.0.2.11")));
        server.putNode("node-b", "192.0.2.12");
        until(() -> agent.setUnusableNodes().isEmpty());
    }

    @Test
    void oneOfManyPeersTakesOver() {
        List<RecordingAgent> agents = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            server.putNode("node-" + i, "192.0.2.2" + i);
            agents.add(new RecordingAgent(mesh));
            start(new ListedPeer("0a:00:00:00:00:0" + i, "node-" + i), agents.get(i), false);
        }
        until(() -> agents.stream().allMatch(RecordingAgent::knowsNodes) && server.watches() == 5);
        RecordingAgent lost = agents.remove(4);
        stop(threads.get(4), "0a:00:00:00:00:04");

        server.deleteNode("node-4");

        until(() -> !peers().contains("0a:00:00:00:00:04"));
        until(() -> agents.stream().noneMatch(each -> each.targets().isEmpty()));
        assertThat(agents.stream().flatMap(each -> each.takenOver().stream())).containsExactly("0a:00:00:00:00:04");
        assertThat(lost.takenOver()).isEmpty();
        assertThat(server.annotations()).hasSize(1);
    }

    @Test
    void runningPeerKeepsItsAddressesAfterItsNodeWasDeleted() {
        startBoth();
        mesh.add(B.peerName());

        server.deleteNode("node-b");

        untilPassed(Duration.ofMinutes(5));
        assertThat(agent.takenOver()).isEmpty();
        Duration gone = timing.now();
        mesh.remove(B.peerName());
        until(() -> agent.takenOver().equals(List.of(B.peerName())));
        assertThat(timing.now().minus(gone)).isBetween(Duration.ofSeconds(8), Duration.ofSeconds(25));
    }

    @Test
    void peerWithoutARingTakesNothingOver() {
        startBoth();
        agent.ring(false);

        server.deleteNode("node-b");

        untilPassed(Duration.ofMinutes(5));
        assertThat(peers()).contains(B.peerName());
        agent.ring(true);
        until(() -> agent.takenOver().equals(List.of(B.peerName())));
    }

    @Test
    void isolatedPeerTakesNothingOver() {
        server.putNode("node-c", "192.0.2.13");
        start(C, new RecordingAgent(mesh), false);
        until(() -> peers().contains(C.peerName()));
        threads.get(0).interrupt();
        startBoth();
        agent.cutOff(true);

        server.deleteNode("node-b");

        untilPassed(Duration.ofMinutes(5));
        assertThat(agent.takenOver()).isEmpty();
        agent.cutOff(false);
        until(() -> agent.takenOver().equals(List.of(B.peerName())));
    }

    @Test
    void peerThatFailsToTakeOverLeavesItToOthersAndStillWatchesNodes() {
        server.putNode("node-c", "192.0.2.13");
        startBoth();
        agent.unable();
        server.deleteNode("node-b");
        until(() -> agent.targets().size() == 1);
        untilPassed(Duration.ofMinutes(1));

        RecordingAgent able = new RecordingAgent(mesh);
        start(C, able, false);

        until(() -> able.takenOver().equals(List.of(B.peerName())));
        server.deleteNode("node-c");
        until(() -> agent.targets().size() == 2);
    }

    @Test
    void runtimeExceptionDoesNotEndTheLoop() {
        agent.throwOnNextCall();

        start(A, agent, false);

        until(agent::hasJoined);
    }

    @Test
    void brokenWatchIsRestarted() {
        startBoth();

        for (int i = 0; i < 5; i++) {
            server.cutWatches();
            until(() -> server.watches() > 0);
        }
        server.deleteNode("node-b");

        until(() -> agent.takenOver().contains(B.peerName()));
    }

    @Test
    void lostChangesAreFoundByANewList() {
        startBoth();
        AtomicInteger refused = new AtomicInteger();
        server.failing(request ->
                isWatch(request) && refused.incrementAndGet() < 4 ? Optional.of(Fault.status(410)) : Optional.empty());
        server.cutWatches();
        until(() -> refused.get() > 0);

        server.deleteNode("node-b");

        until(() -> agent.takenOver().contains(B.peerName()));
    }

    @Test
    void lostChangesReportedInTheWatchAreFoundByANewList() {
        startBoth();
        AtomicInteger refused = new AtomicInteger();
        server.failing(request ->
                isWatch(request) && refused.incrementAndGet() > 0 ? Optional.of(Fault.status(500)) : Optional.empty());
        server.cutWatches();
        until(() -> refused.get() > 0);

        server.deleteNode("node-b");
        server.compact();
        server.failing(request -> Optional.empty());

        until(() -> agent.takenOver().contains(B.peerName()));
    }

    private static boolean isOfPeerList(String request) {
        return request.contains("/configmaps");
    }

    private static boolean isWatch(String request) {
        return request.contains("watch=true");
    }

    @Test
    void retryAfterIsRespected() {
        AtomicInteger refused = new AtomicInteger();
        server.failing(request -> isOfPeerList(request) && refused.incrementAndGet() < 3
                ? Optional.of(new Fault(429, "7", 0))
                : Optional.empty());

        start(A, agent, false);

        until(agent::hasJoined);
        assertThat(timing.pauses()).filteredOn(pause -> pause.toSeconds() >= 7).hasSize(2);
    }

    @Test
    void pausesGrowWithRepeatedErrors() {
        AtomicInteger refused = new AtomicInteger();
        server.failing(request -> isOfPeerList(request) && refused.incrementAndGet() < 10
                ? Optional.of(Fault.status(500))
                : Optional.empty());

        start(A, agent, false);

        until(agent::hasJoined);
        assertThat(timing.pauses().get(0)).isLessThan(Duration.ofSeconds(2));
        assertThat(timing.pauses().get(8)).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(45));
    }

    @Test
    void slowAnswersTimeOut() {
        patience = Duration.ofMillis(100);
        AtomicInteger slow = new AtomicInteger();
        server.failing(request -> isOfPeerList(request) && slow.incrementAndGet() < 3
                ? Optional.of(new Fault(500, "", 3 * patience.toMillis()))
                : Optional.empty());

        start(A, agent, false);

        until(agent::hasJoined);
        assertThat(slow.get()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void rotatedTokenIsReadAgain() throws IOException {
        Files.writeString(secrets.resolve("token"), "first\n");
        server.requireToken("first");
        startBoth();

        server.requireToken("second");
        server.cutWatches();
        int before = server.requests().size();
        until(() -> server.requests().size() > before + 5);
        Files.writeString(secrets.resolve("token"), "second\n");
        server.deleteNode("node-b");

        until(() -> agent.takenOver().contains(B.peerName()));
    }

    @Test
    @Tag("slow")
    void outageOfAnHourCausesFewRequests() {
        startBoth();
        Duration end = timer.passed().plusHours(1);
        int before = server.requests().size();
        server.failing(request -> timer.passed().compareTo(end) < 0 ? Optional.of(Fault.status(0)) : Optional.empty());
        server.deleteNode("node-b");
        server.cutWatches();

        until(() -> agent.takenOver().contains(B.peerName()));
        assertThat(timer.passed()).isGreaterThan(end);
        assertThat(server.requests().size() - before).isBetween(60, 400);
        assertThat(agent.targets()).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void peerRemovedFromTheListWhileStoppedStartsWithoutItsState() {
        start(B, new RecordingAgent(mesh), false);
        until(() -> peers().contains(B.peerName()));

        start(A, agent, true);

        until(agent::isExpelled);
        assertThat(peers()).doesNotContain(A.peerName());
    }

    @Test
    void missingListExpelsNoPeer() {
        start(A, agent, true);

        until(agent::hasJoined);
        assertThat(agent.isExpelled()).isFalse();
        assertThat(peers()).contains(A.peerName());
    }

    @Test
    void connectedPeerRemovedFromTheListJoinsAgain() {
        startBoth();
        server.putNode("node-c", "192.0.2.13");
        start(C, new RecordingAgent(mesh), false);
        until(() -> peers().contains(C.peerName()));

        removeFromList(A);
        server.deleteNode("node-b");

        until(() -> peers().contains(A.peerName()));
        assertThat(agent.isExpelled()).isFalse();
    }

    @Test
    void isolatedPeerRemovedFromTheListStartsWithoutItsState() {
        startBoth();
        server.putNode("node-c", "192.0.2.13");
        start(C, new RecordingAgent(mesh), false);
        until(() -> peers().contains(C.peerName()));
        agent.cutOff(true);

        removeFromList(A);
        server.deleteNode("node-b");

        until(agent::isExpelled);
        assertThat(peers()).doesNotContain(A.peerName());
    }

    /** Removes a peer from the list, as another one does that has taken over its addresses. */
    private void removeFromList(ListedPeer peer) {
        ApiServerClient api = new ApiServerClient(new ApiServerConfig(server.uri(), secrets), patience);
        try {
            StoredPeerList stored = api.getOrCreatePeerList();
            api.write(stored.with(stored.peerList().without(peer.peerName())));
        } catch (ApiException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void networkIsReportedAgainForARecreatedNode() {
        agent.network(true);
        startBoth();
        until(() -> server.patches().size() == 1);

        server.deleteNode("node-a");
        server.putNode("node-a", "192.0.2.11");

        until(() -> server.patches().size() == 2);
    }

    @Test
    void missingNetworkIsNotReportedAsPresent() {
        startBoth();

        assertThat(server.patches()).isEmpty();
    }

    @Test
    void savedTargetsAreReplacedByTheCurrentNodes() {
        start(A, new RecordingAgent(mesh), false);
        until(() -> peers().contains(A.peerName()));

        start(A, agent, true);

        until(() -> agent.targets().equals(List.of(List.of("192.0.2.12"))));
        assertThat(agent.isExpelled()).isFalse();
    }

    @Test
    void peerWithoutANodeObjectTakesNothingOver() throws InterruptedException {
        Thread lost = start(B, new RecordingAgent(mesh), false);
        until(() -> peers().contains(B.peerName()));
        stop(lost, B.peerName());
        server.deleteNode("node-b");

        server.putNode("node-c", "192.0.2.13");
        server.putNode("node-d", "192.0.2.14");

        start(new ListedPeer(A.peerName(), "no-such-node"), agent, Optional.of(List.of("192.0.2.12")));

        until(() -> agent.targets().size() == 1);
        timing.sleep(Duration.ofMinutes(5));
        server.deleteNode("node-c");
        until(() -> agent.targets().size() == 2);
        server.deleteNode("node-d");
        until(() -> agent.targets().size() == 3);
        assertThat(agent.takenOver()).isEmpty();
    }

    private void startBoth() {
        RecordingAgent other = new RecordingAgent(mesh);
        Thread lost = start(B, other, false);
        until(other::hasJoined);
        stop(lost, B.peerName());
        start(A, agent, false);
        until(() -> agent.knowsNodes() && server.watches() > 0);
    }

    private void stop(Thread care, String peer) {
        care.interrupt();
        until(() -> !care.isAlive());
        server.cutWatches(); // the server notices a closed watch only when it sends something
        mesh.remove(peer);
    }

    private Thread start(ListedPeer peer, RecordingAgent its, boolean unchecked) {
        return start(peer, its, unchecked ? Optional.empty() : Optional.of(List.of()));
    }

    private Thread start(ListedPeer peer, RecordingAgent its, Optional<List<String>> dialled) {
        mesh.add(peer.peerName());
        ApiServerClient api = new ApiServerClient(new ApiServerConfig(server.uri(), secrets), patience);
        ClusterWatch watch = new ClusterWatch(api, ClusterWatch.Limits.DEFAULT, timer);
        Thread thread = new Thread(
                new PeerListReconciler(api, watch, peer, its, timing, () -> Set.of("192.0.2.11"), dialled, nodes -> {}),
                "care of " + peer.nodeName());
        threads.add(thread);
        thread.start();
        return thread;
    }

    private String peers() {
        return String.valueOf(server.annotations().get("kube-peers.weave.works/peers"));
    }

    private void untilPassed(Duration time) {
        Duration end = timing.now().plus(time);
        until(() -> timing.now().compareTo(end) > 0);
    }

    static void until(BooleanSupplier isTrue) {
        long end = System.nanoTime() + 30_000_000_000L;
        while (!isTrue.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(end);
            LockSupport.parkNanos(2_000_000);
        }
    }
}
