package io.fastdp.diagnostics.events;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.endpoints.RemoteEndpoints;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.LocalEndpoint;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a debug line when a container's location or the path to another node changes. The {@link FlightRecorder} stores
 * debug lines, so {@code fastdp events} can show these changes later. Confined to the thread of the agent's main loop.
 */
public final class ForwardingChangeLogger implements Consumer<ForwardingState> {
    /** The most changes that are logged individually: an agent that joins a large cluster receives thousands. */
    private static final int MAX_LOGGED = 100;

    private static final Logger LOG = LoggerFactory.getLogger(ForwardingChangeLogger.class);

    private RemoteEndpoints remote = RemoteEndpoints.NONE;
    private Map<MacAddress, LocalEndpoint> local = Map.of();
    private NeighbourPaths logged = NeighbourPaths.NONE;
    private int knownPaths;

    /** @param tunnel its destination; absent if frames go over sleeve */
    private record Path(Optional<String> tunnel, boolean held) {
        String describe() {
            return tunnel.map(to -> "over fastdp to " + to).orElse("over sleeve")
                    + (held ? ", without a connection" : "");
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    public void accept(ForwardingState state) {
        if (!state.links().forwardsLike(logged)) {
            Set<PeerName> peers = state.links().neighboursChangedSince(logged);
            Map<PeerName, Path> earlier = paths(logged, peers);
            Map<PeerName, Path> current = paths(state.links(), peers);
            knownPaths += current.size() - earlier.size();
            logChanges("Frames to", Maps.difference(earlier, current), knownPaths, Path::describe);
        }
        logged = state.links();
        RemoteEndpoints next = state.endpoints().remote();
        Set<MacAddress> changed = next.changedSince(remote);
        logChanges(
                "Container",
                Maps.difference(only(changed, remote), only(changed, next)),
                next.size(),
                it -> "at " + it.peer() + list(it.addresses()));
        remote = next;
        Map<MacAddress, LocalEndpoint> nextLocal = state.endpoints().local();
        if (nextLocal != local) {
            Set<MacAddress> here = EndpointTable.localChanges(local, nextLocal);
            logChanges(
                    "Container",
                    Maps.difference(only(here, local), only(here, nextLocal)),
                    nextLocal.size(),
                    it -> "on this node" + list(it.addresses()));
            local = nextLocal;
        }
    }

    private static Map<PeerName, Path> paths(NeighbourPaths links, Set<PeerName> peers) {
        Map<PeerName, Path> all = new LinkedHashMap<>();
        Set<PeerName> held = links.kept().keySet();
        for (PeerName peer : peers) {
            links.nextHop(peer)
                    .ifPresent(way ->
                            all.put(peer, new Path(way.inKernel().map(VxlanPath::destination), held.contains(peer))));
        }
        return all;
    }

    private static String list(Set<InetAddress> addresses) {
        return addresses.isEmpty()
                ? ""
                : addresses.stream().map(InetAddresses::toAddrString).collect(Collectors.joining(" ", " with ", ""));
    }

    private static <K, V> Map<K, V> only(Set<K> keys, Map<K, V> all) {
        return keys.stream().filter(all::containsKey).collect(Collectors.toMap(key -> key, all::get));
    }

    private static <K, V> void logChanges(
            String what, MapDifference<K, V> changes, int known, Function<V, String> text) {
        int count = changes.entriesOnlyOnLeft().size()
                + changes.entriesOnlyOnRight().size()
                + changes.entriesDiffering().size();
        if (count > MAX_LOGGED) {
            LOG.debug("{}: {} changes at once, {} known", what, count, known);
            return;
        }
        changes.entriesOnlyOnLeft().forEach((key, was) -> LOG.debug("{} {}: no longer {}", what, key, text.apply(was)));
        changes.entriesOnlyOnRight().forEach((key, is) -> LOG.debug("{} {}: {}", what, key, text.apply(is)));
        changes.entriesDiffering().forEach((key, both) -> {
            String is = text.apply(both.rightValue());
            String was = text.apply(both.leftValue());
            if (!is.equals(was)) {
                LOG.debug("{} {}: {}, was {}", what, key, is, was);
            }
        });
    }
}
