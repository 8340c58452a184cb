package io.fastdp.policy.enforcement;

import com.google.common.collect.Maps;
import io.fastdp.policy.NodeSourceAddress;
import io.fastdp.policy.PolicyState;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks which bridge address belongs to which other Kubernetes node, so that network policies can match that node's
 * traffic. Local pods see the bridge address as the source of the traffic, whereas policies name the node addresses
 * that Kubernetes lists. This class pairs the bridge addresses, which the agents gossip, with the listed ones, and
 * passes the pairs to the policy compiler. Confined to one thread.
 */
final class NodeSourceTracker {
    private final PolicyHost.Network host;
    private final PolicyState state;
    /** By the names of nodes. */
    private final Map<String, List<InetAddress>> listed = new HashMap<>();

    NodeSourceTracker(PolicyHost.Network host, PolicyState state) {
        this.host = host;
        this.state = state;
    }

    /** Sets the internal addresses of a node; none if it is gone. */
    void put(String node, Collection<InetAddress> internal) {
        if (internal.isEmpty()) {
            listed.remove(node);
        } else {
            listed.put(node, List.copyOf(internal));
        }
    }

    /** Recomputes the pairs. */
    void refresh() {
        Map<InetAddress, String> bridges = host.bridges(this::nodeAt);
        state.bridges(bridges);
        List<NodeSourceAddress> now = bridges.entrySet().stream()
                .filter(bridge -> !bridge.getKey().isLinkLocalAddress())
                .map(bridge -> new NodeSourceAddress(
                        bridge.getValue(),
                        bridge.getKey(),
                        listed.getOrDefault(bridge.getValue(), List.of()).stream()
                                .filter(bridge.getKey().getClass()::isInstance)
                                .toList()))
                .filter(source -> !source.listed().isEmpty())
                .toList();
        state.sources(now);
    }

    /** Returns the node with this internal address, unless several nodes list it. */
    private Optional<String> nodeAt(InetAddress address) {
        Set<String> nodes =
                Maps.filterValues(listed, all -> all.contains(address)).keySet();
        return nodes.size() == 1 ? nodes.stream().findAny() : Optional.empty();
    }

    /** Passes the addresses of this host's interfaces to the evaluator. */
    void readHostAddresses() throws SocketException {
        state.hostAddresses(NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .collect(Collectors.toSet()));
    }
}
