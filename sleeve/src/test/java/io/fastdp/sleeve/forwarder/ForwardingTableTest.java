package io.fastdp.sleeve.forwarder;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ForwardingTableTest {
    private static final int MACS = 3000;
    private static final PeerName SELF = PeerName.of(1);

    @Test
    void amendmentsChangeOnlyTheirAddressesAndOnlyInTheCopy() {
        Random random = new Random(1);
        Map<MacAddress, Optional<Hop>> model = new HashMap<>();
        ForwardingTable table = ForwardingTable.of(SleevePlan.empty(SELF));

        for (int round = 0; round < 20; round++) {
            Map<MacAddress, Optional<Hop>> changes = new HashMap<>();
            random.ints(500, 0, MACS)
                    .forEach(mac -> changes.put(
                            MacAddress.of(mac),
                            Optional.of(new Hop(PeerName.of(2), random.nextInt(3)))
                                    .filter(hop -> hop.connection() > 0)));
            ForwardingTable next = table.amend(changes);

            assertHas(table, model);
            model.putAll(changes);
            assertHas(next, model);
            table = next;
        }
    }

    @Test
    void newPathsKeepTheEndpointsAndReplaceTheLocalAddresses() {
        Optional<Hop> remote = Optional.of(new Hop(PeerName.of(2), 7));
        ForwardingTable table = ForwardingTable.of(withLocal(1, 2)).amend(Map.of(MacAddress.of(3), remote));

        ForwardingTable next = table.amend(withLocal(4, 5), Map.of(MacAddress.of(2), remote, MacAddress.of(4), remote));

        assertThat(next.place(1)).isNull();
        assertThat(next.place(2)).isEqualTo(remote.get());
        assertThat(next.place(3)).isEqualTo(remote.get());
        assertThat(next.isLocal(4)).isTrue();
        assertThat(next.isLocal(5)).isTrue();
    }

    private static SleevePlan withLocal(int one, int other) {
        return new SleevePlan(
                SELF,
                ImmutableSet.of(MacAddress.of(one), MacAddress.of(other)),
                ImmutableMap.of(),
                ImmutableList.of(),
                ImmutableMap.of(),
                ImmutableMap.of());
    }

    private static void assertHas(ForwardingTable table, Map<MacAddress, Optional<Hop>> model) {
        for (int mac = 0; mac < MACS; mac++) {
            assertThat(Optional.ofNullable(table.place(mac)))
                    .isEqualTo(model.getOrDefault(MacAddress.of(mac), Optional.empty()));
        }
    }
}
