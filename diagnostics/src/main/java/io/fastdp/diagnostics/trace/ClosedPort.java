package io.fastdp.diagnostics.trace;

import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.host.BoundSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Where a container listens, if not on the address and port of a probe. Immutable.
 *
 * @param addresses the other addresses at which it listens on that port
 * @param ports the other ports of that protocol on which it listens at that address
 */
record ClosedPort(List<InetAddress> addresses, List<Integer> ports) implements JsonRecord {
    private static final int MAX_LISTED = 8;

    /** Returns empty if one of the container's sockets may take the probe. */
    static Optional<ClosedPort> of(InetSocketAddress target, List<BoundSocket> sockets) {
        Map<Boolean, List<BoundSocket>> byAddress = sockets.stream()
                .filter(socket -> !socket.isConnected())
                .collect(Collectors.partitioningBy(socket -> socket.covers(target.getAddress())));
        List<Integer> ports = byAddress.getOrDefault(true, List.of()).stream()
                .map(BoundSocket::port)
                .distinct()
                .sorted()
                .toList();
        List<InetAddress> addresses = byAddress.getOrDefault(false, List.of()).stream()
                .filter(socket -> socket.port() == target.getPort())
                .map(BoundSocket::address)
                .distinct()
                .toList();
        return ports.contains(target.getPort()) || sockets.size() >= BoundSocket.MAX_PER_IP_VERSION
                ? Optional.empty()
                : Optional.of(new ClosedPort(addresses, ports));
    }

    String what(String container, TraceContext context) {
        String port = context.question().portText(context.target().address().getPort());
        if (!addresses.isEmpty()) {
            return container + " listens on " + port + " only at "
                    + Abridged.join(Lists.transform(addresses, InetAddresses::toAddrString), MAX_LISTED);
        }
        String open = ports.isEmpty()
                ? "no other either"
                : Abridged.join(Lists.transform(ports, context.question()::portText), MAX_LISTED);
        return "no program listens at that port: "
                + (context.isForService() ? forwardedPort(context) + " is " + port + ", and " : "") + container
                + " listens on " + open;
    }

    String remedy(TraceContext context) {
        if (!addresses.isEmpty()) {
            return "let the server listen on all addresses (0.0.0.0 or ::)";
        }
        if (ports.isEmpty()) {
            return "start the server, or read its log";
        }
        return context.isForService()
                ? "correct " + forwardedPort(context) + ", or the server's port"
                : "use the port on which the server listens";
    }

    /** Outside Kubernetes, the translation may be that of a published port. */
    private static String forwardedPort(TraceContext context) {
        return context.isKubernetes() ? "the Service's targetPort" : "the target port";
    }
}
