package io.fastdp.mesh;

import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.DirectPeer;
import io.fastdp.mesh.connection.NameResolver;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Parses and resolves the peers that an operator specifies as {@code host[:port]}. An IPv6 address with a port needs
 * brackets. Thread-safe.
 */
record DirectPeerResolver(NameResolver resolver) {
    /** Characters of lists, URLs, quoted words and comments. */
    private static final String NEVER_IN_HOSTS = ",;/\\=\"'#[]";

    /**
     * The result of resolving a list of peers.
     *
     * @param invalid one line for each that is malformed
     * @param unknown by the given text, the reason why its name has no address
     */
    record Resolved(List<DirectPeer> peers, List<String> invalid, Map<String, String> unknown) {
        /** One line for each that cannot be used now. */
        List<String> errors() {
            List<String> errors = new ArrayList<>(invalid);
            errors.addAll(unknown.values());
            return errors;
        }
    }

    CompletionStage<Resolved> resolve(Collection<String> given) {
        List<CompletableFuture<Resolved>> each =
                given.stream().map(this::resolveOne).toList();
        return CompletableFuture.allOf(each.toArray(CompletableFuture[]::new)).thenApply(done -> {
            List<DirectPeer> peers = new ArrayList<>();
            List<String> invalid = new ArrayList<>();
            Map<String, String> unknown = new LinkedHashMap<>();
            for (CompletableFuture<Resolved> one : each) {
                Resolved outcome = one.join();
                peers.addAll(outcome.peers());
                invalid.addAll(outcome.invalid());
                unknown.putAll(outcome.unknown());
            }
            return new Resolved(peers, invalid, unknown);
        });
    }

    /**
     * The parts of {@code host[:port]}.
     *
     * @param port as text, not checked
     */
    record HostPort(String host, Optional<String> port) {
        static HostPort of(String given) {
            int end = given.indexOf(']');
            if (given.startsWith("[") && end > 0 && Addresses.isIpv6(given.substring(1, end))) {
                String rest = given.substring(end + 1);
                if (rest.isEmpty() || rest.startsWith(":")) {
                    return new HostPort(
                            given.substring(1, end),
                            rest.isEmpty() ? Optional.empty() : Optional.of(rest.substring(1)));
                }
            }
            int colon = Addresses.isIpv6(given) ? -1 : given.indexOf(':');
            return colon < 0
                    ? new HostPort(given, Optional.empty())
                    : new HostPort(given.substring(0, colon), Optional.of(given.substring(colon + 1)));
        }
    }

    static Optional<String> faultOf(String given) {
        HostPort typed = HostPort.of(given);
        boolean isHost = !typed.host().isBlank()
                && typed.host().chars().noneMatch(c -> c <= ' ' || NEVER_IN_HOSTS.indexOf(c) >= 0);
        return isHost && typed.port().map(port -> port(port).isPresent()).orElse(true)
                ? Optional.empty()
                : Optional.of("invalid peer name \"" + given + "\", should be host[:port]");
    }

    private CompletableFuture<Resolved> resolveOne(String given) {
        HostPort typed = HostPort.of(given);
        String host = typed.host();
        OptionalInt port = typed.port().map(DirectPeerResolver::port).orElse(OptionalInt.empty());
        Optional<String> fault = faultOf(given);
        if (fault.isPresent()) {
            return CompletableFuture.completedFuture(new Resolved(List.of(), List.of(fault.get()), Map.of()));
        }
        return resolver.resolveAll(host)
                .handle((all, error) -> error == null
                        ? new Resolved(List.of(new DirectPeer(given, all.get(0), port, all)), List.of(), Map.of())
                        : new Resolved(List.of(), List.of(), Map.of(given, reason(error))))
                .toCompletableFuture();
    }

    /** All addresses that the name of a peer has; none if it cannot be looked up. */
    CompletionStage<List<InetAddress>> addresses(DirectPeer peer) {
        return resolver.resolveAll(HostPort.of(peer.given()).host()).exceptionally(error -> List.of());
    }

    private static String reason(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        return String.valueOf(cause.getMessage());
    }

    private static OptionalInt port(String text) {
        try {
            int port = Integer.parseInt(text);
            return port < 1 || port > 65535 ? OptionalInt.empty() : OptionalInt.of(port);
        } catch (NumberFormatException e) {
            return OptionalInt.empty();
        }
    }
}
