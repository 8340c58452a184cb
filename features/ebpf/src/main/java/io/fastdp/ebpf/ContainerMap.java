package io.fastdp.ebpf;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.ebpf.CachePrograms.Container;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps the programs' map of containers equal to the attached containers whose ports are eligible. Both change on
 * different threads. An address that leaves the map takes all entries with it. Thread-safe; never waits for long.
 */
final class ContainerMap {
    private final CachePrograms programs;
    private final Map<InetAddress, Container> written = new HashMap<>();
    private List<Attachment> containers = List.of();
    private Set<LinkIndex> eligible = Set.of();

    ContainerMap(CachePrograms programs) {
        this.programs = programs;
    }

    synchronized void setContainers(List<Attachment> all) throws NetlinkException {
        containers = all;
        write();
    }

    synchronized void setEligible(Set<LinkIndex> ports) throws NetlinkException {
        if (!ports.equals(eligible)) {
            eligible = ports;
            write();
        }
    }

    private void write() throws NetlinkException {
        Map<InetAddress, Container> wanted = wanted();
        List<InetAddress> gone = written.keySet().stream()
                .filter(address -> !Objects.equals(written.get(address), wanted.get(address)))
                .toList();
        for (InetAddress address : gone) {
            programs.remove(address);
            written.remove(address);
        }
        if (!gone.isEmpty()) {
            programs.clear();
        }
        for (Map.Entry<InetAddress, Container> each : wanted.entrySet()) {
            if (!written.containsKey(each.getKey()) && written.size() < programs.capacity()) {
                programs.put(each.getKey(), each.getValue());
                written.put(each.getKey(), each.getValue());
            }
        }
    }

    /** An address that two containers have is left to the bridge. */
    private Map<InetAddress, Container> wanted() {
        Map<InetAddress, Container> wanted = new HashMap<>();
        Set<InetAddress> seen = new HashSet<>();
        for (Attachment container : containers) {
            for (InetAddress address : container.addresses()) {
                if (!seen.add(address)) {
                    wanted.remove(address);
                } else if (eligible.contains(container.hostIndex())
                        && !container.mac().isZero()) {
                    wanted.put(address, new Container(container.hostIndex(), container.mac()));
                }
            }
        }
        return wanted;
    }
}
