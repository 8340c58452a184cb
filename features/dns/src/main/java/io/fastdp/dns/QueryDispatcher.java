package io.fastdp.dns;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.shares.FairPool;
import io.fastdp.mesh.wire.Octets;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Decides for each DNS query whether it is answered from the table of container names, forwarded upstream or refused.
 * Confined to the event loop.
 */
final class QueryDispatcher {
    /** How long a query may wait for the names of peers after a restart. Docker's resolver times out after 4 s. */
    private static final Duration LOAD_WAIT_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration LOAD_POLL_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_WAITING = 1024;

    /** Each forwarded query has a socket for each server that it tries. Queries beyond a client's share fail at once. */
    private static final int MAX_FORWARDED = 512;

    private static final int MAX_MESSAGE_SIZE = 0xffff;

    private final ScheduledExecutorService loop;
    private final Access access;
    private final AuthoritativeResolver resolver;
    private final UpstreamForwarder upstream;
    private final BiFunction<InetAddress, Boolean, CompletableFuture<QuerySource>> clients;
    private final BooleanSupplier isLoading;
    private final Predicate<String> wasKnown;
    private final FairPool waiting;
    private final FairPool forwarded;

    /** Which clients are served, depending on the listen address. */
    private enum Access {
        /** On an address that the operator chose: all clients. */
        ALL,
        /**
         * On all addresses of the host, where it must not be an open resolver for the Internet: clients with private
         * addresses.
         */
        PRIVATE,
        /**
         * On Docker's bridge, which neighbours on the LAN reach, too: all clients, but only local ones get recursion.
         */
        LOCAL_RECURSION;

        static Access of(DnsOptions options) {
            return options.listen()
                    .map(given -> isWildcard(given.host()) ? PRIVATE : ALL)
                    .orElse(LOCAL_RECURSION);
        }

        private static boolean isWildcard(String host) {
            return host.isEmpty()
                    || (InetAddresses.isInetAddress(host)
                            && InetAddresses.forString(host).isAnyLocalAddress());
        }
    }

    /** A query and its client. */
    private record Request(Octets octets, DnsQuery query, boolean overTcp, InetAddress source, QuerySource client) {
        int size() {
            return overTcp ? MAX_MESSAGE_SIZE : query.udpSize();
        }
    }

    /**
     * @param clients see {@link QuerySourceClassifier#identify}
     * @param isLoading whether the names of peers are still expected after a restart
     * @param wasKnown whether the previous agent's {@link KnownNamesFile} has an entry
     */
    QueryDispatcher(
            ScheduledExecutorService loop,
            DnsOptions options,
            AuthoritativeResolver resolver,
            UpstreamForwarder upstream,
            BiFunction<InetAddress, Boolean, CompletableFuture<QuerySource>> clients,
            BooleanSupplier isLoading,
            Predicate<String> wasKnown,
            Consumer<InetAddress> onTooManyQueries) {
        this.loop = loop;
        this.access = Access.of(options);
        this.resolver = resolver;
        this.upstream = upstream;
        this.clients = clients;
        this.isLoading = isLoading;
        this.wasKnown = wasKnown;
        this.waiting = new FairPool(MAX_WAITING, onTooManyQueries);
        this.forwarded = new FairPool(MAX_FORWARDED, onTooManyQueries);
    }

    /** Completes with the response; empty if the message is not a query. */
    Optional<CompletableFuture<byte[]>> respond(byte[] message, InetAddress source, boolean overTcp) {
        return DnsQuery.parse(message).map(query -> {
            if (access == Access.PRIVATE && !isPrivate(source)) {
                return CompletableFuture.completedFuture(
                        DnsQuery.withoutRecursion(query.error(DnsResponseCode.REFUSED)));
            }
            if (query.ednsVersion().orElse(0) > 0) {
                return CompletableFuture.completedFuture(query.error(DnsResponseCode.BADVERS_OR_BADSIG));
            }
            return whenLoaded(source, query, LOAD_WAIT_TIMEOUT)
                    .thenCompose(isKnown -> isKnown
                            ? identify(source, query)
                                    .thenCompose(client ->
                                            answer(new Request(Octets.of(message), query, overTcp, source, client)))
                            : CompletableFuture.completedFuture(query.error(DnsResponseCode.SERVFAIL)))
                    .exceptionally(overload -> query.error(DnsResponseCode.SERVFAIL));
        });
    }

    private static boolean isPrivate(InetAddress source) {
        return source.isLoopbackAddress() || source.isSiteLocalAddress() || source.isLinkLocalAddress();
    }

    /**
     * Waits while an unknown name may still arrive from a peer. Completes with false on timeout, or if too many queries
     * are waiting.
     */
    private CompletableFuture<Boolean> whenLoaded(InetAddress source, DnsQuery query, Duration left) {
        if (!isLoading.getAsBoolean() || !resolver.isMissing(query, wasKnown)) {
            return CompletableFuture.completedFuture(true);
        }
        if (left.isZero() || !waiting.tryAcquire(source)) {
            return CompletableFuture.completedFuture(false);
        }
        return after(LOAD_POLL_INTERVAL).thenCompose(any -> {
            waiting.release(source);
            return whenLoaded(source, query, left.minus(LOAD_POLL_INTERVAL));
        });
    }

    private CompletableFuture<Boolean> after(Duration delay) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        var _ = loop.schedule(() -> due.complete(true), delay.toMillis(), TimeUnit.MILLISECONDS);
        return due;
    }

    /** Completes on the event loop. */
    private CompletableFuture<QuerySource> identify(InetAddress source, DnsQuery query) {
        boolean withSubnets = resolver.dependsOnClient(query);
        CompletableFuture<QuerySource> client = withSubnets || access == Access.LOCAL_RECURSION
                ? clients.apply(source, withSubnets)
                : CompletableFuture.completedFuture(QuerySource.REMOTE);
        return client.isDone() ? client : client.thenApplyAsync(found -> found, loop);
    }

    private CompletableFuture<byte[]> answer(Request request) {
        DnsQuery query = request.query;
        Optional<byte[]> own = resolver.answer(query, request.size(), request.client);
        if (access == Access.LOCAL_RECURSION && !request.client.isLocal()) {
            return CompletableFuture.completedFuture(
                    DnsQuery.withoutRecursion(own.orElseGet(() -> query.error(DnsResponseCode.REFUSED))));
        }
        if (own.isEmpty()) {
            return forward(request).thenApply(reply -> reply.orElseGet(() -> query.error(DnsResponseCode.SERVFAIL)));
        }
        if (request.client.isAttached() || resolver.isInDomainOrShort(query) || !resolver.isRegistered(query)) {
            return CompletableFuture.completedFuture(own.get());
        }
        // A container that is named like a public host must not hide that host from clients outside the container
        // network.
        CompletableFuture<byte[]> outside = forward(request)
                .thenApply(reply -> reply.filter(octets -> DnsQuery.code(octets).equals(DnsResponseCode.NOERROR))
                        .orElse(own.get()));
        return outside.applyToEither(
                after(UpstreamForwarder.FAILOVER.multipliedBy(2)).thenApply(any -> own.get()), any -> any);
    }

    private CompletableFuture<Optional<byte[]>> forward(Request request) {
        if (!forwarded.tryAcquire(request.source)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return upstream.forward(request.octets.toArray(), request.overTcp)
                .whenComplete((reply, failure) -> forwarded.release(request.source));
    }
}
