package io.fastdp.controller.datapath.vxlan;

import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Chooses the bridge port of each peer. A bridge has 1023 ports, so the peers that find no room share ports (ADR 37).
 * A shared port is a VXLAN device that sends to several peers. Each of these keeps a device that only receives, and that
 * redirects its frames to the shared port. Confined to one thread.
 */
final class PortAssignment {
    /** The most peers whose devices are ports themselves. */
    static final int MAX_OWN_PORTS = 750;

    /** A bridge with so many ports keeps the others for containers and shared ports. */
    static final int CROWDED = 900;

    /** Direct neighbours are spread over so many ports, which keeps each device's hash table of addresses short. */
    private static final int NEIGHBOUR_SLOTS = 16;

    private static final int RECEIVE_ONLY_SLOT = NEIGHBOUR_SLOTS;
    private static final int FLOOD_AND_BROADCAST_SLOT = NEIGHBOUR_SLOTS + 1;
    private static final int FLOOD_SLOT = NEIGHBOUR_SLOTS + 2;
    private static final int UNICAST_ONLY_SLOT = NEIGHBOUR_SLOTS + 3;

    /** Each pair of a local address and a UDP port has its own range of so many ids. */
    private static final int SLOTS = 32;

    private static final int SHORT_IDS = 4096;

    private final RouteNetlink route;
    private final LinkIndex bridge;

    /** The ports that are no VXLAN devices, once they have been counted. */
    private OptionalInt otherPorts = OptionalInt.empty();

    PortAssignment(RouteNetlink route, LinkIndex bridge) {
        this.route = route;
        this.bridge = bridge;
    }

    /** Lets the next new peer count the containers' ports again. */
    void recount() {
        otherPorts = OptionalInt.empty();
    }

    /**
     * Returns the id of the shared port for each peer that needs one. A peer never changes between a port of its own and
     * a shared one, because that would lose frames.
     *
     * @param peers the planned devices that deliver frames to this node
     * @param devices all devices that exist
     */
    Map<TunnelId, TunnelId> assign(Map<TunnelId, Tunnel> peers, Map<TunnelId, TunnelDevice> devices)
            throws NetlinkException {
        Map<TunnelId, TunnelId> shared = new HashMap<>();
        Map<TunnelId, Tunnel> taken = new HashMap<>();
        int own = (int) devices.values().stream()
                .filter(device -> device.isPortOf(bridge))
                .count();
        int existing = own;
        for (Map.Entry<TunnelId, Tunnel> peer : peers.entrySet()) {
            TunnelDevice device = devices.get(peer.getKey());
            if (device != null && device.isPortOf(bridge)) {
                continue;
            }
            boolean shares = device != null && device.sharedPort().isPresent();
            if (!shares && own < MAX_OWN_PORTS && own + otherPorts(existing) < CROWDED) {
                own++;
            } else {
                portFor(peer.getKey(), peer.getValue(), devices, taken).ifPresent(id -> shared.put(peer.getKey(), id));
            }
        }
        return shared;
    }

    private int otherPorts(int tunnels) throws NetlinkException {
        if (otherPorts.isEmpty()) {
            otherPorts = OptionalInt.of(route.links().portsOf(bridge).size() - tunnels);
        }
        return otherPorts.getAsInt();
    }

    /** The first id of the peer's slot that is free or has the peer's local address. Id 0 is that of the kernel probe. */
    private static Optional<TunnelId> portFor(
            TunnelId peer, Tunnel tunnel, Map<TunnelId, TunnelDevice> devices, Map<TunnelId, Tunnel> taken) {
        for (int number = SLOTS + slot(peer, tunnel); number < SHORT_IDS; number += SLOTS) {
            TunnelId id = new TunnelId(ShortId.of(number), ShortId.of(number));
            TunnelDevice device = devices.get(id);
            if (device != null ? device.fits(tunnel) : sameSocket(taken.computeIfAbsent(id, free -> tunnel), tunnel)) {
                return Optional.of(id);
            }
        }
        return Optional.empty();
    }

    private static boolean sameSocket(Tunnel one, Tunnel other) {
        return one.local().equals(other.local()) && one.udpPort() == other.udpPort();
    }

    /** Peers share a port only if their own ports would have the same options. */
    private static int slot(TunnelId peer, Tunnel tunnel) {
        if (tunnel.remote().isEmpty()) {
            return RECEIVE_ONLY_SLOT;
        }
        if (tunnel.is(Role.FLOODS)) {
            return tunnel.is(Role.BROADCASTS) ? FLOOD_AND_BROADCAST_SLOT : FLOOD_SLOT;
        }
        return tunnel.is(Role.BROADCASTS) ? peer.source().value() % NEIGHBOUR_SLOTS : UNICAST_ONLY_SLOT;
    }
}
