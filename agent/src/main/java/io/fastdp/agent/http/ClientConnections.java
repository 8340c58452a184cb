package io.fastdp.agent.http;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The connections of one listening socket. At the limit, a new one displaces the oldest idle connection of the address
 * that has the most, so a client that leaks connections silences neither the others nor the probes. Confined to the
 * event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a close is not waited for
final class ClientConnections {
    /** Far more than local clients ever open; keeps a listener from exhausting file descriptors. */
    static final int LIMIT = 128;

    /** An address with more connections than this is reported if it loses one. */
    private static final int SHARE = LIMIT / 4;

    private final Consumer<InetAddress> onExcess;

    /** The oldest comes first. */
    private final Map<Channel, Client> open = new LinkedHashMap<>();

    private record Client(InetAddress address, BooleanSupplier isBusy) {}

    ClientConnections(Consumer<InetAddress> onExcess) {
        this.onExcess = onExcess;
    }

    /**
     * Adds a connection until it is closed. Returns false if the agent is working on a request for every other one.
     *
     * @param isBusy whether the agent is working on the connection's request, as opposed to waiting for its client
     */
    boolean add(Channel channel, BooleanSupplier isBusy) {
        if (open.size() >= LIMIT && !closeOne()) {
            return false;
        }
        InetAddress address = channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
        open.put(channel, new Client(address, isBusy));
        channel.closeFuture().addListener(closed -> open.remove(channel));
        return true;
    }

    private boolean closeOne() {
        Multiset<InetAddress> counts =
                open.values().stream().map(Client::address).collect(ImmutableMultiset.toImmutableMultiset());
        Optional<Map.Entry<Channel, Client>> victim = open.entrySet().stream()
                .filter(each -> !each.getValue().isBusy().getAsBoolean())
                .min(Comparator.comparingInt(
                        each -> -counts.count(each.getValue().address())));
        if (victim.isEmpty()) {
            return false;
        }
        Channel channel = victim.get().getKey();
        InetAddress address = victim.get().getValue().address();
        open.remove(channel);
        channel.close();
        if (counts.count(address) > SHARE) {
            onExcess.accept(address);
        }
        return true;
    }
}
