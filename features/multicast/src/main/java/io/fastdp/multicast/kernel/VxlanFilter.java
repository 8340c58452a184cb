package io.fastdp.multicast.kernel;

import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.RefusedChangeException;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the kernel drop the VXLAN packets whose multicast frame a {@link HopFilter} does not send to their neighbour. It
 * uses the nftables table {@code inet fastdp-multicast} at the output hook, so it serves openvswitch and VXLAN devices,
 * and both local and relayed frames (ADR 55). Confined to one thread, in the kernel's network namespace.
 *
 * <p>The filter ends by itself. The table belongs to this object's netlink socket, so the kernel deletes it when the
 * process ends, and no other program can change it. Kernels before Linux 5.13 get an ordinary table instead. On all
 * kernels, the rules drop packets only while a lease lasts. A datagram on the loopback device renews it, because a
 * commit would make other programs read their tables again.
 */
public final class VxlanFilter implements Closeable {
    /** How long the filter stays in force without a call of {@link #renew}. */
    public static final Duration LEASE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(VxlanFilter.class);

    private final NftNetlink nft;
    private final DatagramChannel renewals;
    private final SocketAddress self;
    private final ManagedTable table;
    private final TableContent empty;

    /** Keeps other local programs from renewing the lease. */
    private final long secret = new SecureRandom().nextLong();

    /** False if the table must be installed anew. */
    private boolean inForce;

    /** Whether the kernel's table was installed by this object, so that its counters are this agent's. */
    private boolean counting;

    private CopyCounts earlierTables = CopyCounts.ZERO;
    private CopyCounts thisTable = CopyCounts.ZERO;

    private VxlanFilter(NftNetlink nft, DatagramChannel renewals, Duration lease, boolean owned) throws IOException {
        this.nft = nft;
        this.renewals = renewals;
        this.table = new ManagedTable(nft, AgentTable.MULTICAST, NftFamily.INET);
        this.empty = FilterTable.content(secret, lease);
        if (!owned) {
            table.forgoOwner();
        }
        renewals.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0))
                .configureBlocking(false);
        this.self = renewals.getLocalAddress();
    }

    /**
     * Opens the sockets. The first {@link #apply} installs the table.
     *
     * @throws IOException with a message for the operator, if the kernel has no netfilter or no loopback address
     */
    public static VxlanFilter open(NetlinkKernel kernel) throws IOException {
        return open(kernel, LEASE, true);
    }

    /** @param owned false to install the table as on a kernel before Linux 5.13 */
    static VxlanFilter open(NetlinkKernel kernel, Duration lease, boolean owned) throws IOException {
        NftNetlink nft;
        try {
            nft = NftNetlink.open(kernel);
        } catch (NetlinkException e) {
            throw explain(e);
        }
        DatagramChannel renewals = null;
        try {
            renewals = DatagramChannel.open(StandardProtocolFamily.INET);
            return new VxlanFilter(nft, renewals, lease, owned);
        } catch (IOException e) {
            nft.close();
            if (renewals != null) {
                renewals.close();
            }
            throw new IOException("cannot open a UDP socket on 127.0.0.1 (is lo up?): " + e.getMessage(), e);
        }
    }

    /**
     * Puts a filter in force, by one transaction with only the differences. It commits nothing if there are none.
     *
     * @param state gives the addresses and short ids of the neighbours; call this again when those change
     * @throws IOException with a message for the operator. Nothing is filtered then, until a later call succeeds
     */
    public void apply(HopFilter filter, ForwardingState state) throws IOException {
        TableContent wanted = FilterTable.filled(empty, FilterSets.of(filter, state));
        try {
            if (!inForce || !table.tryChange(wanted)) {
                stopCounting();
                table.replace(wanted); // A packet that misses both tables is sent, which is harmless.
                counting = true;
                inForce = true;
            }
        } catch (NetlinkException e) {
            withdraw();
            throw explain(e);
        }
    }

    private static IOException explain(NetlinkException error) {
        boolean ofContent = error instanceof RefusedChangeException refusal && refusal.index() > 0;
        return NftErrors.isAbsent(error) && !ofContent
                ? new IOException(
                        "the kernel lacks nftables for the family inet (CONFIG_NF_TABLES_INET): " + error.getMessage(),
                        error)
                : error;
    }

    /**
     * Extends the lease, without a commit. Call it every second.
     *
     * @return false if the filter is not in force, for example because the lease has expired or another program has
     *     flushed the table. Only {@link #apply} puts it in force again
     */
    public boolean renew() throws IOException {
        if (!inForce) {
            return false;
        }
        try {
            renewals.send(FilterTable.renewal(secret), self);
        } catch (IOException e) {
            // The table drops the datagram, which the kernel reports as EPERM. The lease shows whether it has worked.
        }
        inForce = nft.contains(FilterTable.NAME, FilterTable.LEASE, FilterTable.LEASE_KEY) && table.isIntact();
        return inForce;
    }

    /**
     * Reads the copies of filterable frames since this object was opened. The bytes are those of the inner frames. If the
     * counters cannot be read, it returns the last values.
     */
    public CopyCounts copies() {
        try {
            CopyCounts now = FilterTable.copies(counting ? nft.counters(FilterTable.NAME) : List.of());
            if (now.sentPackets() < thisTable.sentPackets()
                    || now.suppressedPackets() < thisTable.suppressedPackets()) {
                // Another program has reset the counters, or deleted the table.
                earlierTables = earlierTables.plus(thisTable);
            }
            thisTable = now;
        } catch (NetlinkException e) {
            LOG.debug("Cannot read the counters of the multicast filter: {}", e.getMessage());
        }
        return earlierTables.plus(thisTable);
    }

    private void stopCounting() {
        earlierTables = copies();
        thisTable = CopyCounts.ZERO;
        counting = false;
    }

    /** Ends the filter at once. If that fails, the lease ends it. */
    private void withdraw() {
        inForce = false;
        stopCounting();
        try {
            table.remove();
        } catch (NetlinkException e) {
            LOG.debug("Cannot delete the multicast filter: {}", e.getMessage());
        }
    }

    /** Deletes the table, so that all groups are flooded again. */
    @Override
    public void close() throws IOException {
        withdraw();
        nft.close();
        renewals.close();
    }
}
