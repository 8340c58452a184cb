package io.fastdp.controller.attach;

import com.google.common.collect.ImmutableSet;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.retry.RetryTimer;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an nftables table in step with the containers' ports. Containers work without the table, so a kernel that
 * refuses it causes no error. Thread-safe; blocks on the kernel.
 */
public final class PortFilter implements AttachedContainers.Listener, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(PortFilter.class);

    private final ManagedTable table;
    private final Function<List<Attachment>, TableContent> content;
    private final RetryTimer retry = new RetryTimer(Duration.ofSeconds(1), Duration.ofMinutes(5));

    /** Null until the first list arrives, so that the table of an earlier agent stays as it is. */
    private @Nullable List<Attachment> attached;

    private Set<LinkIndex> ports = Set.of();

    /** The list from which {@link #wanted} was made. */
    private List<Attachment> wantedFor = List.of();

    private @Nullable TableContent wanted;
    private boolean unsupported;
    private boolean backsOff;

    /** Changes nothing yet. */
    public PortFilter(ManagedTable table, Function<List<Attachment>, TableContent> content) {
        this.table = table;
        this.content = content;
    }

    /** Filters new ports at once. A detach does not wait for the kernel, because the next repair removes its port. */
    @Override
    public synchronized void listed(List<Attachment> all) {
        Set<LinkIndex> before = ports;
        ports = ports(all);
        boolean hasNewPorts = attached == null || !before.containsAll(ports);
        attached = all;
        // A refused transaction takes milliseconds, which every attach would have to wait for.
        if (hasNewPorts && !unsupported) {
            write(all, false);
        }
    }

    @Override
    public synchronized void repair() {
        if (attached != null && (!backsOff || retry.isDue(MonotonicTime.now()))) {
            write(attached, true);
        }
    }

    private void write(List<Attachment> all, boolean audits) {
        try {
            if (wanted == null || !all.equals(wantedFor)) {
                wanted = content.apply(all);
                wantedFor = all;
            }
            table.write(wanted);
            if (audits && table.repair()) {
                LOG.info("Restored an nftables table for the containers' ports, which another program had changed");
            }
            unsupported = false;
            backsOff = false;
            retry.succeeded();
        } catch (NetlinkException e) {
            LOG.debug("Unable to filter the frames of the containers' ports: {}", e.getMessage());
            unsupported = NftErrors.isUnsupported(e);
            if (audits) {
                backsOff = true;
                retry.attempted(MonotonicTime.now());
            }
        }
    }

    static Set<LinkIndex> ports(List<Attachment> all) {
        return all.stream().map(Attachment::hostIndex).collect(ImmutableSet.toImmutableSet());
    }

    @Override
    public synchronized void close() {
        table.close();
    }
}
