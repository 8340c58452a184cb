package io.fastdp.controller.mtu;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.mesh.Mesh;
import java.net.InetAddress;
import java.util.List;
import java.util.OptionalInt;

/** The MTU of containers that are attached before any peer has answered. Used on one thread. */
public final class FirstMtu {
    /** What loopback's MTU leaves, and no route to others: the way to ourselves says nothing. */
    private static final int LOOPBACK = 65_400;

    /** They belong to no host (RFC 5737, RFC 3849), so their routes are the default routes. */
    private static final List<String> ELSEWHERE = List.of("192.0.2.1", "2001:db8::1");

    private final MeshOptions mesh;
    private final OptionalInt fixed;
    private final PathMtu paths;

    public FirstMtu(LaunchConfig config, PathMtu paths) {
        this.mesh = config.mesh();
        this.fixed = config.datapath().mtu();
        this.paths = paths;
    }

    /**
     * What the ways to the peers carry that were given by address, else the default route.
     *
     * @param existing that of an earlier agent, whose containers have it; not exceeded before the peers have answered
     */
    public PodMtu of(OptionalInt existing) {
        if (fixed.isPresent()) {
            return new PodMtu(fixed.getAsInt(), "--mtu");
        }
        PodMtu expected = expected();
        return existing.isPresent() && existing.getAsInt() < expected.mtu()
                ? new PodMtu(existing.getAsInt(), "as before; no peer has answered yet")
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
            return new PodMtu(targets.getAsInt(), "routes to the peers given; none has answered yet");
        }
        int elsewhere = ELSEWHERE.stream()
                .mapToInt(this::fits)
                .filter(mtu -> mtu < LOOPBACK)
                .findFirst()
                .orElse(LOOPBACK);
        return elsewhere < LOOPBACK
                ? new PodMtu(elsewhere, "default route; no peer has answered yet")
                : new PodMtu(PodMtu.ORIGINAL, "no route to any peer");
    }

    private int fits(String text) {
        InetAddress address = InetAddresses.forString(text);

        return paths.innerMtu(address, mesh.encryptsTo(address));
    }
}
