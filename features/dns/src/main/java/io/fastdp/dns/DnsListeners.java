package io.fastdp.dns;

import com.google.common.collect.Maps;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Opens and closes the DNS server's listening sockets as its listen address and the host's addresses change. Used by
 * one thread at a time, and never by the event loop.
 */
final class DnsListeners implements AutoCloseable {
    private final EventLoopGroup loop;
    private final PortConflicts conflicts;
    private final StandbyForwarderClient standby;
    private final Consumer<InetAddress> onTooManyConnections;
    private final Map<InetSocketAddress, DnsListener> open = new ConcurrentHashMap<>();

    DnsListeners(
            EventLoopGroup loop,
            PortConflicts conflicts,
            StandbyForwarderClient standby,
            Consumer<InetAddress> onTooManyConnections) {
        this.onTooManyConnections = onTooManyConnections;
        this.loop = loop;
        this.conflicts = conflicts;
        this.standby = standby;
    }

    /**
     * Listens on this address and closes all other sockets. For the wildcard address it opens one socket per host
     * address, because a single socket could reply from a different address than the query was sent to.
     *
     * @throws IOException at least one socket could not be opened
     */
    void listenAt(InetSocketAddress wanted, QueryDispatcher responder) throws IOException {
        Set<InetSocketAddress> all = wanted.getAddress().isAnyLocalAddress()
                ? NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(Inet4Address.class::isInstance)
                        .map(each -> new InetSocketAddress(each, wanted.getPort()))
                        .collect(Collectors.toSet())
                : Set.of(wanted);
        Maps.filterKeys(open, each -> !all.contains(each)).values().forEach(DnsListener::close);
        open.keySet().retainAll(all);
        List<String> failures = new ArrayList<>();
        for (InetSocketAddress each : all) {
            if (!open.containsKey(each)) {
                open(each, responder)
                        .ifPresent(reason -> failures.add(each.getHostString() + ":" + each.getPort() + ": " + reason));
            }
        }
        if (!failures.isEmpty()) {
            standby.withdraw();
            throw new IOException(String.join(", ", failures));
        }
    }

    /** Opens a socket; returns the reason if that fails. */
    private Optional<String> open(InetSocketAddress address, QueryDispatcher responder) {
        Optional<String> conflict = conflicts.conflict(address);
        if (conflict.isPresent()) {
            return conflict;
        }
        try {
            open.put(address, DnsListener.open(loop, address, responder, onTooManyConnections, standby::release));
            conflicts.bound(address);
            return Optional.empty();
        } catch (DnsListener.PortInUseException e) {
            conflicts.inUse(address);
            return conflicts.conflict(address);
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Whether the server listens on this address. Thread-safe. */
    boolean isAt(InetSocketAddress address) {
        return open.containsKey(address);
    }

    @Override
    public void close() {
        open.values().forEach(DnsListener::close);
    }
}
