package io.fastdp.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.LocalEndpoint;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerAddressIndexTest {
    private static final Inet4Address IPV4 = Cidr.parseAddress("10.32.0.1");
    private static final InetAddress IPV6 = InetAddresses.forString("fd00::a20:1");

    private EndpointTable table = EndpointTable.EMPTY;
    private final ContainerAddressIndex index = new ContainerAddressIndex(() -> table, IsolatedSubnets.NONE);
    private long version;

    private void setAddresses(ImmutableSet<InetAddress> local, ImmutableSet<InetAddress> remote) {
        EndpointClaims claims = table.claims()
                .merge(List.of(new EndpointClaim(PeerName.of(2), MacAddress.of(2), ++version, true, remote)))
                .claims();
        table = new EndpointTable(
                claims,
                table.remote().with(claims, PeerName.of(1)),
                ImmutableSet.of(),
                ImmutableSet.of(),
                ImmutableMap.of(MacAddress.of(4), new LocalEndpoint(local, LocalEndpoint.Origin.ATTACHED)),
                ImmutableSet.of());
    }

    @Test
    void addressStaysKnownUntilItsLastContainerHasLostIt() {
        setAddresses(ImmutableSet.of(IPV4), ImmutableSet.of(IPV4, IPV6));
        assertThat(index.of(IPV4)).containsOnly(IPV4, IPV6);

        setAddresses(ImmutableSet.of(IPV4), ImmutableSet.of());
        assertThat(index.of(IPV4)).containsOnly(IPV4);
        assertThat(index.isClaimed(IPV4)).isTrue();

        setAddresses(ImmutableSet.of(IPV6), ImmutableSet.of());
        assertThat(index.of(IPV4)).containsOnly(IPV6);
        assertThat(index.isClaimed(IPV4)).isFalse();
    }
}
