package io.fastdp.controller.kernel;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.xfrm.Network;
import io.fastdp.netlink.xfrm.Policy;
import io.fastdp.netlink.xfrm.PolicyRemovals;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the host's IPsec while the agent starts. It blocks cleartext VXLAN before the VXLAN port exists, reads the
 * inherited IPsec state, and starts the watch that restores removed policies. Confined to the thread that starts the
 * agent.
 */
public final class IpsecSetup {
    private static final Logger LOG = LoggerFactory.getLogger(IpsecSetup.class);

    /**
     * The sysctl that limits the queue in which decrypted packets wait for a kernel thread. Packets that overflow it
     * are dropped without being counted (net/xfrm/xfrm_input.c), and the default of 1000 is less than one TCP
     * connection has in flight.
     */
    private static final String BACKLOG = "core/netdev_max_backlog";

    private static final int LONG_BACKLOG = 10_000;

    private final NetlinkKernel kernel;
    private final MeshOptions mesh;
    private final List<Policy> added = new ArrayList<>();

    public IpsecSetup(NetlinkKernel kernel, MeshOptions mesh) {
        this.kernel = kernel;
        this.mesh = mesh;
    }

    /** The senders from which unencrypted frames are accepted. */
    public CleartextAllowlist cleartextSenders() {
        return mesh.password().isEmpty()
                ? CleartextAllowlist.ALL
                : new CleartextAllowlist(mesh.trustedSubnets().stream()
                        .map(subnet -> new Network(subnet.network(), subnet.length()))
                        .collect(ImmutableSet.toImmutableSet()));
    }

    /**
     * Blocks cleartext VXLAN from and to all other hosts. A failure is reported later, when the kernel programmer needs the
     * policies.
     */
    public void closePort() {
        Set<Policy> wanted = Sets.union(
                cleartextSenders().policies(Set.of(mesh.vxlanPort()), Network.ANY),
                cleartextSenders().outboundPolicies(Set.of(mesh.vxlanPort()), Network.ANY));
        if (wanted.isEmpty()) {
            return;
        }
        try (XfrmNetlink ipsec = XfrmNetlink.open(kernel)) {
            List<Policy> there = ipsec.allPolicies();
            for (Policy policy : wanted) {
                if (!there.contains(policy)) {
                    ipsec.put(policy);
                    added.add(policy);
                }
            }
        } catch (NetlinkException e) {
            LOG.debug("Unable to block cleartext on the VXLAN port yet: {}", e.getMessage());
        }
    }

    /** Reverts {@link #closePort} after a failed start, so that the previous agent's state keeps working. */
    public void undo(Exception reason) {
        if (added.isEmpty()) {
            return;
        }
        try (XfrmNetlink ipsec = XfrmNetlink.open(kernel)) {
            for (Policy policy : added) {
                ipsec.delete(policy);
            }
        } catch (NetlinkException e) {
            reason.addSuppressed(e);
        }
    }

    /**
     * Reads the kernel's IPsec state; empty if the kernel lacks IPsec. This is needed even without a password, since
     * policies left by an agent that had one would block cleartext frames.
     *
     * @param ports of the data path; without a VXLAN port nothing needs IPsec
     */
    public Optional<InstalledIpsec> read(Closer parts, DatapathPorts ports) {
        try {
            return Optional.of(InstalledIpsec.read(parts.add(XfrmNetlink.open(kernel))));
        } catch (NetlinkException e) {
            if (mesh.password().isPresent() && !ports.vxlan().isEmpty()) {
                LOG.warn(
                        "This kernel cannot encrypt frames ({}); they go over sleeve, except to peers in"
                                + " --trusted-subnets, which turns encryption off",
                        e.getMessage());
            }
            return Optional.empty();
        }
    }

    /** With a password, has the programmer restore policies that other programs remove. */
    public void watch(KernelProgrammer programmer, Closer parts) {
        if (mesh.password().isEmpty()) {
            return;
        }
        raiseBacklog();
        try {
            parts.add(IpsecPolicyWatch.start(PolicyRemovals.open(kernel), programmer::repairEncryption));
        } catch (NetlinkException e) {
            LOG.warn("Unable to watch IPsec policies; restoring removed ones may take ten seconds: {}", e.getMessage());
        }
    }

    private static void raiseBacklog() {
        String name = "net." + BACKLOG.replace('/', '.');
        try {
            if (Sysctl.raise(BACKLOG, LONG_BACKLOG)) {
                LOG.info("Raised {} to {}, so that decrypted frames do not overflow the queue", name, LONG_BACKLOG);
            }
        } catch (IOException e) {
            LOG.warn("Encrypted frames may be lost under load: set {} to {} ({})", name, LONG_BACKLOG, e.getMessage());
        }
    }
}
