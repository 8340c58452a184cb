package io.fastdp.controller.neighbour;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NeighbourTableTest {
    private static final MacAddress LOW = MacAddress.of(1);
    private static final MacAddress HIGH = MacAddress.of(2);

    private static InetAddress ip(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {10, 32, 0, (byte) last});
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private static MacAddress macOf(int last) {
        return Attachment.macOf((Inet4Address) ip(last));
    }

    @Test
    void theLowerMacGetsAnAddressThatTwoEndpointsClaim() {
        BridgeEndpoint low = new BridgeEndpoint(LOW, Set.of(ip(5)));
        BridgeEndpoint high = new BridgeEndpoint(HIGH, Set.of(ip(5)));

        assertThat(NeighbourTable.of(List.of(low, high)))
                .isEqualTo(NeighbourTable.of(List.of(high, low)))
                .extracting(NeighbourTable::neighbours)
                .isEqualTo(Map.of(ip(5), LOW));
    }

    @Test
    void aHeldPeerNeverWinsAContestedAddress() {
        BridgeEndpoint held = new BridgeEndpoint(LOW, Set.of(ip(5)), LinkIndex.NONE, BridgeEndpoint.Location.HELD);
        BridgeEndpoint pod = new BridgeEndpoint(HIGH, Set.of(ip(5)));
        BridgeEndpoint withTwoAddresses = new BridgeEndpoint(HIGH, Set.of(ip(5), ip(6)));

        assertThat(NeighbourTable.of(List.of(held)).neighbours()).isEqualTo(Map.of(ip(5), LOW));
        assertThat(NeighbourTable.of(List.of(held, pod)).neighbours()).isEqualTo(Map.of(ip(5), HIGH));
        assertThat(NeighbourTable.of(List.of(held, withTwoAddresses)).neighbours())
                .containsOnlyKeys(ip(6));
    }

    @Test
    void aFloatingAddressThatTwoEndpointsClaimIsLeftToArp() {
        BridgeEndpoint dead = new BridgeEndpoint(macOf(1), Set.of(ip(1), ip(5)));
        BridgeEndpoint remote = new BridgeEndpoint(macOf(2), Set.of(ip(2), ip(5)));
        BridgeEndpoint local = BridgeEndpoint.ofLocal(macOf(2), Set.of(ip(2), ip(5)));

        assertThat(NeighbourTable.of(List.of(dead, remote)).neighbours()).containsOnlyKeys(ip(1), ip(2));
        assertThat(NeighbourTable.of(List.of(dead, local.floating())).neighbours())
                .containsOnlyKeys(ip(1));
    }

    @Test
    void anEndpointKeepsTheAddressFromWhichItsMacIsDerived() {
        BridgeEndpoint intruder = new BridgeEndpoint(macOf(1), Set.of(ip(1), ip(5)));
        BridgeEndpoint owner = new BridgeEndpoint(macOf(5), Set.of(ip(5), ip(6)));

        assertThat(NeighbourTable.of(List.of(intruder, owner)).neighbours()).containsEntry(ip(5), macOf(5));
    }

    @Test
    void aDerivedIpv6AddressDoesNotFloat() {
        InetAddress added = InetAddresses.forString("fd00::100");
        InetAddress derived = InetAddresses.forString("fd00::10.32.0.1");

        assertThat(BridgeEndpoint.ofLocal(macOf(1), Set.of(ip(1), derived, added))
                        .floating()
                        .addresses())
                .containsExactly(added);
    }

    @Test
    void aLocalEndpointGetsANeighbourEntryAndNoForwardingEntry() {
        NeighbourTable table = NeighbourTable.of(List.of(BridgeEndpoint.ofLocal(LOW, Set.of(ip(5)))));

        assertThat(table.neighbours()).isEqualTo(Map.of(ip(5), LOW));
        assertThat(table.remote()).isEmpty();
    }

    @Test
    void aLocalEndpointDoesNotHideAnAddressThatAnotherNodeClaims() {
        BridgeEndpoint local = BridgeEndpoint.ofLocal(LOW, Set.of(ip(5)));

        NeighbourTable table = NeighbourTable.of(List.of(local, new BridgeEndpoint(HIGH, Set.of(ip(5)))));

        assertThat(table.neighbours()).isEqualTo(Map.of(ip(5), HIGH));
        assertThat(table.mayReplace(NeighbourTable.of(List.of(local)), NeighbourTable.of(List.of())))
                .isFalse();
    }

    @Test
    void anAddressOfTwoLocalEndpointsIsLeftToArp() {
        NeighbourTable table = NeighbourTable.of(List.of(
                BridgeEndpoint.ofLocal(LOW, Set.of(ip(5))), BridgeEndpoint.ofLocal(HIGH, Set.of(ip(5), ip(6)))));
        NeighbourTable third = NeighbourTable.of(List.of(BridgeEndpoint.ofLocal(MacAddress.of(3), Set.of(ip(5)))));

        assertThat(table.neighbours()).isEqualTo(Map.of(ip(6), HIGH));
        assertThat(table.mayReplace(NeighbourTable.of(List.of()), third)).isFalse();
    }

    @Test
    void anAddressThatChangesItsMacIsPutAndNotDeleted() {
        NeighbourTable before = NeighbourTable.of(List.of(new BridgeEndpoint(LOW, Set.of(ip(5)))));
        NeighbourTable after = NeighbourTable.of(List.of(new BridgeEndpoint(HIGH, Set.of(ip(5)))));

        NeighbourTable.Steps steps = after.from(before);

        assertThat(steps.putNeighbours()).containsExactly(Map.entry(ip(5), HIGH));
        assertThat(steps.deleteNeighbours()).isEmpty();
        assertThat(steps.putMacs()).containsExactly(Map.entry(HIGH, LinkIndex.NONE));
        assertThat(steps.deleteMacs()).containsExactly(Map.entry(LOW, LinkIndex.NONE));
    }

    @Test
    void anEndpointThatLosesOneAddressKeepsTheOther() {
        BridgeEndpoint both = new BridgeEndpoint(LOW, Set.of(ip(5), ip(6)));
        BridgeEndpoint one = new BridgeEndpoint(LOW, Set.of(ip(6)));

        NeighbourTable table = NeighbourTable.of(List.of(both));
        table.replace(NeighbourTable.of(List.of(both)), NeighbourTable.of(List.of(one)));

        assertThat(table).isEqualTo(NeighbourTable.of(List.of(one)));
    }

    @Test
    void anAddressThatAnotherEndpointClaimsIsNotChangedApart() {
        BridgeEndpoint low = new BridgeEndpoint(LOW, Set.of(ip(5)));
        BridgeEndpoint high = new BridgeEndpoint(HIGH, Set.of(ip(5)));
        NeighbourTable none = NeighbourTable.of(List.of());

        assertThat(NeighbourTable.of(List.of(low)).mayReplace(none, NeighbourTable.of(List.of(high))))
                .isFalse();
        assertThat(NeighbourTable.of(List.of(low, high)).mayReplace(NeighbourTable.of(List.of(low)), none))
                .isFalse();
        assertThat(NeighbourTable.of(List.of(low))
                        .mayReplace(NeighbourTable.of(List.of(low)), NeighbourTable.of(List.of(high))))
                .isTrue();
    }

    @Test
    void theStepsLeadFromAnyTableToAnyOther() {
        Random random = new Random(20_261_121);
        for (int i = 0; i < 500; i++) {
            NeighbourTable from = NeighbourTable.of(endpoints(random));
            NeighbourTable to = NeighbourTable.of(endpoints(random));

            NeighbourTable.Steps steps = to.from(from);

            Map<InetAddress, MacAddress> neighbours = new HashMap<>(from.neighbours());
            steps.deleteNeighbours().forEach(entry -> neighbours.remove(entry.getKey(), entry.getValue()));
            steps.putNeighbours().forEach(entry -> neighbours.put(entry.getKey(), entry.getValue()));
            Map<MacAddress, LinkIndex> macs = new HashMap<>(from.remote());
            steps.deleteMacs().forEach(entry -> macs.remove(entry.getKey(), entry.getValue()));
            steps.putMacs().forEach(entry -> macs.put(entry.getKey(), entry.getValue()));
            assertThat(new NeighbourTable(neighbours, macs, to.contested())).isEqualTo(to);
            assertThat(to.from(to).size()).isZero();
        }
    }

    private static List<BridgeEndpoint> endpoints(Random random) {
        List<BridgeEndpoint> endpoints = new ArrayList<>();
        for (int i = random.nextInt(12); i > 0; i--) {
            Set<InetAddress> addresses = new HashSet<>();
            for (int j = random.nextInt(3); j > 0; j--) {
                addresses.add(ip(random.nextInt(16)));
            }
            endpoints.add(
                    new BridgeEndpoint(MacAddress.of(random.nextInt(16)), addresses, new LinkIndex(random.nextInt(3))));
        }
        return endpoints;
    }
}
