package io.fastdp.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.controller.testing.FakeBridge;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AddressReserverTest {
    private static final Cidr GATEWAY = Cidr.parse("10.35.0.1/16");
    private static final String HOLDER = "docker-reserved:10.35.0.1";

    private final FakeBridge bridge = new FakeBridge();
    private final AddressReserver reservations = new AddressReserver(Optional.of(bridge));

    private static DockerNetwork network(String ipamDriver, Map<String, Object> pool) {
        return JsonField.root(Map.of("IPAM", Map.of("Driver", ipamDriver, "Config", List.of(pool))))
                .asLenient(DockerNetwork.class);
    }

    @Test
    void networksFromBeforeTheAgentsStartAreReserved() {
        Map<String, Object> aux = Map.of("printer", "10.35.0.9");

        reservations.reconcile(
                List.of(
                        network(
                                "fastdp",
                                Map.of("Subnet", "10.35.0.0/16", "Gateway", "10.35.0.1", "AuxiliaryAddresses", aux)),
                        network("fastdp", Map.of("Subnet", "10.36.0.0/16", "Gateway", "10.36.0.0/16")),
                        network("fastdp", Map.of("Subnet", "fd00::/64", "Gateway", "fd00::1")),
                        network("default", Map.of("Subnet", "172.17.0.0/16", "Gateway", "172.17.0.1"))),
                Set.of());

        assertThat(bridge.held).containsOnlyKeys(HOLDER, "docker-reserved:10.35.0.9");
    }

    @Test
    void addressStaysReservedUntilItsLastNetworkIsGone() {
        DockerNetwork network = network("fastdp", Map.of("Subnet", "10.35.0.0/16", "Gateway", "10.35.0.1"));
        reservations.add(GATEWAY);
        reservations.reconcile(List.of(network, network), Set.of(GATEWAY.address()));

        reservations.release(GATEWAY.address());
        reservations.reconcile(List.of(network), Set.of(GATEWAY.address()));
        assertThat(bridge.held).containsOnlyKeys(HOLDER);

        reservations.reconcile(List.of(), Set.of(GATEWAY.address()));
        assertThat(bridge.held).isEmpty();
    }

    @Test
    void networkThatIsBeingCreatedKeepsItsAddressUntilItFails() {
        reservations.add(GATEWAY);

        reservations.reconcile(List.of(), Set.of(GATEWAY.address()));
        assertThat(bridge.held).containsOnlyKeys(HOLDER);

        reservations.release(GATEWAY.address());
        assertThat(bridge.held).isEmpty();
    }
}
