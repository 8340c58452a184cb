package io.fastdp.direct.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.direct.path.ContainerRanges;
import io.fastdp.direct.path.Segment;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the installed state of direct routing against the running kernel, in a network namespace. */
class DirectKernelKernelTest {
    private static final ContainerRanges RANGES = new ContainerRanges(
            Cidr.parse("10.32.0.0/12"), Optional.of(new Ipv6Range(IpPrefix.parse("fd00::/96"), false, true)));

    private TestNamespace host;
    private RouteNetlink route;
    private NftNetlink nft;
    private DirectKernel kernel;

    @BeforeEach
    void install() throws IOException {
        host = TestNamespace.create();
        nft = host.nftables();
        route = RouteNetlink.open(host.kernel());
        sh("ip link add weave up address 02:00:00:00:00:01 type bridge; ip link add eth0 type veth peer name eth1");
        kernel = host.call(() ->
                DirectKernel.install(route, nft, "weave", RANGES, Cidr.parseAddress("10.32.0.1"), new HashSet<>()));
    }

    @AfterEach
    void closeHost() {
        if (kernel != null) {
            kernel.close();
            route.close();
            nft.close();
            host.close();
        }
    }

    private String sh(String line) throws IOException {
        return host.run("sh", "-ec", line);
    }

    private Set<Segment> segment(String name) throws IOException {
        Link link = route.links().get(name).orElseThrow();
        return Set.of(new Segment(link.index(), name, link.mac(), false, false));
    }

    /** Exposing an address sets the bridge's MAC address again, which makes the kernel announce the address. */
    @Test
    void probeNeighboursAreRestoredAfterTheKernelHasFlushedThem() throws IOException {
        String list = "ip neighbour show dev weave nud permanent";
        String before = sh(list);
        sh("ip link set weave address 02:00:00:00:00:01");
        assertThat(sh(list)).isEmpty();

        kernel.restoreProbeNeighbours();

        assertThat(sh(list)).hasLineCount(2).isEqualTo(before);
    }

    @Test
    void interfaceIsGuardedWithoutAnAgreementAndStaysGuarded() throws IOException {
        kernel.guard(segment("eth0"));
        kernel.guard(segment("eth1"));

        assertThat(sh("nft list set ip fastdp-direct links")).contains("\"eth0\"", "\"eth1\"");
        assertThat(sh("nft list set ip6 fastdp-direct links")).contains("\"eth0\"", "\"eth1\"");
    }

    @Test
    void lossOfTheGuardIsNoticed() throws IOException {
        kernel.guard(segment("eth0"));
        assertThat(host.call(kernel::hasValidRules)).isTrue();

        sh("nft flush set ip fastdp-direct links");

        assertThat(host.call(kernel::hasValidRules)).isFalse();
    }
}
