package io.fastdp.ebpf;

import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.netlink.bpf.Tcx.Hook;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops and removes the programs that an earlier agent has left in the calling thread's network namespace. */
public final class CacheRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(CacheRemoval.class);

    private CacheRemoval() {}

    /**
     * Turns the programs off, and returns whether the cache may have been used since the host's boot. The programs of a
     * killed agent go on for up to four seconds, so the next agent calls this before it changes the kernel.
     */
    public static boolean turnOff(NetlinkKernel kernel) throws IOException {
        if (!mayHaveBeenUsed(kernel)) {
            return false;
        }
        new CacheHooks().turnOff(links(kernel));
        return true;
    }

    /** Detaches the programs; returns what was removed, for the operator. Call this before their table is removed. */
    public static List<String> detach(NetlinkKernel kernel) throws IOException {
        try {
            return mayHaveBeenUsed(kernel) && detach(kernel, () -> false) ? List.of("eBPF programs") : List.of();
        } catch (NetlinkException e) {
            if (!e.is(Errno.EPERM)) {
                throw e;
            }
            // The caller lacks the capability, which the rest of a removal does not need.
            LOG.warn("Unable to remove eBPF programs, which have no effect without an agent: {}", e.getMessage());
            return List.of();
        }
    }

    /** Returns whether there were any. */
    static boolean detach(NetlinkKernel kernel, BooleanSupplier isCancelled) throws IOException {
        CacheHooks hooks = new CacheHooks();
        boolean found = false;
        for (Link link : links(kernel)) {
            for (Hook hook : CacheHooks.of(link.index())) {
                found |= !isCancelled.getAsBoolean() && hooks.reconcile(hook, Optional.empty());
            }
        }
        return found;
    }

    /** Another program may have undone one of the two signs. */
    private static boolean mayHaveBeenUsed(NetlinkKernel kernel) throws IOException {
        return TrackedEntries.areChecksRelaxed()
                || !AgentTable.EBPF.present(kernel).isEmpty();
    }

    private static List<Link> links(NetlinkKernel kernel) throws IOException {
        if (!new Tcx().isSupported()) {
            return List.of();
        }
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return route.links().list();
        }
    }
}
