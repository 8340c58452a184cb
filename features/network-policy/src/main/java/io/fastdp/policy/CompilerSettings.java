package io.fastdp.policy;

/**
 * The settings of the network policy compiler on one node. Immutable.
 *
 * @param node the node's name in Kubernetes
 * @param antiSpoofing whether to filter the frames of pods, for spoofed source addresses and for multicast; needs the nftables
 *     bridge family
 * @param resumesGuests whether the TCP connections of a migrated guest may go on without a handshake. That would revive those that {@code
 *     --strict-policies} has ended
 */
public record CompilerSettings(String node, MulticastMode multicast, boolean antiSpoofing, boolean resumesGuests) {
    public CompilerSettings(String node, MulticastMode multicast, boolean antiSpoofing) {
        this(node, multicast, antiSpoofing, true);
    }

    boolean resumes(ActivePod member) {
        return resumesGuests && member.pod().isMigrationTarget();
    }

    /** The defaults. */
    public static CompilerSettings of(String node) {
        return new CompilerSettings(node, MulticastMode.BY_POLICY, true);
    }
}
