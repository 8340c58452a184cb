package io.fastdp.diagnostics.verify;

import com.google.common.base.Splitter;
import io.fastdp.base.json.Json;
import io.fastdp.diagnostics.multicast.GroupProbe;
import io.fastdp.diagnostics.multicast.GroupView;
import io.fastdp.netlink.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles the multicast steps of one run of {@code fastdp verify} on this node. Each request names the {@code group}, and
 * a request for another group closes the sockets of the previous one. Thread-safe.
 *
 * <ol>
 *   <li>{@code group-join} joins the group if this node is among the subscribers in {@code peers}, and waits for
 *       the announcements of the others.
 *   <li>{@code group-send} sends the datagrams of a {@code round}. Here {@code peers} lists the senders.
 *   <li>{@code group-count} returns what has arrived from each of the senders.
 * </ol>
 */
final class MulticastSteps implements Closeable {
    static final String JOIN = "group-join";
    static final String SEND = "group-send";
    static final String COUNT = "group-count";

    private final NetworkNamespace namespace;
    private final long run;
    private final String self;
    private final Function<InetAddress, GroupView> views;
    private @Nullable MulticastEndpoint current;
    private boolean isClosed;

    /**
     * Creates the handler.
     *
     * @param namespace the test endpoint's namespace, which the caller still owns
     * @param self this node's peer name
     */
    MulticastSteps(NetworkNamespace namespace, long run, String self, Function<InetAddress, GroupView> views) {
        this.namespace = namespace;
        this.run = run;
        this.self = self;
        this.views = views;
    }

    Map<String, Object> handle(String step, Map<String, Object> arguments) throws IOException, InterruptedException {
        MulticastEndpoint endpoint = endpoint(GroupProbe.groupOf(arguments));
        List<String> peers = Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream(Json.text(arguments, "peers"))
                .limit(MulticastEndpoint.MAX_SENDERS)
                .toList();
        int round = Json.number(arguments, "round");
        int own = peers.indexOf(self);
        if (step.equals(JOIN)) {
            if (own >= 0) {
                endpoint.join();
            }
            endpoint.awaitAnnouncements(
                    peers.stream().filter(peer -> !peer.equals(self)).toList());
            return Map.of();
        }
        if (step.equals(SEND)) {
            if (own < 0) {
                throw new IOException("the request does not list it as a sender");
            }
            return endpoint.send(round, own).fields();
        }
        return VerifyResponses.ofReceived(endpoint.count(round, peers.size(), own));
    }

    private synchronized MulticastEndpoint endpoint(InetAddress group) throws IOException {
        if (isClosed) {
            throw new IOException("its part of the test has ended");
        }
        MulticastEndpoint endpoint = current;
        if (endpoint == null || !endpoint.group().equals(group)) {
            closeEndpoint();
            endpoint =
                    namespace.call(() -> MulticastEndpoint.open(new GroupProbe(group, run), () -> views.apply(group)));
            current = endpoint;
        }
        return endpoint;
    }

    private void closeEndpoint() {
        if (current != null) {
            current.close();
            current = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        closeEndpoint();
    }
}
