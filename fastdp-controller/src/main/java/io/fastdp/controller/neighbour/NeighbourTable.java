package io.fastdp.controller.neighbour;

import com.google.common.collect.Iterables;
import io.fastdp.base.collect.PackedKeyMap;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A set of the bridge's neighbour (IP to MAC) and forwarding (MAC to port) entries for containers. It represents
 * either the desired entries or those in the kernel, and computes the changes that lead from one to the other. Confined
 * to one thread.
 *
 * @param neighbours MAC by IP address
 * @param remote the {@linkplain BridgeEndpoint#port bridge port} of each MAC address on another node, including those without an IP
 *     address
 * @param contested the IP addresses that several containers are announced to have
 */
record NeighbourTable(
        Map<InetAddress, MacAddress> neighbours, Map<MacAddress, LinkIndex> remote, Set<InetAddress> contested) {
    /**
     * Builds the entries. A contested address gets one only for a remote endpoint on which it is not {@linkplain
     * BridgeEndpoint#mayFloat floating}; among several, the lower MAC wins, so that all nodes choose alike. Otherwise
     * ARP finds the owner, because after a failover one of the claims is that of a dead node. A held peer never wins,
     * because its address may have been allocated again.
     */
    static NeighbourTable of(Iterable<BridgeEndpoint> endpoints) {
        Map<InetAddress, MacAddress> neighbours = PackedKeyMap.ofAddresses();
        Map<MacAddress, LinkIndex> remote = newPorts();
        Set<InetAddress> contested = new HashSet<>();
        for (BridgeEndpoint endpoint : endpoints) {
            if (endpoint.location() != BridgeEndpoint.Location.LOCAL) {
                remote.put(endpoint.mac(), endpoint.port());
            }
            for (InetAddress address : endpoint.addresses()) {
                if (neighbours.put(address, endpoint.mac()) != null) {
                    contested.add(address);
                }
            }
        }
        if (!contested.isEmpty()) {
            contested.forEach(neighbours::remove);
            for (BridgeEndpoint endpoint : endpoints) {
                for (InetAddress address : endpoint.addresses()) {
                    if (contested.contains(address)
                            && endpoint.location() == BridgeEndpoint.Location.REMOTE
                            && !endpoint.mayFloat(address)) {
                        neighbours.merge(address, endpoint.mac(), (a, b) -> a.compareTo(b) <= 0 ? a : b);
                    }
                }
            }
            for (BridgeEndpoint endpoint :
                    Iterables.filter(endpoints, each -> each.location() == BridgeEndpoint.Location.ANYCAST)) {
                endpoint.addresses().forEach(address -> neighbours.put(address, endpoint.mac()));
            }
        }
        return new NeighbourTable(neighbours, remote, contested);
    }

    static Map<MacAddress, LinkIndex> newPorts() {
        return PackedKeyMap.ofNumbers(MacAddress.class, MacAddress::toLong, MacAddress::of);
    }

    /** Whether these entries can be replaced without checking all endpoints: no other one claims their addresses. */
    boolean mayReplace(NeighbourTable removed, NeighbourTable put) {
        return put.contested.isEmpty()
                && removed.contested.isEmpty()
                && put.neighbours.keySet().stream().noneMatch(contested::contains)
                && removed.neighbours.keySet().stream().noneMatch(contested::contains)
                && put.neighbours.keySet().stream()
                        .allMatch(
                                address -> !neighbours.containsKey(address) || removed.neighbours.containsKey(address));
    }

    void replace(NeighbourTable removed, NeighbourTable put) {
        removed.neighbours.forEach(neighbours::remove);
        neighbours.putAll(put.neighbours);
        removed.remote.forEach(remote::remove);
        remote.putAll(put.remote);
    }

    /** The changes that lead from the kernel's {@code actual} entries to these. */
    Steps from(NeighbourTable actual) {
        return new Steps(
                differing(neighbours, actual.neighbours),
                missing(actual.neighbours, neighbours),
                differing(remote, actual.remote),
                missing(actual.remote, remote));
    }

    private static <K, V> List<Map.Entry<K, V>> differing(Map<K, V> all, Map<K, V> others) {
        return all.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(others.get(entry.getKey())))
                .toList();
    }

    private static <K, V> List<Map.Entry<K, V>> missing(Map<K, V> all, Map<K, V> others) {
        return all.entrySet().stream()
                .filter(entry -> !others.containsKey(entry.getKey()))
                .toList();
    }

    /** Entries to add and to delete. A neighbour with a new MAC is only added, as the kernel replaces the old one. */
    record Steps(
            List<Map.Entry<InetAddress, MacAddress>> putNeighbours,
            List<Map.Entry<InetAddress, MacAddress>> deleteNeighbours,
            List<Map.Entry<MacAddress, LinkIndex>> putMacs,
            List<Map.Entry<MacAddress, LinkIndex>> deleteMacs) {
        int size() {
            return putNeighbours.size() + deleteNeighbours.size() + putMacs.size() + deleteMacs.size();
        }
    }
}
