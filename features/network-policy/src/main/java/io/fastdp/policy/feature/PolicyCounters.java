package io.fastdp.policy.feature;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.kernel.KernelTables;
import java.util.Map;
import java.util.Optional;

/**
 * Reads from the nftables counters how many packets network policies have dropped on this node, for {@code fastdp
 * trace}.
 */
final class PolicyCounters {
    private PolicyCounters() {}

    /** How many packets policies have dropped on this node; empty if none is installed. Blocks on the kernel. */
    static Optional<Long> drops() {
        try (KernelTables tables = KernelTables.open(NetlinkKernel.host())) {
            Map<String, Long> refusals = tables.refusals();
            return refusals.isEmpty()
                    ? Optional.empty()
                    : Optional.of(refusals.values().stream()
                            .mapToLong(Long::longValue)
                            .sum());
        } catch (NetlinkException e) {
            return Optional.empty(); // this kernel has no nftables
        }
    }
}
