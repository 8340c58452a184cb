package io.fastdp.controller.kernel;

import static io.fastdp.netlink.IpProtocols.ESP;
import static io.fastdp.netlink.IpProtocols.TCP;
import static io.fastdp.netlink.IpProtocols.UDP;

import io.fastdp.controller.forwarding.plan.CleartextGuardPlan.MeshSocket;
import io.fastdp.controller.forwarding.plan.EncryptionPlan.Hosts;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConnectionTuple;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.conntrack.TuplePattern;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the addresses with which ESP must leave this host. A peer accepts ESP only between the addresses that it sees
 * on the mesh connection. So ESP must be translated as conntrack translates that connection, whichever NAT rules the
 * host has gained or lost since. Confined to one thread; blocks on the kernel.
 */
final class EspTranslations implements AutoCloseable {

    /**
     * The two ends of a path, before and after this host's NAT. Without NAT, they are equal.
     *
     * @param hosts as the IPsec policies and associations name them
     * @param wire as the packets have them outside this host
     */
    record Translation(Hosts hosts, Hosts wire) {}

    private final NetlinkKernel kernel;
    private final Map<Long, Translation> byConnection = new HashMap<>();
    private final Map<Hosts, Translation> byHosts = new HashMap<>();

    /** The translations with which conntrack's entries have been compared. */
    private final Set<Translation> verified = new HashSet<>();

    private @Nullable ConntrackNetlink socket;

    EspTranslations(NetlinkKernel kernel) {
        this.kernel = kernel;
    }

    /**
     * Looks up the new connections. Of several connections between the same hosts, the newest decides.
     *
     * @param kept paths that outlast their connections, and keep their translations
     */
    void follow(SortedMap<Long, MeshSocket> connections, Set<Hosts> kept) throws NetlinkException {
        byConnection.keySet().retainAll(connections.keySet());
        for (Map.Entry<Long, MeshSocket> each : connections.entrySet()) {
            if (!byConnection.containsKey(each.getKey())) {
                byConnection.put(each.getKey(), lookUp(each.getValue()));
            }
        }
        byHosts.keySet().retainAll(kept);
        connections.forEach((handle, mesh) -> byHosts.put(mesh.hosts(), byConnection.get(handle)));
    }

    Set<Translation> all() {
        return Set.copyOf(byHosts.values());
    }

    private Translation lookUp(MeshSocket mesh) throws NetlinkException {
        Hosts hosts = mesh.hosts();
        ConnectionTuple sent = new ConnectionTuple(
                hosts.local(),
                hosts.remote(),
                TCP,
                mesh.ports().local(),
                mesh.ports().remote());
        // An untracked connection is not translated.
        Hosts wire = conntrack()
                .find(sent)
                .map(entry -> entry.original().equals(sent) ? entry.reply() : entry.original())
                .map(received -> new Hosts(received.destination(), received.source()))
                .orElse(hosts);
        return new Translation(hosts, wire);
    }

    /**
     * Deletes the conntrack entries that contradict a new translation, because heartbeats would keep them alive. A
     * correct entry stays, since a stateful firewall may admit the peer's ESP only as its reply.
     */
    void deleteStaleEsp() throws NetlinkException {
        verified.retainAll(all());
        for (Translation each : byHosts.values()) {
            if (!verified.contains(each)) {
                List<ConnectionTuple> right = List.of(
                        new ConnectionTuple(each.hosts().local(), each.hosts().remote(), ESP, 0, 0),
                        new ConnectionTuple(each.wire().remote(), each.wire().local(), ESP, 0, 0));
                for (ConnectionTuple tuple : right) {
                    Optional<TrackedConnection> entry = conntrack().find(tuple);
                    if (entry.isPresent()
                            && !right.containsAll(
                                    List.of(entry.get().original(), entry.get().reply()))) {
                        conntrack().delete(entry.get());
                    }
                }
                verified.add(each);
            }
        }
    }

    /**
     * Deletes the entries of VXLAN flows that the host's rules have translated while the agent's NAT chains were missing.
     * The packets of such a flow are dropped, and would keep its entry alive. This walks the whole conntrack table.
     */
    void deleteTranslatedVxlan(Collection<Integer> udpPorts) throws NetlinkException {
        verified.clear();
        List<TrackedConnection> translated = new ArrayList<>();
        for (InetAddress local :
                byHosts.keySet().stream().map(Hosts::local).distinct().toList()) {
            TuplePattern sent = TuplePattern.ANY.from(local).protocol(UDP);
            conntrack().forEach(ConnectionFilter.ALL.withOriginal(sent), entry -> {
                if (udpPorts.contains(entry.original().destinationPort())
                        && (entry.has(TrackedConnection.SOURCE_NAT) || entry.has(TrackedConnection.DESTINATION_NAT))) {
                    translated.add(entry);
                }
            });
        }
        for (TrackedConnection entry : translated) {
            conntrack().delete(entry);
        }
    }

    private ConntrackNetlink conntrack() throws NetlinkException {
        if (socket == null) {
            socket = ConntrackNetlink.open(kernel);
        }
        return socket;
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
        }
    }
}
