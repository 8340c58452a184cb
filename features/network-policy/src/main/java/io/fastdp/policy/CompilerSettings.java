package io.fastdp.policy;

/**
 * The settings of the network policy compiler on one node. Immutable.
 *
 * @param node the node's name in Kubernetes
 * @param allowMulticast whether pods can send multicasts and broadcasts in spite of policies
 * @param antiSpoofing whether to drop pod frames with a spoofed source address; needs the nftables bridge family
 * @param resumesGuests whether the TCP connections of a migrated guest may go on without a handshake. That would revive those that {@code
 *     --strict-policies} has ended
 */
public record CompilerSettings(String node, boolean allowMulticast, boolean antiSpoofing, boolean resumesGuests) {
    public CompilerSettings(String node, boolean allowMulticast, boolean antiSpoofing) {
        this(node, allowMulticast, antiSpoofing, true);
    }

    boolean resumes(ActivePod member) {
        return resumesGuests && member.pod().isMigrationTarget();
    }

    /** The defaults. */
    public static CompilerSettings of(String node) {
        return new CompilerSettings(node, true, true);
    }
}
