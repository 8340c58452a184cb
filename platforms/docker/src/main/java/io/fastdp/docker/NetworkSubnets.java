package io.fastdp.docker;

import com.google.common.collect.Sets;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The subnets of this host's Docker networks that get their addresses from fastdp. Thread-safe. */
final class NetworkSubnets {
    /** Docker's event about a removed network may come after the call that creates its successor. */
    private static final Duration EVENT_DELAY = Duration.ofSeconds(1);

    private final Set<Cidr> subnets = new HashSet<>();
    private final Set<Cidr> pools = new HashSet<>();
    private final Set<Cidr> requested = new HashSet<>();

    synchronized void listed(List<DockerNetwork> networks) {
        subnets.clear();
        pools.clear();
        for (DockerNetwork.Pool pool : DockerNetwork.ourPools(networks)) {
            subnets.add(Cidr.parse(pool.subnet()));
            pools.add(Cidr.parse(pool.range().isEmpty() ? pool.subnet() : pool.range())
                    .network());
        }
        requested.retainAll(pools);
        notifyAll();
    }

    synchronized void created(Cidr subnet) {
        subnets.add(subnet);
    }

    /** Whether a network has this subnet. Only the answer "yes" takes a moment. */
    synchronized boolean contains(Cidr subnet) {
        long end = System.nanoTime() + EVENT_DELAY.toNanos();
        try {
            while (subnets.contains(subnet) && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return subnets.contains(subnet);
    }

    /**
     * Returns the pools in which this node owns nothing, although a reachable node does. Each is returned once, or nodes would
     * keep taking the last addresses of a small pool from each other.
     */
    synchronized List<Cidr> takeUnshared(AllocatorStatus ring, PeerName self) {
        List<Cidr> unshared = new ArrayList<>();
        for (Cidr pool : Sets.difference(pools, requested).immutableCopy()) {
            List<AllocatorStatus.Entry> owners =
                    ring.entries().stream().filter(each -> overlaps(each, pool)).toList();
            if (owners.stream().anyMatch(AllocatorStatus.Entry::known)) {
                requested.add(pool);
                if (owners.stream().noneMatch(each -> each.peer().equals(self))) {
                    unshared.add(pool);
                }
            }
        }
        return unshared;
    }

    synchronized void retry(Cidr pool) {
        requested.remove(pool);
    }

    private static boolean overlaps(AllocatorStatus.Entry entry, Cidr pool) {
        long offset = Ipv4.toLong(Cidr.parseAddress(entry.token())) - Ipv4.toLong(pool.address());
        return offset < pool.size() - 1 && offset + entry.size() > 1;
    }
}
