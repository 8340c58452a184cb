package io.fastdp.controller.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 2 has announced an address, which is allocated again on node 1. */
class ReachableEndpointsTest {
    private static final MacAddress STALE = ForwardingFixture.mac(2, 1);
    private static final ImmutableSet<InetAddress> ADDRESS = ImmutableSet.of(InetAddresses.forString("10.32.2.1"));

    private final ForwardingFixture scene = ForwardingFixture.in("1-2", 1);

    @BeforeEach
    void announce() {
        scene.announce(1, new int[] {2, 1});
    }

    @Test
    void aNewContainerTakesTheAddressFromAHeldPeer() {
        losePeer();

        assertRemovesTheAddress(this::attach);
    }

    @Test
    void theBridgeTakesTheAddressFromAHeldPeer() {
        losePeer();

        assertRemovesTheAddress(
                () -> scene.on(new AgentEvent.LocalsListed(ImmutableSet.of(), MacAddress.of(1), ADDRESS)));
    }

    @Test
    void aPeerKeepsTheAddressUntilTheMeshLosesIt() {
        attach();

        assertRemovesTheAddress(this::losePeer);
    }

    private void attach() {
        scene.on(new AgentEvent.AttachedListed(ImmutableMap.of(ForwardingFixture.mac(1, 1), ADDRESS)));
    }

    private void losePeer() {
        scene.stop(2, CloseReason.TIMEOUT);
        scene.mesh("");
    }

    private void assertRemovesTheAddress(Runnable change) {
        ReachableEndpoints before = ReachableEndpoints.of(scene.state, false);
        change.run();
        ReachableEndpoints after = ReachableEndpoints.of(scene.state, false);

        assertThat(before.among(Set.of(STALE)).get(0).addresses()).isEqualTo(ADDRESS);
        assertThat(after.among(Set.of(STALE)).get(0).addresses()).isEmpty();
        assertThat(after.changedSince(before, Set.of())).contains(STALE);
    }
}
