package io.fastdp.policy;

import static io.fastdp.policy.model.Trees.policy;
import static io.fastdp.policy.model.Trees.tree;
import static io.fastdp.policy.testing.StateFeeder.feed;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.PacketFilter;
import io.fastdp.policy.table.PacketFilter.Packet;
import io.fastdp.policy.table.Table;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the anti-spoofing table with an isolated pod "web" on bridge port 5, a pod "free" on port 6, and a container
 * without a pod on port 7.
 */
class AntiSpoofingTableTest {
    private static final int ARP = 0x0806;
    private static final int IPV4 = 0x0800;
    private static final int IPV6 = 0x86dd;

    private static PolicyState state(boolean multicast) {
        PolicyState state = new PolicyState(
                new CompilerSettings("here", multicast ? MulticastMode.EXEMPT : MulticastMode.FORBIDDEN, true));
        feed(state, Kind.NAMESPACE, tree("{'metadata': {'name': 'shop'}}"));
        for (String name : List.of("web", "free")) {
            feed(
                    state,
                    Kind.POD,
                    tree("{'metadata': {'namespace': 'shop', 'name': '" + name + "', 'labels': {'app': '" + name
                            + "'}}, 'spec': {'nodeName': 'here'}}"));
        }
        feed(state, Kind.NETWORK_POLICY, policy("web", "{'podSelector': {'matchLabels': {'app': 'web'}}}"));
        for (Kind kind : Kind.values()) {
            state.listed(kind);
        }
        state.attach(attachment(5, "web", "10.1.0.5", "fd00::5"));
        state.attach(attachment(6, "free", "10.1.0.6", "fd00::6"));
        state.attach(new AttachedContainer(7, Optional.empty(), "", List.of(address("10.1.0.7"))));
        return state;
    }

    private static AttachedContainer attachment(int link, String pod, String... addresses) {
        return new AttachedContainer(
                link,
                Optional.of(new NamespacedName("shop", pod)),
                "",
                List.of(addresses).stream().map(AntiSpoofingTableTest::address).toList());
    }

    private static InetAddress address(String text) {
        return AddressParser.address(text).orElseThrow();
    }

    private static boolean passes(boolean multicast, NftHook hook, Packet packet) {
        return new PacketFilter(state(multicast).compile().tables())
                .refusal(NftFamily.BRIDGE, hook, packet)
                .isEmpty();
    }

    private static Packet frame(int port, String source, String destination) {
        boolean ipv4 = source.indexOf(':') < 0;
        return new Packet()
                .with(Field.INCOMING_LINK, port)
                .with(Field.ETHER_TYPE, ipv4 ? IPV4 : IPV6)
                .with(
                        Field.FRAME_DESTINATION_BEGIN,
                        destination.startsWith("ff") || destination.startsWith("224") ? 0x33 : 0x32)
                .with(ipv4 ? Field.IPV4_SOURCE : Field.IPV6_SOURCE, FieldValue.address(address(source)))
                .with(ipv4 ? Field.IPV4_DESTINATION : Field.IPV6_DESTINATION, FieldValue.address(address(destination)))
                .with(Field.PROTOCOL, 17);
    }

    @ParameterizedTest
    @CsvSource({
        "5, 10.1.0.5, true",
        "5, 10.1.0.6, false",
        "5, 0.0.0.0, false",
        "5, fd00::5, true",
        "5, fd00::6, false",
        "5, fe80::5, true",
        "7, 10.1.0.6, true",
        "99, 10.1.0.5, true",
    })
    void podsSendFromTheirOwnAddressesOnly(int port, String source, boolean passes) {
        String destination = source.indexOf(':') < 0 ? "10.9.0.1" : "fd00::99";

        assertThat(passes(true, NftHook.PREROUTING, frame(port, source, destination)))
                .isEqualTo(passes);
    }

    @ParameterizedTest
    @CsvSource({"5, 10.1.0.5, true", "5, 10.1.0.6, false", "5, 0.0.0.0, true", "7, 10.1.0.6, true"})
    void podsAnswerArpForTheirOwnAddressesOnly(int port, String sender, boolean passes) {
        Packet arp = new Packet()
                .with(Field.INCOMING_LINK, port)
                .with(Field.ETHER_TYPE, ARP)
                .with(Field.FRAME_DESTINATION_BEGIN, 0xff)
                .with(Field.ARP_SENDER, FieldValue.address(address(sender)));

        assertThat(passes(true, NftHook.PREROUTING, arp)).isEqualTo(passes);
    }

    @ParameterizedTest
    @CsvSource({
        "vethwe-bridge, 99, 10.1.0.9, 0",
        "vethwe-x001002, 99, fd00::9, 0",
        "vethweplweb, 5, 10.1.0.5, 1",
        "vethweplweb, 5, fd00::5, 1"
    })
    void ordinaryFrameNeedsAtMostOneLookup(String name, int port, String source, int lookups) {
        List<Table> tables = state(true).compile().tables();
        PacketFilter filter = new PacketFilter(tables, tables, 1 + lookups); // Entering the base chain counts too.

        Optional<String> refusal = filter.refusal(
                NftFamily.BRIDGE,
                NftHook.PREROUTING,
                frame(port, source, source).from(name));

        assertThat(refusal).isEmpty();
        assertThat(filter.hasMetCommit()).as("more than %d lookups", lookups).isFalse();
    }

    @Test
    void otherProtocolsOfPodsAreDropped() {
        Packet tagged = new Packet().with(Field.INCOMING_LINK, 5).with(Field.ETHER_TYPE, 0x8100);

        assertThat(passes(true, NftHook.PREROUTING, tagged)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "5, 8, fe80::5, fe80::8, false",
        "8, 5, fe80::8, fe80::5, false",
        "8, 5, fd00::8, fe80::5, false",
        "6, 8, fe80::6, fe80::8, true",
        "5, 8, fe80::5, ff02::fb, true",
        "5, 8, fd00::5, fd00::8, true",
    })
    void isolatedPodsHaveNoConnectionsByLinkLocalAddresses(
            int from, int to, String source, String destination, boolean passes) {
        Packet packet = frame(from, source, destination).with(Field.OUTGOING_LINK, to);

        assertThat(passes(true, NftHook.FORWARD, packet)).isEqualTo(passes);
        packet.with(Field.PROTOCOL, IpProtocols.ICMPV6)
                .with(Field.ICMPV6_TYPE, 135)
                .with(Field.HOP_LIMIT, 255);
        assertThat(passes(true, NftHook.FORWARD, packet))
                .as("neighbour discovery")
                .isTrue();
    }

    @Test
    void multicastsOfPodsAreDroppedIfTheOperatorWantsIt() {
        Packet multicast = frame(6, "10.1.0.6", "224.0.0.251");

        assertThat(passes(true, NftHook.PREROUTING, multicast)).isTrue();
        assertThat(passes(false, NftHook.PREROUTING, multicast)).isFalse();
        assertThat(passes(false, NftHook.PREROUTING, frame(6, "10.1.0.6", "10.1.0.5")))
                .isTrue();
        assertThat(passes(false, NftHook.PREROUTING, frame(7, "10.1.0.7", "224.0.0.251")))
                .isTrue();
    }

    @Test
    void igmpOfPodsThatMayNotSendMulticastReachesOnlyTheHost() {
        Packet report = frame(6, "10.1.0.6", "224.0.0.22").with(Field.PROTOCOL, 2);
        Packet spoofed = frame(6, "10.1.0.5", "224.0.0.22").with(Field.PROTOCOL, 2);

        assertThat(passes(false, NftHook.PREROUTING, report)).isTrue();
        assertThat(passes(false, NftHook.PREROUTING, spoofed)).isFalse();
        assertThat(passes(false, NftHook.FORWARD, report.with(Field.OUTGOING_LINK, 5)))
                .isFalse();
        assertThat(passes(true, NftHook.FORWARD, report)).isTrue();
    }

    @Test
    void guardCanBeSwitchedOff() {
        PolicyState state = new PolicyState(new CompilerSettings("here", MulticastMode.BY_POLICY, false));

        assertThat(state.compile().tables()).extracting(Table::name).containsExactly(PolicyState.FILTER);
    }
}
