package io.fastdp.controller.mtu;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.mesh.Mesh;
import java.net.InetAddress;
import java.util.List;
import java.util.OptionalInt;

/**
 * Estimates the initial MTU for containers, which applies until the paths to peers have been measured. Used on one
 * thread.
 */
public final class InitialMtu {
    /** An MTU of this size or more comes from a loopback route, which says nothing about the paths to other hosts. */
    private static final int LOOPBACK = 65_400;

    /** Documentation addresses (RFC 5737, RFC 3849), which are used to look up the default routes. */
    private static final List<String> DEFAULT_ROUTE_PROBES = List.of("192.0.2.1", "2001:db8::1");

    private final MeshOptions mesh;
    private final OptionalInt fixed;
    private final PathMtuLookup paths;

    public InitialMtu(LaunchConfig config, PathMtuLookup paths) {
        this.mesh = config.mesh();
        this.fixed = config.datapath().mtu();
        this.paths = paths;
    }

    /**
     * The smallest MTU of the routes to the peers that were given by IP address, or else that of the default route.
     *
     * @param existing the MTU of the previous agent's containers, which is not exceeded before peers have responded
     */
    public PodMtu of(OptionalInt existing) {
        if (fixed.isPresent()) {
            return new PodMtu(fixed.getAsInt(), "--mtu");
        }
        PodMtu expected = expected();
        return existing.isPresent() && existing.getAsInt() < expected.mtu()
                ? new PodMtu(existing.getAsInt(), "as before; paths are not measured yet")
                : expected;
    }

    private PodMtu expected() {
        OptionalInt targets = mesh.targets().peers().stream()
                .map(Mesh::hostOf)
                .filter(InetAddresses::isInetAddress)
                .mapToInt(this::fits)
                .filter(mtu -> mtu < LOOPBACK)
                .min();
        if (targets.isPresent()) {
            return new PodMtu(targets.getAsInt(), "routes to the peers given; paths are not measured yet");
        }
        OptionalInt elsewhere = DEFAULT_ROUTE_PROBES.stream()
                .mapToInt(this::fits)
                .filter(mtu -> mtu < LOOPBACK)
                .findFirst();
        return elsewhere.isPresent()
                ? new PodMtu(elsewhere.getAsInt(), "default route; paths are not measured yet")
                : new PodMtu(PodMtu.WEAVE_NET, "no route to any peer");
    }

    private int fits(String text) {
        InetAddress address = InetAddresses.forString(text);

        return paths.innerMtu(address, mesh.encryptsTo(address));
    }
}
