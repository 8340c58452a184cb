package io.fastdp.controller.neighbour;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkDetails;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LocalEndpointTrackerTest {
    private static final LinkIndex BRIDGE = new LinkIndex(2);
    private static final LinkIndex ROUTER_PORT = new LinkIndex(3);
    private static final LinkIndex POD_PORT = new LinkIndex(4);
    private static final LinkIndex OTHER_POD_PORT = new LinkIndex(5);
    private static final MacAddress BRIDGE_MAC = MacAddress.parse("00:00:00:00:00:01");
    private static final MacAddress MAC = MacAddress.parse("0a:58:0a:20:00:05");

    private final List<LinkIndex> excessive = new ArrayList<>();
    private final LocalEndpointTracker view =
            new LocalEndpointTracker(BRIDGE, Optional.of(ROUTER_PORT), excessive::add);

    private static FdbEntry learnt(LinkIndex port) {
        return entry(port, MAC, FdbEntry.LEARNT, OptionalInt.empty());
    }

    private static FdbEntry entry(LinkIndex port, MacAddress mac, int state, OptionalInt vlan) {
        return new FdbEntry(port, mac, state, 0, Optional.of(BRIDGE), vlan);
    }

    private AgentEvent load(FdbEntry... entries) {
        return view.load(BRIDGE_MAC, List.of(entries), List.of());
    }

    private static List<FdbEntry> flood(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> entry(
                        POD_PORT, MacAddress.of(0x0200_0000_0000L + number), FdbEntry.LEARNT, OptionalInt.empty()))
                .toList();
    }

    @Test
    void aPortBeyondItsShareIsReportedAndDoesNotAffectOthers() {
        List<FdbEntry> flood = flood(LocalEndpointTracker.MAX_PER_PORT + 2);

        assertThat(flood.stream().flatMap(each -> view.onEntry(each, true).stream()))
                .hasSize(LocalEndpointTracker.MAX_PER_PORT);
        assertThat(excessive).containsExactly(POD_PORT, POD_PORT);
        assertThat(view.onEntry(learnt(OTHER_POD_PORT), true)).contains(new AgentEvent.LocalSeen(MAC));

        view.onEntry(flood.get(0), false);
        assertThat(view.onEntry(learnt(POD_PORT), true)).contains(new AgentEvent.LocalSeen(MAC));
    }

    @Test
    void knownAddressesOfAFullPortSurviveASnapshot() {
        List<FdbEntry> flood = flood(2 * LocalEndpointTracker.MAX_PER_PORT);

        AgentEvent first = view.load(BRIDGE_MAC, flood, List.of());

        assertThat(view.load(BRIDGE_MAC, Lists.reverse(flood), List.of())).isEqualTo(first);
    }

    @Test
    void theSnapshotHasLocalPortsOnly() {
        AgentEvent snapshot = load(
                learnt(POD_PORT),
                entry(ROUTER_PORT, MacAddress.of(7), FdbEntry.STATIC, OptionalInt.empty()),
                entry(POD_PORT, MacAddress.of(8), FdbEntry.LOCAL, OptionalInt.empty()),
                entry(POD_PORT, MacAddress.of(9), FdbEntry.STATIC, OptionalInt.of(1)),
                entry(POD_PORT, BRIDGE_MAC, FdbEntry.LEARNT, OptionalInt.empty()),
                entry(OTHER_POD_PORT, DirectRoutingResources.PROBE_MAC, FdbEntry.STATIC, OptionalInt.empty()),
                entry(POD_PORT, MacAddress.BROADCAST, FdbEntry.STATIC, OptionalInt.empty()));

        assertThat(snapshot)
                .isEqualTo(new AgentEvent.LocalsListed(ImmutableSet.of(MAC), BRIDGE_MAC, ImmutableSet.of()));
    }

    @Test
    void addressesBehindARecreatedRouterPortAreNotLocal() {
        load();
        LinkDetails veth = new LinkDetails(
                Optional.of("veth"), Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.empty());
        Link recreated = new Link(
                new LinkIndex(9),
                DeviceNames.ROUTER_PORT,
                0,
                MacAddress.of(9),
                1500,
                Optional.of(BRIDGE),
                Optional.empty(),
                veth);

        view.onLink(recreated);

        assertThat(view.onEntry(learnt(recreated.index()), true)).isEmpty();
    }

    @Test
    void aMacAppearsOnce() {
        load();

        assertThat(view.onEntry(learnt(POD_PORT), true)).contains(new AgentEvent.LocalSeen(MAC));
        assertThat(view.onEntry(learnt(POD_PORT), true)).isEmpty();
    }

    @Test
    void aMacThatChangesItsLocalPortAppearsThere() {
        load(learnt(POD_PORT));

        assertThat(view.onEntry(learnt(OTHER_POD_PORT), true)).contains(new AgentEvent.LocalSeen(MAC));
    }

    @Test
    void aMacThatAgesDisappears() {
        load(learnt(POD_PORT));

        assertThat(view.onEntry(learnt(POD_PORT), false)).contains(new AgentEvent.LocalUnseen(MAC));
        assertThat(view.onEntry(learnt(POD_PORT), false)).isEmpty();
    }

    @Test
    void aLateRemovalFromTheOldPortIsIgnored() {
        load(learnt(POD_PORT));
        view.onEntry(learnt(OTHER_POD_PORT), true);

        assertThat(view.onEntry(learnt(POD_PORT), false)).isEmpty();
    }

    @Test
    void aMacThatShowsUpBehindTheRouterPortDisappears() {
        load(learnt(POD_PORT));

        assertThat(view.onEntry(learnt(ROUTER_PORT), true)).contains(new AgentEvent.LocalUnseen(MAC));
    }

    @Test
    void aRemoteMacOnALocalPortHasMoved() {
        load(entry(ROUTER_PORT, MAC, FdbEntry.STATIC, OptionalInt.empty()));

        assertThat(view.onEntry(entry(POD_PORT, MAC, FdbEntry.STATIC, OptionalInt.empty()), true))
                .contains(new AgentEvent.LocalSeen(MAC));
    }

    @Test
    void aPortTakesItsMacsWithIt() {
        load(learnt(POD_PORT));

        assertThat(view.onPortGone(POD_PORT)).containsExactly(new AgentEvent.LocalUnseen(MAC));
        assertThat(view.onPortGone(POD_PORT)).isEmpty();
    }

    @Test
    void otherBridgesDoNotCount() {
        load();
        FdbEntry elsewhere =
                new FdbEntry(POD_PORT, MAC, FdbEntry.LEARNT, 0, Optional.of(new LinkIndex(99)), OptionalInt.empty());

        assertThat(view.onEntry(elsewhere, true)).isEmpty();
    }

    @Test
    void theBridgesAddressesAreReportedWhenTheyChange() throws Exception {
        load();
        InetAddress ip = InetAddress.getByName("10.32.0.1");
        InterfaceAddress address = new InterfaceAddress(BRIDGE, new IpPrefix(ip, 12));

        assertThat(view.onAddress(address, true)).contains(new AgentEvent.BridgeAddressed(ImmutableSet.of(ip)));
        assertThat(view.onAddress(address, true)).isEmpty();
        assertThat(view.onAddress(new InterfaceAddress(POD_PORT, new IpPrefix(ip, 12)), false))
                .isEmpty();
        assertThat(view.onAddress(address, false)).contains(new AgentEvent.BridgeAddressed(ImmutableSet.of()));
    }
}
