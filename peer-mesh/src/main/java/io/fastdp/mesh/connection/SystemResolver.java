package io.fastdp.mesh.connection;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Resolves host names with the system resolver. Each look-up runs on a short-lived thread, because it may block for
 * seconds.
 */
public final class SystemResolver implements NameResolver {
    @Override
    public CompletionStage<InetAddress> resolve(String host) {
        return resolveAll(host).thenApply(List::getFirst);
    }

    /** IPv4 addresses come first, because every peer's overlays support IPv4. */
    @Override
    public CompletionStage<List<InetAddress>> resolveAll(String host) {
        CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
        try {
            result.complete(List.of(Subnet.literal(host)));
        } catch (UnknownHostException noLiteral) {
            Thread.ofPlatform().name("fastdp-resolve").daemon().start(() -> lookUp(host, result));
        }
        return result;
    }

    private static void lookUp(String host, CompletableFuture<List<InetAddress>> result) {
        try {
            result.complete(Stream.of(InetAddress.getAllByName(host))
                    .distinct()
                    .sorted(Comparator.comparing(address -> address instanceof Inet6Address))
                    .toList());
        } catch (UnknownHostException e) {
            UnknownHostException worded = new UnknownHostException("lookup " + host + ": no such host");
            worded.initCause(e);
            result.completeExceptionally(worded);
        }
    }
}
