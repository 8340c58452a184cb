package io.fastdp.agent.http;

import io.fastdp.agent.feature.Features;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.IoReason;
import io.fastdp.diagnostics.drops.DropsRpcHandler;
import io.fastdp.diagnostics.trace.CaptureRpcHandler;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which requests of the control API need root, and whether a caller is root (ADR 64). Thread-safe. */
final class ApiAccess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApiAccess.class);
    private static final int FORBIDDEN = 403;

    /** The kinds of {@code POST /ask} that only read. A kind that is missing here needs root. */
    private static final Set<String> READING_KINDS = Set.of("doctor", "lookup", "next-hop", "trace-group");

    /** The kinds that show packets. They need root even if the API is not restricted. */
    private static final Set<String> WATCHING_KINDS =
            Set.of(CaptureRpcHandler.KIND.name(), DropsRpcHandler.KIND.name());

    private final boolean isRestricted;
    private final ExecutorService lookups = Threads.pool("fastdp-caller", 1, ClientConnections.LIMIT);

    ApiAccess(boolean isRestricted) {
        this.isRestricted = isRestricted;
    }

    /** Says why a request needs root, or returns empty if anyone may send it. */
    Optional<String> whyRootIsNeeded(ApiRequest request) {
        if (request.path().equals(PeerRpcHandler.PATH) && !Collections.disjoint(request.all("kind"), WATCHING_KINDS)) {
            return Optional.of("capturing packets needs root");
        }
        return isRestricted && !onlyReads(request) ? Optional.of("this request needs root") : Optional.empty();
    }

    private static boolean onlyReads(ApiRequest request) {
        if (request.path().equals(PeerRpcHandler.PATH)) {
            return READING_KINDS.containsAll(request.all("kind"));
        }
        // Although its method is GET, this request starts the election that divides the address range.
        return (request.reads() && !IpamHandler.primes(request.path())) || Features.isQuery(request.path());
    }

    /** Completes with the refusal, or empty if the request may go on. A Unix socket's permissions have decided already. */
    CompletableFuture<Optional<ApiResponse>> refusal(ApiRequest request, SocketAddress remote, SocketAddress local) {
        Optional<String> reason = whyRootIsNeeded(request);
        if (reason.isPresent()
                && remote instanceof InetSocketAddress client
                && local instanceof InetSocketAddress server) {
            return CompletableFuture.supplyAsync(
                    () -> objection(client, server).map(text -> ApiResponse.error(FORBIDDEN, reason.get() + text)),
                    lookups);
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private static Optional<String> objection(InetSocketAddress client, InetSocketAddress server) {
        try {
            OptionalLong user = SocketOwner.of(client, server);
            if (user.isPresent()) {
                return user.getAsLong() == 0
                        ? Optional.empty()
                        : Optional.of("; the caller is the user " + user.getAsLong() + ", so use sudo");
            }
        } catch (IOException e) {
            LOG.warn("Cannot identify a caller of the control API: {}", IoReason.of(e));
        }
        return Optional.of("; the caller cannot be identified: run the command as root in the node's own network"
                + " namespace, or give --http-addr the path of a Unix socket");
    }

    @Override
    public void close() {
        lookups.shutdownNow();
    }
}
