package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.ConnectionEncryption;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.netlink.xfrm.AeadKey;
import io.fastdp.netlink.xfrm.Association;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Policy;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The IPsec state that the kernel should have, so that frames on encrypted paths travel in ESP and both ends drop
 * unencrypted ones. Computed from the forwarding state. Immutable; equal plans describe the same kernel state.
 *
 * <p>A policy names only the two hosts and the UDP port, not a specific security association. It is installed before a
 * connection's first frame, and the newest key always satisfies it. So it stays in force across reconnects and key
 * renewals. A path in WireGuard has policies but no keys. Only the WireGuard device is exempt from policies, so its
 * frames cannot take another route.
 *
 * @param policies which packets must be encrypted
 * @param associations the security associations of the connections, with their keys
 * @param kept pairs of hosts whose existing associations must stay, because the other end's kernel may still use
 *     them after the connection has ended
 * @param superseded policies that must be removed at once if the kernel has them, because both ends of their path have
 *     negotiated cleartext; none of them is in {@code policies}
 */
public record EncryptionPlan(
        ImmutableSet<Policy> policies,
        ImmutableMap<Association, AeadKey> associations,
        ImmutableSet<Hosts> kept,
        ImmutableSet<Policy> superseded) {

    /** Nothing encrypted. */
    public static final EncryptionPlan NOTHING =
            new EncryptionPlan(ImmutableSet.of(), ImmutableMap.of(), ImmutableSet.of(), ImmutableSet.of());

    /**
     * The two ends of a path.
     *
     * @param local our address
     * @param remote the other end's address
     */
    public record Hosts(InetAddress local, InetAddress remote) {}

    /** The plan for a state. */
    public static EncryptionPlan of(ForwardingState state) {
        NeighbourPaths links = state.links();
        ImmutableSet.Builder<Policy> policies = ImmutableSet.builder();
        ImmutableSet.Builder<Hosts> kept = ImmutableSet.builder();
        Map<Association, AeadKey> associations = new HashMap<>();
        Set<VxlanPath> cleartext = links.connections().values().stream()
                .filter(EncryptionPlan::negotiatedCleartext)
                .map(NeighbourConnection::link)
                .collect(Collectors.toSet());
        links.disconnected().filter(NeighbourPaths.Kept::encrypted).forEach(each -> {
            if (!cleartext.contains(each.link())) {
                protect(each.link(), policies);
            }
            kept.add(new Hosts(each.link().local(), each.link().remote()));
        });
        for (NeighbourConnection neighbour : links.connections().values()) {
            if (neighbour.encryptsVxlan()) {
                protect(neighbour.link(), policies);
            }
            neighbour.encryption().ifPresent(encryption -> {
                if (neighbour.excluded().isEmpty()) {
                    associations.putAll(encryption.associations(neighbour.link()));
                }
            });
        }
        ImmutableSet<Policy> wanted = policies.build();
        ImmutableSet.Builder<Policy> superseded = ImmutableSet.builder();
        cleartext.forEach(link -> protect(link, superseded));
        return new EncryptionPlan(
                wanted,
                ImmutableMap.copyOf(associations),
                kept.build(),
                Sets.difference(superseded.build(), wanted).immutableCopy());
    }

    /**
     * Whether the handshake agreed on unencrypted VXLAN over the connection's path. A path that has moved does not count,
     * since a replayed heartbeat can move it.
     */
    private static boolean negotiatedCleartext(NeighbourConnection neighbour) {
        return !neighbour.encryptsVxlan()
                && neighbour.excluded().isEmpty()
                && neighbour.link().remote().equals(neighbour.handshake().home());
    }

    /** Whether the kernel needs no IPsec state. */
    public boolean isEmpty() {
        return policies.isEmpty() && associations.isEmpty() && kept.isEmpty();
    }

    /** The plan with further policies. */
    public EncryptionPlan with(ImmutableSet<Policy> more) {
        ImmutableSet<Policy> all =
                ImmutableSet.<Policy>builder().addAll(policies).addAll(more).build();
        return new EncryptionPlan(all, associations, kept, superseded);
    }

    /** The plan without the policies that only refuse or permit senders of cleartext. */
    public EncryptionPlan betweenHosts() {
        return new EncryptionPlan(
                policies.stream().filter(Policy::isBetweenHosts).collect(ImmutableSet.toImmutableSet()),
                associations,
                kept,
                superseded);
    }

    private static void protect(VxlanPath link, ImmutableSet.Builder<Policy> policies) {
        policies.add(Policy.between(
                Direction.OUT, link.local(), link.remote(), link.udpPort(), ConnectionEncryption.REQ_ID));
        policies.add(
                Policy.between(Direction.IN, link.remote(), link.local(), link.udpPort(), ConnectionEncryption.REQ_ID));
    }
}
