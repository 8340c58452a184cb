package io.fastdp.docker;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import java.net.Inet4Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps containers from getting the gateway address or an auxiliary address ({@code --aux-address}) of one of this
 * host's Docker networks. It reserves these addresses in the cluster-wide address allocator (IPAM). Thread-safe; does
 * not block.
 *
 * <p>Several hosts may have the same network, and each of them requests the reservation. Only the first request
 * succeeds, and it protects the address in the whole cluster. The reservation ends when that first host removes the
 * network, even if other hosts still have it. Each host therefore also remembers the addresses in this class, and skips
 * them when it allocates an address for a container.
 */
final class AddressReserver {
    private final Optional<AddressControl> allocator;

    /** The addresses of the networks that Docker has listed. */
    private final Map<Inet4Address, Cidr> listed = new HashMap<>();

    /** The addresses of networks that are being created. */
    private final Map<Inet4Address, Cidr> requested = new HashMap<>();

    AddressReserver(Optional<AddressControl> allocator) {
        this.allocator = allocator;
    }

    /** Reserves an address of a new network. */
    synchronized void add(Cidr address) {
        if (!address.isNetwork()) { // the network address stands in for a missing gateway
            requested.put(address.address(), address);
            claim(address.address());
        }
    }

    /** Docker has released the address. It stays reserved while a listed network has it. */
    synchronized void release(Inet4Address address) {
        requested.remove(address);
        if (!contains(address)) {
            allocator.ifPresent(it -> it.release(AttachmentService.reservationOf(address)));
        }
    }

    synchronized boolean contains(Inet4Address address) {
        return listed.containsKey(address) || requested.containsKey(address);
    }

    /** Claims a reserved address. The allocator refuses if it is in use, usually by another host's reservation. */
    synchronized void claim(Inet4Address address) {
        Cidr wanted = listed.getOrDefault(address, requested.get(address));
        if (wanted != null && allocator.isPresent()) {
            var _ = allocator
                    .get()
                    .ask(n -> new AllocatorEvent.Claim(
                            n, AttachmentService.reservationOf(address), wanted, false, false));
        }
    }

    /**
     * Reconciles the reservations with Docker's networks, which may have been created or removed while no agent ran.
     *
     * @param networks Docker's list
     * @param held the addresses that the allocator has reserved on this node
     */
    synchronized void reconcile(List<DockerNetwork> networks, Set<Inet4Address> held) {
        listed.clear();
        DockerNetwork.ourPools(networks).stream()
                .flatMap(AddressReserver::ofPool)
                .forEach(each -> listed.put(each.address(), each));
        requested.keySet().removeAll(listed.keySet());
        held.stream().filter(each -> !contains(each)).forEach(this::release);
        listed.keySet().stream().filter(each -> !held.contains(each)).forEach(this::claim);
    }

    private static Stream<Cidr> ofPool(DockerNetwork.Pool pool) {
        int length = Cidr.parse(pool.subnet()).prefixLength();
        return Stream.concat(Stream.of(pool.gateway()), pool.auxiliaryAddresses().values().stream())
                .map(each -> each.replaceFirst("/.*", ""))
                .filter(each -> InetAddresses.isInetAddress(each) && !each.contains(":"))
                .map(each -> new Cidr(Cidr.parseAddress(each), length))
                .filter(each -> !each.isNetwork());
    }
}
