package io.fastdp.direct.kernel;

import io.fastdp.controller.forwarding.path.ConnectionEncryption;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.InstalledPolicy;
import io.fastdp.netlink.xfrm.PolicyChanges;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import java.io.Closeable;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Follows the IPsec policies of other programs, such as strongSwan, and tells whether they cover the tunnel to a peer.
 * Direct packets would bypass such a policy. Not thread-safe.
 */
public final class HostIpsec implements Closeable {
    /** Among equal priorities, a policy that protects packets comes first. */
    private static final Comparator<InstalledPolicy> PRECEDENCE =
            Comparator.comparingLong(InstalledPolicy::priority).thenComparing(InstalledPolicy::allowsCleartext);

    /** The kernel does not report a policy that expires as a change. */
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(10);

    private final NetlinkKernel kernel;
    private final int sleevePort;
    /** Empty if the kernel has no IPsec. */
    private final Optional<PolicyChanges> changes;

    private final Map<VxlanPath, Boolean> covered = new HashMap<>();
    private List<InstalledPolicy> policies = List.of();
    private Duration nextAudit = Duration.ZERO;

    private HostIpsec(NetlinkKernel kernel, int sleevePort, Optional<PolicyChanges> changes) {
        this.kernel = kernel;
        this.sleevePort = sleevePort;
        this.changes = changes;
    }

    /** Subscribes to changes. The policies are unknown until the first {@link #refresh}. */
    public static HostIpsec open(NetlinkKernel kernel, int sleevePort) throws NetlinkException {
        return new HostIpsec(
                kernel, sleevePort, NetlinkCalls.ifPresent(() -> PolicyChanges.open(kernel), Errno.EPROTONOSUPPORT));
    }

    /** Reads the policies at the first call, after the kernel has reported a change, and periodically. */
    public void refresh(Duration now) throws NetlinkException {
        if (changes.isPresent() && (changes.get().poll() || now.compareTo(nextAudit) >= 0)) {
            nextAudit = now.plus(AUDIT_INTERVAL);
            try (XfrmNetlink xfrm = XfrmNetlink.open(kernel)) {
                policies = xfrm.installedPolicies().stream()
                        .filter(each -> !each.reqIds().contains(ConnectionEncryption.REQ_ID))
                        .filter(each -> !isPartialBypass(each))
                        .sorted(PRECEDENCE)
                        .toList();
            }
            covered.clear();
        }
    }

    /** Such a bypass may miss the tunnel's packets, whose marks are unknown and whose source ports vary. */
    private static boolean isPartialBypass(InstalledPolicy policy) {
        return policy.allowsCleartext()
                && (policy.conditional() || policy.selector().sourcePorts().mask() != 0);
    }

    /** Whether a policy may protect or block VXLAN or sleeve between the two hosts, in either direction. */
    public boolean covers(VxlanPath tunnel) {
        return !policies.isEmpty()
                && covered.computeIfAbsent(
                        tunnel,
                        key -> IntStream.of(tunnel.udpPort(), sleevePort)
                                .anyMatch(port -> covers(Direction.OUT, tunnel.local(), tunnel.remote(), port)
                                        || covers(Direction.IN, tunnel.remote(), tunnel.local(), port)));
    }

    private boolean covers(Direction direction, InetAddress from, InetAddress to, int port) {
        return policies.stream()
                .filter(each -> each.direction() == direction && each.selector().matchesUdp(from, to, port))
                .findFirst()
                .filter(each -> !each.allowsCleartext())
                .isPresent();
    }

    @Override
    public void close() {
        changes.ifPresent(PolicyChanges::close);
    }
}
