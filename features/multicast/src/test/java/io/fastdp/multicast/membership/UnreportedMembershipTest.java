package io.fastdp.multicast.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.membership.Message.Version;
import io.fastdp.multicast.membership.SimulatedBridge.Container;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Memberships that exist although no report of them reaches the node. */
class UnreportedMembershipTest {

    private static final Group GROUP = new Group(InetAddresses.forString("239.1.1.1"));
    private static final Group OTHER = new Group(InetAddresses.forString("ff15::1:1"));

    private final SimulatedBridge bridge = new SimulatedBridge(1);
    private final Container container = bridge.container(Version.IGMP_V3_MLD_V2);

    @BeforeEach
    void finishLearning() {
        assertThat(bridge.run(20_000).flood()).isEmpty();
    }

    @Test
    void aMigratedGuestIsSentAllGroupsUntilItsOwnAreKnown() {
        container.joined.add(GROUP);

        container.send(new Message.GuestArrived());

        assertThat(bridge.table.members().flood()).contains(FloodReason.LEARNING);
        LocalMembers members = bridge.run(2_500);
        assertThat(members.flood()).isEmpty();
        assertThat(members.members().keySet()).containsExactly(GROUP);
    }

    @Test
    void aNewHostBehindAnOldPortIsAsked() {
        container.joined.add(GROUP);

        bridge.table.onNewHost(container.port);

        assertThat(bridge.run(200).members().keySet()).containsExactly(GROUP);
    }

    @Test
    void aGuestThatResumesAfterALongPauseGetsAllItsGroupsBack() {
        container.join(GROUP).join(OTHER);
        bridge.run(2_500);
        container.firewall = true;
        assertThat(bridge.run(600_000).members().isEmpty()).isTrue();

        container.firewall = false;

        assertThat(bridge.run(Timers.SILENT_POLL + 500).members().keySet()).containsExactly(GROUP, OTHER);
    }

    @Test
    void aSubscriberWhoseReportsAreDroppedIsFoundAndKeptUntilItLeaves() {
        bridge.lists = true;
        container.mute = true;
        container.join(GROUP);

        bridge.run(Timers.AUDIT + Timers.LISTING);

        assertKeptFor(600_000);
        container.leave(GROUP);
        assertThat(bridge.run(2 * Timers.AUDIT).members().isEmpty()).isTrue();
    }

    @Test
    void aSubscriberIsKeptWhenAFirewallBeginsToDropItsReports() {
        bridge.lists = true;
        container.join(GROUP);
        bridge.run(2_500);

        container.mute = true;

        assertKeptFor(600_000);
    }

    @Test
    void theAuditReachesEveryContainerOfAFullNode() {
        bridge.lists = true;
        for (int i = 0; i < 109; i++) {
            bridge.container(Version.IGMP_V3_MLD_V2).mute = true;
        }
        Container last = bridge.container(Version.IGMP_V3_MLD_V2);
        last.mute = true;
        last.join(GROUP);

        assertThat(bridge.run(8 * Timers.AUDIT).members().get(GROUP)).containsExactly(last.mac);
    }

    private void assertKeptFor(long millis) {
        bridge.invariant = () -> assertThat(bridge.table.members().members().keySet())
                .as("at %d ms", bridge.now)
                .containsExactly(GROUP);
        bridge.run(millis);
        bridge.invariant = () -> {};
    }
}
