package io.fastdp.guard;

import static io.fastdp.guard.owner.TestAddresses.address;
import static io.fastdp.guard.owner.TestAddresses.ranked;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemoteOwnersTest {
    private static final PeerName NODE = PeerName.of(2);

    @Test
    void aNodeWithoutAnAnnouncementOwnsItsBridgesAndItsDerivedAddresses() {
        EndpointClaims claims = EndpointClaims.NONE
                .merge(List.of(
                        claim("00:00:00:00:00:02", "10.32.0.1"),
                        claim("0a:58:0a:20:00:05", "10.32.0.5", "fd00::a20:5", "10.32.9.9"),
                        claim("02:00:00:00:00:07", "10.32.0.7")))
                .claims();

        assertThat(new RemoteOwners().of(Map.of(), claims, Set.of(NODE)).byNode())
                .isEqualTo(Map.of(
                        NODE,
                        ranked(
                                RankedAddresses.UNDATED,
                                "00:00:00:00:00:02",
                                "10.32.0.1",
                                "0a:58:0a:20:00:05",
                                "10.32.0.5",
                                "fd00::a20:5")));
    }

    @Test
    void aNodeThatIsGoneKeepsOnlyItsAllocations() {
        RankedAddresses allocated = ranked(7, "10.32.0.5");
        Map<PeerName, RankedAddresses> announced =
                Map.of(NODE, allocated.with(Map.of(address("02:00:00:00:00:07"), -7L)));

        assertThat(new RemoteOwners()
                        .of(announced, EndpointClaims.NONE, Set.of(NODE))
                        .byNode())
                .isEqualTo(announced);
        assertThat(new RemoteOwners()
                        .of(announced, EndpointClaims.NONE, Set.of())
                        .byNode())
                .isEqualTo(Map.of(NODE, allocated));
    }

    private static EndpointClaim claim(String mac, String... addresses) {
        return new EndpointClaim(
                NODE,
                MacAddress.parse(mac),
                1,
                true,
                Stream.of(addresses).map(InetAddresses::forString).collect(ImmutableSet.toImmutableSet()));
    }
}
