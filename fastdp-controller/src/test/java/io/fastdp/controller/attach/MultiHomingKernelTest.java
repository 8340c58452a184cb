package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.TestNode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.RouteEntry;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import io.fastdp.netlink.route.RoutingRule;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A container with two interfaces on the bridge, on the real kernel. */
class MultiHomingKernelTest {
    private static final InetAddress GATEWAY = InetAddresses.forString("10.32.0.1");
    private static final Ipv6Range TWINS = new Ipv6Range(IpPrefix.parse("fd00:32::/96"), false, false);
    private static final PodRoute FAR = new PodRoute(IpPrefix.parse("10.99.0.0/16"), Optional.empty());

    private TestNode node;
    private NamespaceRef container;
    private NetworkNamespace namespace;
    private RouteNetlink inside;

    @BeforeEach
    void startContainer() throws IOException {
        node = new TestNode();
        node.namespace.call(() -> node.attacher()
                .bridgeAddresses()
                .expose(Cidr.parse("10.32.0.1/12").prefix()));
        container = new NamespaceRef.OfProcess(node.container());
        namespace = container.open();
        inside = RouteNetlink.open(namespace.kernel());
    }

    @AfterEach
    void stop() {
        if (node != null) {
            inside.close();
            namespace.close();
            node.close();
        }
    }

    private void attach(String name, String address, PodRoute... more) throws IOException {
        List<PodRoute> routes = Stream.concat(Stream.of(PodRoute.DEFAULT, PodRoute.DEFAULT_IPV6), Stream.of(more))
                .toList();
        InterfaceRequest request = new InterfaceRequest(
                        name,
                        container,
                        List.of(),
                        name,
                        Optional.of(name),
                        new InterfaceOptions(true, OptionalInt.empty(), List.of(), routes))
                .with(List.of(Cidr.parse(address)), Optional.of((Inet4Address) GATEWAY), Optional.of(TWINS));
        node.namespace.call(() -> node.attacher().attach(request));
    }

    private String device(RouteQuestion question) throws IOException {
        return inside.links()
                .get(inside.routes().ask(question).link())
                .map(Link::name)
                .orElse("none");
    }

    private String device(InetAddress from, InetAddress to) throws IOException {
        return device(new RouteQuestion(to, Optional.of(from), Optional.empty(), 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.32.0.5/12", "10.33.0.5/24"})
    void theGatewayStaysWithTheFirstInterface(String first) throws IOException {
        attach("eth0", first);

        attach("net1", "10.36.5.1/24");

        assertThat(device(RouteQuestion.to(GATEWAY))).isEqualTo("eth0");
        assertThat(device(RouteQuestion.to(TWINS.derive((Inet4Address) GATEWAY))))
                .isEqualTo("eth0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.36.5.1/24", "10.32.0.6/12"})
    void configuredRoutesUseTheirOwnInterface(String second) throws IOException {
        attach("eth0", "10.32.0.5/12");

        attach("net1", second, FAR);

        assertThat(device(RouteQuestion.to(InetAddresses.forString("10.99.0.1"))))
                .isEqualTo("net1");
        assertThat(device(RouteQuestion.to(GATEWAY))).isEqualTo("eth0");
    }

    @ParameterizedTest
    @CsvSource({
        "10.32.0.5/12, 10.36.5.1/24",
        "10.32.1.5/12, 10.32.0.6/24",
        "10.32.0.5/12, 10.32.0.6/12",
        "10.33.0.5/24, 10.36.5.1/24",
        "10.33.0.5/24, 10.32.0.6/12"
    })
    void eachAddressAnswersByItsOwnInterface(String first, String second) throws IOException {
        attach("eth0", first);

        attach("net1", second);

        for (Map.Entry<String, String> each :
                Map.of("eth0", first, "net1", second).entrySet()) {
            Inet4Address own = Cidr.parse(each.getValue()).address();
            for (String text : List.of("10.32.0.1", "10.36.5.9", "10.44.0.1", "192.0.2.1")) {
                Inet4Address other = Cidr.parseAddress(text);
                assertThat(device(own, other)).as("%s to %s", own, other).isEqualTo(each.getKey());
                assertThat(device(TWINS.derive(own), TWINS.derive(other)))
                        .as("%s to %s over IPv6", own, other)
                        .isEqualTo(each.getKey());
            }
        }
    }

    @Test
    void theNodeFindsEachAddressAtItsOwnMacDespiteStrictReversePathFiltering() throws IOException {
        namespace.call(() -> Sysctl.write("ipv4/conf/all/rp_filter", 1));
        attach("eth0", "10.32.0.5/12");
        attach("net1", "10.36.5.1/24");

        for (String text : List.of("10.32.0.5", "10.36.5.1")) {
            Inet4Address address = Cidr.parseAddress(text);

            assertThat(node.namespace.call(() -> address.isReachable(30_000))).isTrue();
            assertThat(node.route
                            .neighbours()
                            .get(node.link("weave").index(), address)
                            .flatMap(Neighbour::mac))
                    .contains(Attachment.macOf(address));
        }
    }

    @Test
    void aNewGatewayIsUsedByBothInterfaces() throws IOException {
        attach("eth0", "10.32.0.5/12");
        attach("net1", "10.36.5.1/24");
        InetAddress next = InetAddresses.forString("10.32.0.9");

        node.attacher().bridgeAddresses().reroute(GATEWAY, next);

        assertThat(inside.routes().entries(GATEWAY).stream().flatMap(entry -> entry.gateway().stream()))
                .containsExactly(next, next);
    }

    @Test
    void removingTheSecondInterfaceLeavesTheFirstAsItWas() throws IOException {
        attach("eth0", "10.32.0.5/12");
        List<RouteEntry> routes = inside.routes().entries(GATEWAY);
        List<RoutingRule> rules = inside.routes().rules(GATEWAY);
        attach("net1", "10.36.5.1/24", FAR);

        node.namespace.call(() -> node.attacher().removeInterface(container, "net1", "net1"));

        assertThat(inside.routes().entries(GATEWAY)).isEqualTo(routes);
        assertThat(inside.routes().rules(GATEWAY)).isEqualTo(rules);
    }
}
