package io.fastdp.controller.attach;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Connects the host to the container network, by giving the bridge an IP address or by joining another Linux bridge of
 * the host to it. Each call blocks on the kernel, and returns a {@link CompletionStage} that completes when the host's
 * firewall rules reflect the change.
 */
public interface HostAttachment {

    /** Adds an address to the bridge; yields whether it is new. */
    CompletionStage<Boolean> expose(Attacher attacher, Cidr address, ExposeMode mode) throws IOException;

    /** Removes an address from the bridge; yields whether the bridge had it. */
    CompletionStage<Boolean> hide(Attacher attacher, Cidr address) throws IOException;

    /** Connects another Linux bridge of this host; yields false if it was connected already. */
    CompletionStage<Boolean> join(Attacher attacher, String otherBridge) throws IOException;

    /** Disconnects such a bridge; yields whether it was connected. */
    CompletionStage<Boolean> part(Attacher attacher, String otherBridge) throws IOException;

    /** Those of the bridge's addresses for which the host routes. */
    default Set<IpPrefix> routing(Set<IpPrefix> addresses) {
        return addresses;
    }
}
