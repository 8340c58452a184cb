package io.fastdp.controller.attach;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.ReflectionFilter;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the bridge from reflecting a container's own broadcasts back to it, as hairpin mode would. The reflection harms
 * a container that runs a virtual machine behind a bridge of its own: that inner bridge would learn the machine's MAC
 * address on the wrong port. The filter is an nftables table, and has no effect if the kernel does not support it.
 * Thread-safe; blocks on the kernel.
 */
public final class HairpinBroadcastFilter implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(HairpinBroadcastFilter.class);

    private final Optional<ReflectionFilter> filter;
    private Set<LinkIndex> ports = Set.of();
    private boolean fresh = true;
    private boolean failing;

    private HairpinBroadcastFilter(Optional<ReflectionFilter> filter) {
        this.filter = filter;
    }

    /** Opens the filter without changing it. */
    public static HairpinBroadcastFilter open(NetlinkKernel kernel) {
        try {
            return new HairpinBroadcastFilter(Optional.of(ReflectionFilter.open(kernel)));
        } catch (NetlinkException e) {
            LOG.debug("Unable to filter reflected broadcasts of containers: {}", e.getMessage());
            return new HairpinBroadcastFilter(Optional.empty());
        }
    }

    /** Replaces the list of attached interfaces. */
    public synchronized void update(Collection<Attachment> attached) {
        Set<LinkIndex> wanted = attached.stream().map(Attachment::hostIndex).collect(Collectors.toSet());
        if (filter.isEmpty() || (!fresh && wanted.equals(ports))) {
            return;
        }
        Set<LinkIndex> added = new HashSet<>(wanted);
        added.removeAll(ports);
        Set<LinkIndex> removed = new HashSet<>(ports);
        removed.removeAll(wanted);
        try {
            if (fresh) {
                filter.get().replace(wanted);
            } else {
                filter.get().change(added, removed);
            }
            fresh = false;
            failing = false;
            ports = wanted;
        } catch (NetlinkException e) {
            if (!failing) {
                LOG.debug("Unable to filter reflected broadcasts of containers: {}", e.getMessage());
            }
            failing = true;
            fresh = true; // another program removed the table
        }
    }

    /** Removes the filter of an agent; returns what was removed, for the operator. */
    public static List<String> remove(NetlinkKernel kernel) throws NetlinkException {
        try (ReflectionFilter filter = ReflectionFilter.open(kernel)) {
            return filter.delete() ? List.of("filter of the bridge") : List.of();
        } catch (NetlinkException e) {
            if (NftErrors.isUnsupported(e)) {
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public void close() {
        filter.ifPresent(ReflectionFilter::close);
    }
}
