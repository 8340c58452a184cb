package io.fastdp.policy;

/**
 * The settings of the network policy compiler on one node. Immutable.
 *
 * @param node the node's name in Kubernetes
 * @param allowMulticast whether pods can send multicasts and broadcasts in spite of policies
 * @param antiSpoofing whether to drop pod frames with a spoofed source address; needs the nftables bridge family
 */
public record CompilerSettings(String node, boolean allowMulticast, boolean antiSpoofing) {

    /** The defaults. */
    public static CompilerSettings of(String node) {
        return new CompilerSettings(node, true, true);
    }
}
