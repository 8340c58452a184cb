package io.fastdp.agent.kubernetes;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.StoredPeerList;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/**
 * Implements {@code IPALLOC_RANGE=auto}: a running cluster keeps its range, and a new one takes kubeadm's. The first agent
 * records the result beside the peer list, so that a new node need not guess, and concurrent agents agree.
 *
 * @param saved the range of this node's saved addresses
 * @param ofNewCluster derives the range from kubeadm's configuration, which is blank if there is none
 */
public record RangeAgreement(String node, Optional<Cidr> saved, Function<String, Cidr> ofNewCluster) {
    /** @throws ApiException also if another agent has written at the same time, so the caller retries */
    Cidr reach(ApiServerClient api) throws IOException {
        StoredPeerList stored = api.getOrCreatePeerList();
        Cidr range = choose(api, stored);
        if (!stored.range().equals(Optional.of(range.toString()))) {
            api.write(stored.withRange(range.toString()));
        }
        return range;
    }

    private Cidr choose(ApiServerClient api, StoredPeerList stored) throws IOException {
        // The addresses of a node that is not listed may stem from another cluster.
        if (saved.isPresent() && stored.peerList().hasNode(node)) {
            return saved.get();
        }
        try {
            if (stored.range().isPresent()) {
                return Cidr.parse(stored.range().get());
            }
            if (stored.peerList().peers().stream()
                    .anyMatch(peer -> !peer.nodeName().equals(node))) {
                throw new IOException(
                        "IPALLOC_RANGE is auto, but no agent of this running cluster has recorded its range yet:"
                                + " delete the agent's pod on an older node, or set IPALLOC_RANGE to the present range");
            }
            return saved.isPresent()
                    ? saved.get()
                    : ofNewCluster.apply(api.kubeadmConfiguration().orElse(""));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    (stored.range().isPresent() ? "the annotation " + StoredPeerList.RANGE : "kubeadm's podSubnet")
                            + " is invalid (" + e.getMessage() + "): correct it, or set IPALLOC_RANGE to the range",
                    e);
        }
    }
}
