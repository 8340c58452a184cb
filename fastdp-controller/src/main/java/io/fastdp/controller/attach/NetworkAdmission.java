package io.fastdp.controller.attach;

import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.VethPair;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkSpec;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Lets new interfaces into their isolated networks. Thread-safe.
 *
 * @param rules gives all members' ports their rules, and blocks on the kernel
 */
public record NetworkAdmission(IsolatedSubnets subnets, Rules rules) {
    public static final NetworkAdmission NONE = new NetworkAdmission(IsolatedSubnets.NONE, () -> {});

    /** The filter that keeps the networks apart. */
    public interface Rules {
        void update() throws IOException;
    }

    /** Describes a veth pair whose inner end has these addresses. Both ends of a member's pair get derived MAC addresses. */
    LinkSpec pair(String name, LinkSpec inner, List<Cidr> addresses, Optional<MacAddress> requested)
            throws IOException {
        return subnets.memberAddress(addresses, requested)
                .map(member -> LinkSpec.veth(name, inner.withMac(IsolatedSubnets.memberMac(member)))
                        .withMac(IsolatedSubnets.portMac(member)))
                .orElseGet(() -> LinkSpec.veth(name, inner))
                .withMtu(VethPair.LARGEST_MTU)
                .started();
    }

    /** Returns when the port has its rules. It must precede the first frame, and each further address. */
    void admit(Link port, Collection<Cidr> added) throws IOException {
        Optional<Cidr> network =
                subnets.isOn() ? IsolatedSubnets.memberBehind(port).map(Cidr::network) : Optional.empty();
        for (Cidr each : added) {
            if (!subnets.networkOf(each).equals(network)) {
                throw new BridgeException(
                        each
                                + " is in another network than the existing interface, and with --isolate-subnets it needs an interface of its own");
            }
        }
        if (network.isPresent()) {
            rules.update();
        }
    }
}
