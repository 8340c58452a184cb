package io.fastdp.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.common.net.InetAddresses;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the identification of DNS clients, with a host and its containers as network namespaces on the running kernel.
 */
class ClientIdentifierKernelTest {
    private static final String SOURCE = "172.19.0.2";

    private final Closer opened = Closer.create();
    private RouteNetlink host;
    private QuerySourceClassifier askers;

    @BeforeEach
    void open() throws IOException {
        KernelAccess.requireRoot();
        NetworkNamespace namespace = opened.register(NetworkNamespace.create());
        host = opened.register(RouteNetlink.open(namespace.kernel()));
        askers = new QuerySourceClassifier(namespace.kernel(), Queries.options(""));
        opened.register(askers::close);
        bridge("docker_gwbridge", "172.19.0.1/24");
    }

    @AfterEach
    void close() throws IOException {
        opened.close();
    }

    private static LinkIndex address(RouteNetlink route, String device, String address) throws IOException {
        LinkIndex link = route.links().get(device).orElseThrow().index();
        route.addresses().add(new InterfaceAddress(link, IpPrefix.parse(address)));
        route.links().setUp(link);
        return link;
    }

    private LinkIndex bridge(String name, String address) throws IOException {
        host.links().create(LinkSpec.bridge(name));
        return address(host, name, address);
    }

    private void connect(NetworkNamespace container, String hostEnd, String address) throws IOException {
        host.links().create(LinkSpec.veth(hostEnd, LinkSpec.peer("in" + hostEnd).inNamespace(container)));
        try (RouteNetlink inside = RouteNetlink.open(container.kernel())) {
            address(inside, "in" + hostEnd, address);
        }
    }

    private NetworkNamespace container(String name, String address) throws IOException {
        NetworkNamespace container = opened.register(NetworkNamespace.create());
        connect(container, "veth" + name, SOURCE + "/24");
        connect(container, "vethwepl" + name, address);
        return container;
    }

    private QuerySource identify(String source) {
        return askers.identify(InetAddresses.forString(source), true).join();
    }

    @Test
    void containerIsKnownByItsOtherAddressAndFollowedToAFurtherNetwork() throws IOException {
        NetworkNamespace container = container("1", "10.32.1.1/24");
        assertThat(identify(SOURCE).subnets()).containsExactly(Cidr.parse("10.32.1.1/24"));

        connect(container, "vethwepl9", "10.32.9.1/24");

        assertThat(identify(SOURCE).subnets())
                .containsExactlyInAnyOrder(Cidr.parse("10.32.1.1/24"), Cidr.parse("10.32.9.1/24"));
        assertThat(identify("172.19.0.3")).isEqualTo(QuerySource.LOCAL);
    }

    @Test
    void reusedAddressBelongsToTheNewContainerAtOnce() throws IOException {
        NetworkNamespace first = container("1", "10.32.1.1/24");
        identify(SOURCE);
        host.links().delete("veth1");
        first.close();

        container("2", "10.32.2.1/24");

        assertThat(identify(SOURCE).subnets()).containsExactly(Cidr.parse("10.32.2.1/24"));
    }

    @Test
    void knownContainerIsCachedUntilAnAddressChangesInsideIt() throws IOException {
        NetworkNamespace container = container("1", "10.32.1.1/24");
        // The links' last notifications may still arrive.
        assertThat(IntStream.range(0, 100))
                .anySatisfy(any -> assertThat(identify(SOURCE)).isSameAs(identify(SOURCE)));

        try (RouteNetlink inside = RouteNetlink.open(container.kernel())) {
            address(inside, "invethwepl1", "10.32.9.1/24");
        }

        assertThat(identify(SOURCE).subnets()).contains(Cidr.parse("10.32.9.1/24"));
    }

    @Test
    void namespaceThatIsGoneHasNoAddresses() throws IOException {
        assertThat(host.addresses().inNamespace(77)).isEmpty();
    }

    @Test
    void onlyTheHostAndItsGuestsAreLocal() throws IOException {
        host.links().create(LinkSpec.veth("eth0", LinkSpec.peer("cable")));
        address(host, "eth0", "192.168.1.5/24");
        bridge("br0", "192.168.2.5/24");
        host.routes().add(Route.via(IpPrefix.parse("0.0.0.0/0"), InetAddresses.forString("192.168.2.1")));
        assertThat(identify("192.168.1.7").isLocal()).isFalse();
        assertThat(identify("192.168.2.7").isLocal()).isFalse();
        assertThat(identify("192.168.1.5").isLocal()).isTrue();

        bridge("podman0", "10.88.0.1/16");

        assertThat(identify("10.88.0.2").isLocal()).isTrue();
    }
}
