package io.fastdp.policy.blocked;

import io.fastdp.firewall.table.PacketChannel;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.log.PacketLog;
import java.io.Closeable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads dropped packets from an NFLOG group and reports them as connections that network policies blocked. The nftables
 * rules log the packets to that group at a limited rate. Weave Net's policy controller exits if it cannot bind the same
 * group, so this reader binds it only while this agent enforces policies. Failures here do not affect enforcement.
 * Confined to one thread; does not block.
 */
public final class BlockedPacketReader implements Closeable {
    /** Enough for headers with options, as in the rules. */
    private static final int SNAP_LENGTH = 128;
    /** The delay before a retry after a failure. */
    private static final long RETRY_DELAY = TimeUnit.SECONDS.toNanos(30);

    private static final Logger LOG = LoggerFactory.getLogger(BlockedPacketReader.class);

    private final NetlinkKernel kernel;
    private final BlockedConnectionLog connections = new BlockedConnectionLog(line -> LOG.warn("{}", line));
    private Optional<PacketLog> packets = Optional.empty();
    private String lastError = "";
    private long retryDue = System.nanoTime();

    public BlockedPacketReader(NetlinkKernel kernel) {
        this.kernel = kernel;
    }

    /**
     * Logs the packets that were dropped since the last call.
     *
     * @param isEnforcing whether this agent enforces policies
     */
    public void poll(boolean isEnforcing, DropExplainer explain) {
        if (!isEnforcing) {
            close();
            return;
        }
        long now = System.nanoTime();
        try {
            if (packets.isEmpty() && now - retryDue >= 0) {
                packets = Optional.of(PacketLog.open(kernel, PacketChannel.BLOCKED_CONNECTIONS.number(), SNAP_LENGTH));
                LOG.debug("Blocked connections are read from {}", PacketChannel.BLOCKED_CONNECTIONS);
                lastError = "";
            }
            if (packets.isPresent()) {
                packets.get().receive(Duration.ZERO).stream()
                        .flatMap(packet -> DroppedPacket.of(packet).stream())
                        .forEach(packet -> connections.add(packet, now, explain));
            }
        } catch (NetlinkException e) {
            closeAndRetryLater(now);
            failed(
                    e.is(Errno.EBUSY)
                            ? "another program reads " + PacketChannel.BLOCKED_CONNECTIONS
                            : String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            // a fault of logging must not affect enforcement
            closeAndRetryLater(now);
            LOG.debug("Logging blocked connections failed with an internal error", e);
            failed("internal error: " + e);
        }
        connections.logSummaries(now);
    }

    private void closeAndRetryLater(long now) {
        close();
        retryDue = now + RETRY_DELAY;
    }

    /** Logs a failure once, until it ends or changes. */
    private void failed(String text) {
        if (!lastError.equals(text)) {
            lastError = text;
            LOG.warn("Packets that network policies drop are counted, but not logged: {}", text);
        }
    }

    /** The number of blocked connections, as far as they were logged. */
    public Map<BlockedPort, Long> total() {
        return connections.total();
    }

    /** Those of them that cluster policies denied, by rule. */
    public Map<DenyRule, Long> denied() {
        return connections.denied();
    }

    @Override
    public void close() {
        packets.ifPresent(PacketLog::close);
        packets = Optional.empty();
    }
}
