package io.fastdp.diagnostics.rpc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.rpc.RpcKind.Access;
import io.fastdp.diagnostics.rpc.RpcMessage.MalformedMessageException;
import io.fastdp.diagnostics.rpc.RpcResult.Outcome;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.gossip.UnicastGossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Routes;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.mesh.wire.ProtocolException;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs two nodes that exchange RPC messages directly, and a third one without the channel. */
class PeerRpcTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final JsonField TEXT = JsonField.root(Map.of("text", "hello"));

    record Text(String text) implements JsonRecord {}

    private static RpcKind<Text, Text> kind(String name, Access access) {
        return RpcKind.of(name, access, Text.class, Text.class);
    }

    private final Map<PeerName, Gossiper> wire = new ConcurrentHashMap<>();
    private final Set<PeerName> fastdp = new HashSet<>(List.of(PeerName.of(1), PeerName.of(2), PeerName.of(3)));
    private boolean forges;
    private final PeerRpc asker = node(1);
    private final PeerRpc asked = node(3);

    private PeerRpc node(int number) {
        PeerName self = PeerName.of(number);
        Topology topology = Topology.of(self, List.of(peer(1, 2, 3), peer(2, 1, 3), peer(3, 1, 2)));
        MeshView view = new MeshView(self, topology, Routes.of(topology), topology.shortIds(), 1);
        return new PeerRpc(
                () -> view,
                gossiper -> {
                    wire.put(self, gossiper);
                    return new Wire(self);
                },
                false,
                () -> fastdp);
    }

    private static PeerDescription peer(int number, int... others) {
        PeerSummary summary =
                new PeerSummary(PeerName.of(number), "host" + number, PeerUid.of(number), 1, Optional.empty());
        List<ConnectionSummary> connections = Arrays.stream(others)
                .mapToObj(other -> new ConnectionSummary(PeerName.of(other), "10.0.0." + other + ":6783", true, true))
                .toList();
        return new PeerDescription(summary, connections);
    }

    private final class Wire implements GossipChannel {
        private final PeerName sender;

        Wire(PeerName sender) {
            this.sender = sender;
        }

        @Override
        public String name() {
            return PeerRpc.CHANNEL;
        }

        @Override
        public void unicast(PeerName destination, byte[] payload) {
            Gossiper receiver = wire.get(destination);
            if (receiver != null) {
                try {
                    if (forges && destination.equals(PeerName.of(3))) {
                        long question = RpcMessage.decode(payload).requestId();
                        byte[] forged =
                                RpcMessage.response(question, new Text("host2")).encode();
                        wire.get(sender).onUnicast(PeerName.of(2), forged);
                    }
                    receiver.onUnicast(sender, payload);
                } catch (ProtocolException | MalformedMessageException e) {
                    throw new AssertionError(e);
                }
            }
        }

        @Override
        public void broadcast(GossipData data) {}

        @Override
        public void gossip(GossipData data) {}
    }

    @BeforeEach
    void answer() {
        asked.register(kind("echo", Access.MEMBERS), (from, request) -> new Text(from + " said " + request.text()));
    }

    @AfterEach
    void close() {
        asker.close();
        asked.close();
    }

    @Test
    void aQuestionIsAnswered() {
        RpcResult answer = asker.request(PeerName.of(3), "echo", TEXT, LONG).join();

        assertThat(answer.reason()).isEmpty();
        assertThat(answer.json()).isEqualTo("{\"text\":\"00:00:00:00:00:01 said hello\"}");
        assertThat(answer.peer().nickName()).isEqualTo("host3");
    }

    @Test
    void requestFromTheMeshInThisNodesNameIsNotAccepted() throws ProtocolException {
        List<byte[]> replies = new CopyOnWriteArrayList<>();
        Gossiper receiver =
                requireNonNull(wire.put(PeerName.of(3), (UnicastGossiper) (from, reply) -> replies.add(reply)));
        asked.register(kind("capture", Access.WITH_PASSWORD), (from, request) -> request);
        RpcMessage.Request request = new RpcMessage.Request("capture", LONG.toMillis(), TEXT);

        receiver.onUnicast(
                PeerName.of(3),
                RpcMessage.of(RpcMessage.Type.REQUEST, 1, request).encode());

        // An accepted request is acknowledged before its handler runs.
        assertThat(replies).isEmpty();
        assertThat(asked.request(PeerName.of(3), "capture", TEXT, LONG).join().reason())
                .isEmpty();
    }

    @Test
    void burstThatPodsWaitForIsNeitherDroppedNorInTheWayOfOtherRequests() {
        CountDownLatch proceed = new CountDownLatch(1);
        asked.register(kind("confirm", Access.MEMBERS_IN_BURSTS), (from, request) -> {
            proceed.await();
            return request;
        });

        List<CompletableFuture<RpcResult>> burst = Stream.generate(
                        () -> asker.request(PeerName.of(3), "confirm", TEXT, LONG))
                .limit(200)
                .toList();
        RpcResult other = asker.request(PeerName.of(3), "echo", TEXT, LONG).join();
        proceed.countDown();

        assertThat(other.outcome()).isEqualTo(Outcome.ANSWERED);
        assertThat(burst).allMatch(each -> each.join().outcome() == Outcome.ANSWERED);
    }

    @Test
    void aNodeAnswersItselfWithoutTheMesh() {
        RpcResult answer = asked.request(PeerName.of(3), "echo", TEXT, LONG).join();

        assertThat(answer.json()).contains("00:00:00:00:00:03");
    }

    @Test
    void aRefusalHasItsReasonInOneLine() {
        asked.register(kind("fail", Access.MEMBERS), (from, request) -> {
            throw new IOException("disk full\u001b[2J\nreally");
        });

        RpcResult answer = asker.request(PeerName.of(3), "fail", TEXT, LONG).join();

        assertThat(answer.outcome()).isEqualTo(Outcome.REFUSED);
        assertThat(answer.reason()).isEqualTo("disk full\\x1b[2J\\nreally");
    }

    @Test
    void eachStepHasItsOwnHandlerAndOthersAreRefused() {
        asked.register(step("one"), (from, request) -> new Text("first"));
        asked.register(step("two"), (from, request) -> new Text("second"));
        asked.refuseOtherSteps("verify", "test");

        assertThat(requestStep("one").json()).contains("first");
        assertThat(requestStep("two").json()).contains("second");
        assertThat(requestStep("three").reason())
                .isEqualTo("its version of fastdp does not support the test step 'three'");
    }

    private static RpcKind<Text, Text> step(String name) {
        return RpcKind.ofStep("verify", name, Text.class, Text.class);
    }

    private RpcResult requestStep(String name) {
        return asker.request(PeerName.of(3), "verify", step(name).arguments(new Text("")), LONG)
                .join();
    }

    @Test
    void anUnknownKindIsRefused() {
        RpcResult answer = asker.request(PeerName.of(3), "dance", TEXT, LONG).join();

        assertThat(answer.outcome()).isEqualTo(Outcome.REFUSED);
        assertThat(answer.reason()).contains("does not support 'dance'");
    }

    @Test
    void withoutAPasswordOnlyTheNodeItselfMayAskForWhatNeedsOne() {
        asked.register(kind("capture", Access.WITH_PASSWORD), (from, request) -> request);

        RpcResult foreign = asker.request(PeerName.of(3), "capture", TEXT, LONG).join();
        RpcResult own = asked.request(PeerName.of(3), "capture", TEXT, LONG).join();

        assertThat(foreign.outcome()).isEqualTo(Outcome.REFUSED);
        assertThat(foreign.reason()).contains("password", "run it on that node");
        assertThat(own.outcome()).isEqualTo(Outcome.ANSWERED);
    }

    @Test
    void anAnswererThatTakesTooLongIsInterrupted() {
        CountDownLatch interrupted = new CountDownLatch(1);
        asked.register(kind("sleep", Access.MEMBERS), (from, request) -> {
            try {
                Thread.sleep(LONG.toMillis());
            } finally {
                interrupted.countDown();
            }
            return request;
        });

        RpcResult answer = asker.request(PeerName.of(3), "sleep", TEXT, Duration.ofMillis(200))
                .join();

        assertThat(answer.outcome()).isNotEqualTo(Outcome.ANSWERED);
        assertThat(await(interrupted)).isTrue();
    }

    @Test
    void aPeerThatNeverSpokeAsFastdpIsNotAsked() {
        fastdp.remove(PeerName.of(3));

        RpcResult answer = asker.request(PeerName.of(3), "echo", TEXT, LONG).join();

        assertThat(answer.outcome()).isEqualTo(Outcome.UNABLE);
        assertThat(answer.detail()).isEqualTo(RpcResult.Detail.WEAVE_NET);
        assertThat(answer.reason()).contains("Weave Net");
    }

    @Test
    void aPeerWithoutTheChannelIsLate() {
        RpcResult answer = asker.request(PeerName.of(2), "echo", TEXT, Duration.ofMillis(100))
                .join();

        assertThat(answer.outcome()).isEqualTo(Outcome.LATE);
        assertThat(answer.detail()).isEqualTo(RpcResult.Detail.UNACKNOWLEDGED);
        assertThat(answer.reason()).contains("0.1 s", "it is cut off");
    }

    @Test
    void aPeerThatIsNotThereCannotAnswer() {
        RpcResult answer = asker.request(PeerName.of(9), "echo", TEXT, LONG).join();

        assertThat(answer.outcome()).isEqualTo(Outcome.UNABLE);
    }

    @Test
    void peersAreFoundByNameAndNickname() {
        assertThat(asker.others()).extracting(peer -> peer.nickName()).containsExactly("host2", "host3");
        assertThat(asker.named("host3")).isEqualTo(asker.named("00:00:00:00:00:03"));
        assertThat(asker.named("host4")).isEmpty();
    }

    @Test
    void octetsThatAreNoMessageAreIgnored() throws ProtocolException {
        wire.get(PeerName.of(3)).onUnicast(PeerName.of(1), new byte[] {1, 0, 0});
        wire.get(PeerName.of(3)).onUnicast(PeerName.of(1), new byte[20]);

        assertThat(asker.request(PeerName.of(3), "echo", TEXT, LONG).join().outcome())
                .isEqualTo(Outcome.ANSWERED);
    }

    @Test
    void anotherPeerCannotAnswerForTheOneThatWasAsked() {
        asked.register(kind("wait", Access.MEMBERS), (from, request) -> new Text("host3"));
        forges = true;

        RpcResult answer = asker.request(PeerName.of(3), "wait", TEXT, LONG).join();

        assertThat(answer.json()).contains("host3");
    }

    @Test
    void responseAfterCloseIsDropped() throws MalformedMessageException, ProtocolException {
        List<byte[]> requests = new CopyOnWriteArrayList<>();
        wire.put(PeerName.of(2), (UnicastGossiper) (source, payload) -> requests.add(payload));
        CompletableFuture<RpcResult> answer = asker.request(PeerName.of(2), "echo", TEXT, Duration.ofSeconds(1));
        long id = RpcMessage.decode(requests.getFirst()).requestId();
        asker.close();

        wire.get(PeerName.of(1))
                .onUnicast(
                        PeerName.of(2),
                        RpcMessage.response(id, new Text("late")).encode());

        assertThat(answer.join().outcome()).isEqualTo(Outcome.LATE);
    }

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(LONG.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
