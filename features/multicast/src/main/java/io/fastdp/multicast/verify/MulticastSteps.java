package io.fastdp.multicast.verify;

import com.google.common.base.Splitter;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.verify.VerifyRpcHandler;
import io.fastdp.multicast.trace.GroupProbe;
import io.fastdp.multicast.trace.GroupView;
import io.fastdp.multicast.verify.MulticastRpc.Round;
import io.fastdp.netlink.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles the multicast steps of one run of {@code fastdp verify} on this node. Each request names the {@code group}, and
 * a request for another group closes the sockets of the previous one. Thread-safe.
 */
final class MulticastSteps implements VerifyRpcHandler.Part {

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

    /** Joins the group if this node is among the listed subscribers, and waits for the announcements of the others. */
    RpcKind.Empty join(Round request) throws IOException, InterruptedException {
        MulticastEndpoint endpoint = endpoint(request);
        if (peers(request).contains(self)) {
            endpoint.join();
        }
        endpoint.awaitAnnouncements(
                peers(request).stream().filter(peer -> !peer.equals(self)).toList());
        return new RpcKind.Empty();
    }

    /** Sends the datagrams of a round. The request lists the senders. */
    MulticastRpc.Sent send(Round request) throws IOException, InterruptedException {
        MulticastEndpoint endpoint = endpoint(request);
        int own = peers(request).indexOf(self);
        if (own < 0) {
            throw new IOException("the request does not list it as a sender");
        }
        return endpoint.send(request.round(), own);
    }

    /** Returns what has arrived from each of the listed senders. */
    MulticastRpc.Counts count(Round request) throws IOException, InterruptedException {
        List<String> senders = peers(request);
        return new MulticastRpc.Counts(endpoint(request).count(request.round(), senders.size(), senders.indexOf(self)));
    }

    private static List<String> peers(Round request) {
        return Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream(request.peers())
                .limit(MulticastEndpoint.MAX_SENDERS)
                .toList();
    }

    private synchronized MulticastEndpoint endpoint(Round request) throws IOException {
        InetAddress group = GroupProbe.groupOf(request.group());
        if (isClosed) {
            throw new IOException("its part of the test has ended");
        }
        MulticastEndpoint endpoint = current;
        if (endpoint == null || !endpoint.group().equals(group)) {
            closeEndpoint();
            endpoint = namespace.call(() ->
                    MulticastEndpoint.open(namespace.kernel(), new GroupProbe(group, run), () -> views.apply(group)));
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
