package io.fastdp.controller.bridge;

import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The MAC addresses behind the router port, and the IP addresses that lead to them. Confined to one thread.
 *
 * @param neighbours MAC by IP address
 * @param remote MAC addresses, including those without an IP address
 * @param contested the IP addresses that several endpoints claim
 */
record NeighbourTable(Map<InetAddress, MacAddress> neighbours, Set<MacAddress> remote, Set<InetAddress> contested) {
    /** If two endpoints claim one IP address, the lower MAC gets it, so that all nodes choose alike. */
    static NeighbourTable of(Collection<RemoteEndpoint> endpoints) {
        Map<InetAddress, MacAddress> neighbours = new HashMap<>(2 * endpoints.size());
        Set<MacAddress> remote = new HashSet<>(2 * endpoints.size());
        Set<InetAddress> contested = new HashSet<>();
        for (RemoteEndpoint endpoint : endpoints) {
            remote.add(endpoint.mac());
            for (InetAddress address : endpoint.addresses()) {
                if (neighbours.containsKey(address)) {
                    contested.add(address);
                }
                neighbours.merge(address, endpoint.mac(), (a, b) -> a.compareTo(b) <= 0 ? a : b);
            }
        }
        return new NeighbourTable(neighbours, remote, contested);
    }

    /** Whether these entries can be replaced without a look at all endpoints: no other one claims their addresses. */
    boolean mayReplace(NeighbourTable removed, NeighbourTable put) {
        return put.contested.isEmpty()
                && removed.neighbours.keySet().stream().noneMatch(contested::contains)
                && put.neighbours.keySet().stream()
                        .allMatch(
                                address -> !neighbours.containsKey(address) || removed.neighbours.containsKey(address));
    }

    void replace(NeighbourTable removed, NeighbourTable put) {
        removed.neighbours.forEach(neighbours::remove);
        neighbours.putAll(put.neighbours);
        removed.remote.forEach(remote::remove);
        remote.addAll(put.remote);
    }

    /** The changes that lead from the kernel's {@code actual} entries to these. */
    Steps from(NeighbourTable actual) {
        List<Map.Entry<InetAddress, MacAddress>> put = neighbours.entrySet().stream()
                .filter(entry -> !Objects.equals(actual.neighbours.get(entry.getKey()), entry.getValue()))
                .toList();
        List<Map.Entry<InetAddress, MacAddress>> remove = actual.neighbours.entrySet().stream()
                .filter(entry -> !neighbours.containsKey(entry.getKey()))
                .toList();
        return new Steps(put, remove, without(remote, actual.remote), without(actual.remote, remote));
    }

    private static List<MacAddress> without(Set<MacAddress> all, Set<MacAddress> others) {
        List<MacAddress> left = new ArrayList<>();
        for (MacAddress mac : all) {
            if (!others.contains(mac)) {
                left.add(mac);
            }
        }
        return left;
    }

    /** Entries to add and to delete. A neighbour with a new MAC is only added, as the kernel replaces the old one. */
    record Steps(
            List<Map.Entry<InetAddress, MacAddress>> putNeighbours,
            List<Map.Entry<InetAddress, MacAddress>> deleteNeighbours,
            List<MacAddress> putMacs,
            List<MacAddress> deleteMacs) {
        int size() {
            return putNeighbours.size() + deleteNeighbours.size() + putMacs.size() + deleteMacs.size();
        }
    }
}
