package io.fastdp.docker;

import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.ipam.address.Cidr;
import java.util.Comparator;
import java.util.List;

/** This host's Docker networks of fastdp's driver, as Docker has last listed them. Immutable. */
public record DockerStatus(List<Network> networks) {
    /** One subnet of a network. */
    public record Network(String name, Cidr subnet, boolean isolated) {}

    static DockerStatus of(List<DockerNetwork> all, IsolatedSubnets isolation) {
        return new DockerStatus(all.stream()
                .filter(DockerNetwork::isOurs)
                .flatMap(network -> network.subnets().stream()
                        .map(subnet -> new Network(
                                network.name(),
                                subnet,
                                isolation.networkOf(subnet).isPresent())))
                .sorted(Comparator.comparing(Network::name))
                .toList());
    }
}
