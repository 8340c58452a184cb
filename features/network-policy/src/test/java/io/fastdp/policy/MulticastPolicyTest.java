package io.fastdp.policy;

import static io.fastdp.policy.Nodes.address;
import static io.fastdp.policy.model.PolicyType.EGRESS;
import static io.fastdp.policy.model.PolicyType.INGRESS;
import static io.fastdp.policy.model.Trees.policy;
import static io.fastdp.policy.model.Trees.tree;
import static io.fastdp.policy.testing.StateFeeder.feed;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.PacketFilter;
import io.fastdp.policy.table.PacketFilter.Packet;
import io.fastdp.policy.testing.RandomObjects;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the multicast and broadcast of a local pod, in the compiled tables and in the evaluator. */
class MulticastPolicyTest {
    private static final int POD = 5;
    private static final int UPLINK = 99;
    private static final int UDP = 17;
    private static final int GROUP_MAC = 0x33;
    private static final int UNICAST_MAC = 0x32;
    private static final String SUBNET_BROADCAST = "10.1.0.255";
    private static final List<String> GROUPS =
            List.of("255.255.255.255", SUBNET_BROADCAST, "224.0.0.1", "239.1.2.3", "ff02::1", "ff15::1234");
    private static final String ANNOTATION = "'fastdp.io/multicast-enabled': 'true'";
    private static final String BOTH = "['Ingress', 'Egress']";

    private PolicyState state = state(MulticastMode.BY_POLICY);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ['Ingress', 'Egress'] |                                         | false | false
            ['Ingress']           |                                         | true  | false
            ['Egress']            |                                         | false | true
            ['Ingress', 'Egress'] | 'fastdp.io/multicast-enabled': 'true'   | true  | true
            ['Ingress', 'Egress'] | 'fastdp.io/multicast-enabled': 'ture'   | false | false
            ['Ingress', 'Egress'] | 'k8s.ovn.org/multicast-enabled': 'true' | true  | true
            ['Ingress', 'Egress'] | 'k8s.ovn.org/multicast-enabled': 'true', 'fastdp.io/multicast-enabled': 'false' | false | false
            """)
    void isolatedDirectionNeedsTheAnnotation(String types, String annotations, boolean sends, boolean receives) {
        annotate(annotations == null ? "" : annotations);
        isolate(types);

        assertAccess(sends, receives);
    }

    /** A rule is an action with a peer, and perhaps a protocol. Rules with networks are for egress only. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # tier   | rules                          | isolated | annotated | sends | receives
            Admin    | Deny all                       | false    | true      | false | false
            Admin    | Accept some, Deny all          | false    | true      | false | false
            Admin    | Pass all, Deny all             | false    | false     | true  | true
            Admin    | Accept all, Deny 0.0.0.0/0     | false    | false     | true  | true
            Admin    | Accept all                     | true     | false     | false | false
            Admin    | Deny 0.0.0.0/0                 | false    | true      | false | true
            Admin    | Deny 10.0.0.0/8                | false    | true      | false | true
            Admin    | Deny 224.0.0.0/4               | false    | true      | false | true
            Admin    | Deny some                      | false    | false     | true  | true
            Admin    | Deny some                      | true     | true      | false | false
            Admin    | Deny all udp                   | true     | true      | false | false
            Admin    | Deny all tcp                   | true     | true      | true  | true
            Admin    | Deny 239.1.0.0/16              | true     | true      | false | true
            Admin    | Deny 169.254.169.254/32        | true     | true      | true  | true
            Baseline | Deny all                       | false    | false     | false | false
            Baseline | Deny all                       | false    | true      | true  | true
            Baseline | Deny some                      | false    | false     | true  | true
            """)
    void clusterPoliciesIsolateByDenyingEverything(
            String tier, String rules, boolean isolated, boolean annotated, boolean sends, boolean receives) {
        annotate(annotated ? ANNOTATION : "");
        if (isolated) {
            isolate(BOTH);
        }
        putClusterPolicy(tier, rules);

        assertAccess(sends, receives);
    }

    @Test
    void explicitFlagExemptsEvenFromTheAdminTier() {
        state = state(MulticastMode.EXEMPT);
        isolate(BOTH);
        putClusterPolicy("Admin", "Deny all");

        assertAccess(true, true);
    }

    @Test
    void annotationDoesNotLiftTheFlagThatForbidsSending() {
        state = state(MulticastMode.FORBIDDEN);
        annotate(ANNOTATION);
        isolate(BOTH);

        assertAccess(false, true);
    }

    @Test
    void unknownPodHasNoMulticast() {
        annotate(ANNOTATION);
        isolate(BOTH);

        state.deleted(Kind.POD, new NamespacedName("shop", "web"));

        assertAccess(false, false);
    }

    @ParameterizedTest
    @CsvSource({
        "ff02::1:ff00:9, 135, 255, true",
        "fd00::9, 136, 255, true",
        "ff02::2, 133, 255, true",
        "ff02::16, 143, 1, true",
        "ff15::1234, 131, 1, true",
        "fd00::9, 135, 64, false",
        "2001:db8::1, 135, 254, false",
        "2001:db8::1, 134, 255, false",
        "ff15::1234, 135, 255, false",
        "fd00::9, 131, 1, false",
        "ff15::1234, 143, 64, false",
        "ff02::1, 128, 1, false",
    })
    void isolatedPodSendsOnlyThoseControlMessagesThatStayOnTheLink(String to, int type, int hops, boolean passes) {
        isolate(BOTH);
        Packet message = packet(EGRESS, to, to.startsWith("ff") ? GROUP_MAC : UNICAST_MAC)
                .with(Field.PROTOCOL, IpProtocols.ICMPV6)
                .with(Field.ICMPV6_TYPE, type)
                .with(Field.HOP_LIMIT, hops);

        assertThat(passes(message)).isEqualTo(passes);
    }

    @Test
    void nodeDoesNotRouteNeighbourDiscoveryOfOtherNodesPods() {
        isolate(BOTH);
        Packet routed = packet(INGRESS, "2001:db8::1", UNICAST_MAC)
                .with(Field.PROTOCOL, IpProtocols.ICMPV6)
                .with(Field.ICMPV6_TYPE, 135)
                .with(Field.HOP_LIMIT, 254);

        assertThat(filter().refusal(NftFamily.INET, NftHook.FORWARD, routed)).isPresent();
    }

    @Test
    void isolatedPodKeepsArpAndIgmp() {
        isolate(BOTH);

        for (PolicyType type : PolicyType.values()) {
            assertThat(passes(packet(type, "224.0.0.22", GROUP_MAC).with(Field.PROTOCOL, 2)))
                    .isTrue();
            assertThat(passesBridge(ports(type, new Packet())
                            .with(Field.ETHER_TYPE, EtherTypes.ARP)
                            .with(Field.FRAME_DESTINATION_BEGIN, 0xff)
                            .with(Field.ARP_SENDER, 0)))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void tablesFollowTheEvaluatorThroughRandomChanges(int seed) {
        Random random = new Random(seed);
        RandomObjects objects = new RandomObjects(random, "10.1.0.", "fd00::");
        Set<Boolean> verdicts = new HashSet<>();

        for (int step = 0; step < 40; step++) {
            switch (random.nextInt(5)) {
                case 0 -> annotate(random.nextBoolean() ? ANNOTATION : "");
                case 1 -> feed(state, Kind.NETWORK_POLICY, objects.policy("shop", "p"));
                case 2 -> state.deleted(Kind.NETWORK_POLICY, new NamespacedName("shop", "p"));
                default -> feed(state, Kind.CLUSTER_POLICY, objects.clusterPolicy(random.nextInt(2)));
            }
            boolean sends = explain(EGRESS, "239.1.2.3");
            boolean receives = explain(INGRESS, "239.1.2.3");
            verdicts.addAll(List.of(sends, receives));

            assertAccess(sends, receives);
        }

        assertThat(verdicts).hasSize(2);
    }

    private void assertAccess(boolean sends, boolean receives) {
        for (PolicyType type : PolicyType.values()) {
            boolean allowed = type == EGRESS ? sends : receives;
            for (String group : GROUPS) {
                assertThat(explain(type, group))
                        .as("explanation of %s, %s", type, group)
                        .isEqualTo(allowed);
                assertThat(passes(packet(type, group, GROUP_MAC)))
                        .as("%s, %s", type, group)
                        .isEqualTo(allowed);
                // With the MAC address of one pod, a sender's rules decide on its subnet's broadcast as on unicast.
                if (type == INGRESS || !group.equals(SUBNET_BROADCAST)) {
                    assertThat(passes(packet(type, group, UNICAST_MAC)))
                            .as("%s, %s in a unicast frame", type, group)
                            .isEqualTo(allowed);
                }
            }
        }
    }

    private boolean explain(PolicyType type, String group) {
        String pod = group.contains(":") ? "fd00::5" : "10.1.0.5";
        return state.evaluator()
                .explain(new AttemptedConnection(
                        address(type == EGRESS ? pod : group), address(type == EGRESS ? group : pod), UDP, 5000))
                .allowed();
    }

    private static Packet packet(PolicyType type, String destination, int mac) {
        boolean ipv6 = destination.contains(":");
        String source = (ipv6 ? "fd00::" : "10.1.0.") + (type == EGRESS ? 5 : 9);
        return ports(type, Nodes.packet(new AttemptedConnection(address(source), address(destination), UDP, 5000)))
                .with(Field.ETHER_TYPE, ipv6 ? EtherTypes.IPV6 : EtherTypes.IPV4)
                .with(Field.FRAME_DESTINATION_BEGIN, mac)
                .with(Field.CONNECTION_STATE, Nodes.NEW)
                .with(Field.DESTINATION_TYPE, destination.endsWith(".255") ? Field.BROADCAST_ADDRESS : 1);
    }

    private static Packet ports(PolicyType type, Packet packet) {
        return type == EGRESS
                ? packet.with(Field.INCOMING_LINK, POD).with(Field.OUTGOING_LINK, UPLINK)
                : packet.from("vethwe-bridge").with(Field.INCOMING_LINK, UPLINK).with(Field.OUTGOING_LINK, POD);
    }

    private boolean passes(Packet packet) {
        return passesBridge(packet)
                && filter().refusal(NftFamily.INET, NftHook.FORWARD, packet).isEmpty();
    }

    private boolean passesBridge(Packet packet) {
        return Stream.of(NftHook.PREROUTING, NftHook.FORWARD)
                .allMatch(
                        hook -> filter().refusal(NftFamily.BRIDGE, hook, packet).isEmpty());
    }

    private PacketFilter filter() {
        return new PacketFilter(state.compile().tables());
    }

    private void annotate(String annotations) {
        feed(state, Kind.NAMESPACE, tree("{'metadata': {'name': 'shop', 'annotations': {" + annotations + "}}}"));
    }

    private void isolate(String types) {
        feed(state, Kind.NETWORK_POLICY, policy("deny", "{'podSelector': {}, 'policyTypes': " + types + "}"));
    }

    private void putClusterPolicy(String tier, String rules) {
        Map<String, Object> spec = RandomObjects.object(
                "tier", tier,
                "priority", 1,
                "subject", tree("{'namespaces': {}}"),
                "egress", rules(rules, "to"),
                "ingress", rules(rules, "from"));
        feed(state, Kind.CLUSTER_POLICY, Map.of("metadata", Map.of("name", "cluster"), "spec", spec));
        assertThat(state.problems()).isEmpty();
    }

    private static List<Map<String, Object>> rules(String rules, String peers) {
        return Stream.of(rules.split(", "))
                .filter(rule -> peers.equals("to") || !rule.contains("/"))
                .map(rule -> rule(List.of(rule.split(" ")), peers))
                .toList();
    }

    private static Map<String, Object> rule(List<String> words, String peers) {
        String peer = switch (words.get(1)) {
            case "all" -> "{'namespaces': {}}";
            case "some" -> "{'namespaces': {'matchLabels': {'team': 'other'}}}";
            default -> "{'networks': ['" + words.get(1) + "']}";
        };
        String protocols = words.size() > 2
                ? ", 'protocols': [{'" + words.get(2) + "': {'destinationPort': {'number': 53}}}]"
                : "";
        return tree("{'action': '" + words.get(0) + "', '" + peers + "': [" + peer + "]" + protocols + "}");
    }

    private static PolicyState state(MulticastMode mode) {
        PolicyState state = new PolicyState(new CompilerSettings("here", mode, true));
        feed(state, Kind.NAMESPACE, tree("{'metadata': {'name': 'shop'}}"));
        feed(state, Kind.POD, tree("{'metadata': {'namespace': 'shop', 'name': 'web'}, 'spec': {'nodeName': 'here'}}"));
        Stream.of(Kind.values()).forEach(state::listed);
        state.network(List.of(FilterChains.range("10.1.0.0/24"), FilterChains.range("fd00::/64")));
        state.own(List.of(FilterChains.range("10.1.0.128/25")));
        state.attach(new AttachedContainer(
                POD,
                Optional.of(new NamespacedName("shop", "web")),
                "",
                List.of(address("10.1.0.5"), address("fd00::5"))));
        return state;
    }
}
