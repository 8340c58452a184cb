package io.fastdp.multicast;

import io.fastdp.base.retry.Backoff;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.kernel.VxlanFilter;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.sleeve.forwarder.GroupCopies;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link HopFilter} in force on both overlays: in the kernel for VXLAN, and in the sleeve thread. If the kernel
 * refuses it, VXLAN paths carry all groups, and the filter is retried with a backoff. Confined to one thread.
 */
final class Filters implements AutoCloseable {
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final Duration RENEW_INTERVAL = VxlanFilter.LEASE.dividedBy(5);
    private static final Logger LOG = LoggerFactory.getLogger(Filters.class);

    private final NetlinkKernel kernel;
    private final Optional<SleeveForwarder> sleeve;

    private @Nullable VxlanFilter vxlan;
    private @Nullable HopFilter onSleeve;
    private Optional<String> kernelError = Optional.empty();
    private CopyCounts vxlanCopies = CopyCounts.ZERO;
    private int failures;
    private Duration nextAttempt = Duration.ZERO;
    private Duration nextRenewal = Duration.ZERO;

    Filters(NetlinkKernel kernel, Optional<SleeveForwarder> sleeve) {
        this.kernel = kernel;
        this.sleeve = sleeve;
    }

    /** Call this after each change, and at least once a second, because the kernel's filter has a lease. */
    void apply(HopFilter filter, ForwardingState state, Duration now) {
        applyToSleeve(filter);
        if (now.compareTo(nextAttempt) < 0) {
            return;
        }
        try {
            applyToKernel(filter, state, now);
            if (kernelError.isPresent()) {
                LOG.info("The kernel filters multicast groups again");
            }
            kernelError = Optional.empty();
            failures = 0;
        } catch (IOException e) {
            Optional<String> error = Optional.of(String.valueOf(e.getMessage()));
            if (!error.equals(kernelError)) {
                LOG.warn("This node floods all multicast groups over VXLAN; retrying: {}", error.get());
            }
            kernelError = error;
            nextAttempt = now.plus(RETRY.delay(failures++));
        }
    }

    private void applyToSleeve(HopFilter filter) {
        if (!filter.equals(onSleeve)) {
            onSleeve = filter;
            sleeve.ifPresent(forwarder -> forwarder.filterGroups(filter.wanted(), Group::isFilterable));
        }
    }

    private void applyToKernel(HopFilter filter, ForwardingState state, Duration now) throws IOException {
        if (vxlan == null) {
            vxlan = VxlanFilter.open(kernel);
        }
        vxlan.apply(filter, state);
        if (now.compareTo(nextRenewal) >= 0) {
            nextRenewal = now.plus(RENEW_INTERVAL);
            if (!vxlan.renew()) {
                vxlan.apply(filter, state);
            }
            vxlanCopies = vxlan.copies();
        }
    }

    /** Why the kernel does not filter, if it does not. */
    Optional<String> kernelError() {
        return kernelError;
    }

    /** The copies of both overlays. Those of VXLAN were read at the last renewal. */
    CopyCounts copies() {
        return sleeve.map(SleeveForwarder::groupCopies)
                .map(Filters::toCounts)
                .map(vxlanCopies::plus)
                .orElse(vxlanCopies);
    }

    private static CopyCounts toCounts(GroupCopies copies) {
        return new CopyCounts(
                copies.sentFrames(), copies.sentBytes(), copies.suppressedFrames(), copies.suppressedBytes());
    }

    @Override
    public void close() {
        applyToSleeve(HopFilter.FLOOD);
        try {
            if (vxlan != null) {
                vxlan.close();
            }
        } catch (IOException e) {
            LOG.warn("Unable to remove the multicast filter; it ends with its lease: {}", e.getMessage());
        }
    }
}
