package io.fastdp.multicast.plan;

import static io.fastdp.controller.forwarding.ForwardingFixture.name;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.group.Subscription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Plans for peer 1. Unless a test says otherwise, peer n subscribes to the group 239.1.1.n. */
class FilterPlannerTest {
    private static final String SQUARE = "1-2 1-3 2-4 3-4 1-5";

    private final Map<PeerName, Subscription> subscriptions = new HashMap<>();
    private FilterPlanner planner = new FilterPlanner();
    private ForwardingFixture agent;
    private MeshView view;

    private void start(String edges) {
        agent = ForwardingFixture.in(edges, 1);
        view = ForwardingFixture.view(1, edges, 1);
        for (int peer = 2; peer <= 6; peer++) {
            subscribe(peer, "239.1.1." + peer);
        }
    }

    private void subscribe(int peer, String... groups) {
        ImmutableMap.Builder<Group, Integer> joined = ImmutableMap.builder();
        for (String group : groups) {
            joined.put(new Group(InetAddresses.forString(group)), 1);
        }
        subscriptions.put(name(peer), new Subscription(joined.buildOrThrow(), Optional.empty()));
    }

    private void mesh(String edges) {
        view = ForwardingFixture.view(1, edges, view.generation() + 1);
        agent.on(new AgentEvent.MeshChanged(view));
        plan();
    }

    private HopFilter plan() {
        return planner.plan(view, agent.state, subscriptions, agent.now);
    }

    /** The filtered neighbours, each with the last octets of its addresses. */
    private String filter() {
        return plan().wanted().entrySet().stream()
                .map(entry -> entry.getKey().value() + ":"
                        + entry.getValue().stream()
                                .map(mac -> mac.toLong() & 0xff)
                                .sorted()
                                .toList())
                .collect(Collectors.joining(" "));
    }

    @Test
    void aNeighbourGetsItsGroupsAndThoseOfThePeersBehindIt() {
        start(SQUARE);
        subscribe(5);

        assertThat(filter()).isEqualTo("2:[2, 4] 3:[3] 5:[]");
    }

    @Test
    void groupsWithOneMacAddressMakeOneEntry() {
        start("1-2 2-3");
        subscribe(2, "239.1.1.7", "224.129.1.7");
        subscribe(3, "230.1.1.7");

        assertThat(filter()).isEqualTo("2:[7]");
    }

    @Test
    void onePeerThatWantsEverythingUnfiltersItsNeighbour() {
        start(SQUARE);
        subscriptions.put(name(4), Subscription.everything(FloodReason.ROUTER));

        assertThat(filter()).isEqualTo("3:[3] 5:[5]");
    }

    @Test
    void onePeerWithoutASubscriptionUnfiltersItsNeighbour() {
        start(SQUARE);
        subscriptions.remove(name(4));

        assertThat(filter()).isEqualTo("3:[3] 5:[5]");
    }

    @Test
    void neighboursOnWhichTheViewAndTheStateDisagreeAreUnfiltered() {
        start(SQUARE);

        view = ForwardingFixture.view(1, "1-2 1-3 3-4 1-5", 2);

        assertThat(filter()).isEqualTo("5:[5]");
    }

    @Test
    void theFormerNextHopOfAPeerKeepsItsGroupsForAWhile() {
        start(SQUARE);
        plan();

        mesh("1-2 1-3 3-4 1-5");

        agent.now = agent.now.plus(DownstreamPeers.REROUTE_GRACE).minusMillis(1);
        assertThat(filter()).isEqualTo("2:[2, 4] 3:[3, 4] 5:[5]");
        agent.now = agent.now.plusMillis(1);
        assertThat(filter()).isEqualTo("2:[2] 3:[3, 4] 5:[5]");
    }

    @Test
    void aHeldNeighbourIsUnfilteredAndTheRestOfAFullMeshStaysFiltered() {
        start("1-2 1-3 1-4 2-3 2-4 3-4");
        plan();

        agent.stop(4, CloseReason.REMOTE_CLOSED);
        assertThat(filter()).isEqualTo("2:[2] 3:[3]");
        mesh("1-2 1-3 2-3 2-4 3-4");
        mesh("1-2 1-3 2-3");

        assertThat(filter()).isEqualTo("2:[2] 3:[3]");
    }

    @Test
    void everyNeighbourThatLedToAHeldPeerIsUnfilteredUntilTheHoldEnds() {
        start(SQUARE);
        plan();

        mesh("1-2 1-3 3-4 1-5");
        mesh("1-2 1-3 1-5");

        agent.now = agent.now.plusMinutes(4);
        assertThat(filter()).isEqualTo("5:[5]");
        agent.now = agent.now.plusMinutes(1);
        agent.on(new AgentEvent.MeshChanged(view));
        assertThat(agent.state.held().byName()).isEmpty();
        assertThat(filter()).isEqualTo("2:[2] 3:[3] 5:[5]");
    }

    @Test
    void aLostPeerStillGetsFramesAfterItsLastNextHopHasGone() {
        start(SQUARE);
        plan();
        mesh("1-2 1-3 3-4 1-5");
        mesh("1-2 1-3 1-5");

        agent.stop(3, CloseReason.LOCAL);
        mesh("1-2 1-5");
        agent.now = agent.now.plusMinutes(1);

        assertThat(agent.state.held().byName()).isEmpty();
        assertThat(filter()).isEqualTo("5:[5]");
    }

    @Test
    void aPeerThatReturnsIsFilteredAgain() {
        start(SQUARE);
        plan();
        mesh("1-2 1-3 3-4 1-5");
        mesh("1-2 1-3 1-5");

        mesh(SQUARE);
        agent.pass(Duration.ofSeconds(2)); // The held route is preferred for this long.
        plan();
        agent.now = agent.now.plus(DownstreamPeers.REROUTE_GRACE);

        assertThat(filter()).isEqualTo("2:[2, 4] 3:[3] 5:[5]");
    }

    @Test
    void aFormerRouteStaysWhileTheFramesOfAHeldSourceMayTakeIt() {
        start("5-1 1-2 2-4");
        plan();
        agent.stop(5, CloseReason.REMOTE_CLOSED);
        mesh("1-2 2-4");

        agent.connect(4);
        mesh("1-2 2-4 1-4");
        agent.now = agent.now.plusMinutes(1);

        assertThat(filter()).isEqualTo("2:[2, 4] 4:[4]");
    }

    @Test
    void aRestartedAgentFloodsWhileItHoldsARelayedPeerThatItHasNeverReached() {
        start(SQUARE);
        ForwardingState old = agent.state;
        agent.state = ForwardingState.adopted(
                old.self(),
                old.ports(),
                old.routingTable(),
                List.of(2, 3, 5).stream()
                        .map(peer -> new NeighbourPaths.Kept(agent.linkTo(peer), false))
                        .toList(),
                old.endpoints().claims());
        List.of(2, 3, 5).forEach(agent::connect);

        mesh("1-2 1-3 1-5");
        mesh("1-2 1-3 1-5");

        assertThat(agent.state.held().byName()).containsOnlyKeys(name(4));
        assertThat(filter()).isEmpty();
        mesh(SQUARE);
        assertThat(filter()).isEqualTo("2:[2, 4] 3:[3] 5:[5]");
    }

    @Test
    void theLargestSetsAreLeftOutBeyondTheLimit() {
        planner = new FilterPlanner(4);
        start("1-2 1-3 1-4 1-5");
        subscribe(2, "239.1.1.1", "239.1.1.2");
        subscribe(3, "239.1.1.1", "239.1.1.2", "239.1.1.3");
        subscribe(5, "239.1.1.1", "239.1.1.2", "239.1.1.3", "239.1.1.4", "239.1.1.5");

        assertThat(filter()).isEqualTo("2:[1, 2] 4:[4]");
        subscribe(4);
        subscribe(2, "239.1.1.1");
        assertThat(filter()).isEqualTo("2:[1] 3:[1, 2, 3] 4:[]");
    }

    @Test
    void unchangedFiltersAndSetsAreTheSameObjects() {
        start(SQUARE);
        HopFilter first = plan();

        subscribe(4, "239.1.1.4", "239.1.1.2");
        mesh(SQUARE);
        assertThat(plan()).isSameAs(first);
        subscribe(3, "239.1.1.9");

        assertThat(plan()).isNotEqualTo(first);
        assertThat(plan().wanted().get(name(2))).isSameAs(first.wanted().get(name(2)));
    }
}
