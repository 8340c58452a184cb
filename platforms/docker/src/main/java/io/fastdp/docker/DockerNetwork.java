package io.fastdp.docker;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Map;

/** A network, as Docker's API lists or inspects it. Immutable. */
public record DockerNetwork(
        String id,
        String name,
        String driver,
        boolean internal,
        Map<String, String> options,
        @JsonProperty("IPAM") Ipam ipam)
        implements Capitalized {
    record Ipam(String driver, List<Pool> config) implements Capitalized {}

    /** The gateway may have a prefix length. */
    record Pool(
            String subnet,
            @JsonProperty("IPRange") String range,
            String gateway,
            Map<String, String> auxiliaryAddresses)
            implements Capitalized {
        boolean isIpv4() {
            return subnet.matches("[0-9.]+/\\d+");
        }
    }

    /** The IPv4 pools whose addresses fastdp allocates. */
    static List<Pool> ourPools(List<DockerNetwork> networks) {
        return networks.stream()
                .map(DockerNetwork::ipam)
                .filter(ipam -> DockerIntegration.DRIVERS.contains(ipam.driver()))
                .flatMap(ipam -> ipam.config().stream())
                .filter(Pool::isIpv4)
                .toList();
    }

    /** Whether it uses fastdp's network plugin. */
    public boolean isOurs() {
        return DockerIntegration.DRIVERS.contains(driver);
    }

    /** Returns the name of its Linux bridge, if its driver is {@code bridge}. */
    public String bridge() {
        String bridge = options.getOrDefault("com.docker.network.bridge.name", "");
        return bridge.isEmpty() ? String.format("br-%.12s", id) : bridge;
    }

    /** Returns its IPv4 subnets. */
    public List<Cidr> subnets() {
        return ipam.config().stream()
                .filter(Pool::isIpv4)
                .map(pool -> Cidr.parse(pool.subnet()))
                .toList();
    }
}
