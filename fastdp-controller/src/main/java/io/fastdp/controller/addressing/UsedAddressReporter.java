package io.fastdp.controller.addressing;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.Request;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the IP address allocator which addresses the bridge and the local containers already use. It builds one claim
 * (a request to reserve a specific address) for each, so that the address is not allocated again even if saved state
 * was lost. This happens at every start, since a container may have received its address while no agent was running.
 *
 * @param bridge name of the Linux bridge
 * @param prefixLength used for an address whose prefix length is unknown
 */
record UsedAddressReporter(String bridge, int prefixLength) {
    /** The identifier that makes the allocator record an address under the address itself. */
    private static final String NO_ID = "_";

    private static final Logger LOG = LoggerFactory.getLogger(UsedAddressReporter.class);

    /** Returns the claims, which request no reply. */
    List<Claim> claims(Collection<IpPrefix> onBridge, Collection<Attachment> attachments) {
        LOG.info("Checking for pre-existing addresses on {} bridge", bridge);
        List<Claim> claims = new ArrayList<>();
        for (Cidr address : Cidr.ipv4(onBridge)) {
            LOG.info("{} bridge has address {}", bridge, address);
            claims.add(claim(AttachmentService.EXPOSED, address));
        }
        for (Attachment attachment : attachments) {
            String identifier = attachment.identifier().orElse(NO_ID);
            for (Cidr address : Ipv6Range.assigned(attached(attachment))) {
                LOG.info("Found address {} for ID {}", address, identifier);
                claims.add(claim(identifier, address));
            }
        }
        return claims;
    }

    private Collection<IpPrefix> attached(Attachment attachment) {
        return attachment
                .remembered()
                .map(address -> List.of(new IpPrefix(address, prefixLength)))
                .orElseGet(() -> List.copyOf(attachment.prefixes()));
    }

    private static Claim claim(String identifier, Cidr address) {
        return new Claim(Request.NO_REPLY, identifier, address, false, true);
    }
}
