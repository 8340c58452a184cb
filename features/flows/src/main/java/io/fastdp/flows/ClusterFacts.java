package io.fastdp.flows;

import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ClusterNode;
import io.fastdp.netlink.IpVersion;
import io.fastdp.policy.model.PodAndNamespaceReader;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * What a suggestion or a check of policies needs from the API server. A command asks its own node's agent for it. Immutable.
 *
 * @param nodes the first address of each Node in each IP version, which is normally its internal one
 * @param allowsMulticast whether the requested namespace has the annotation for multicast
 */
public record ClusterFacts(List<InetAddress> nodes, boolean allowsMulticast) implements JsonRecord {
    public static final RpcKind<Request, ClusterFacts> KIND =
            RpcKind.of("flow-cluster", RpcKind.Access.WITH_PASSWORD, Request.class, ClusterFacts.class);

    /** The namespace is blank if only the Nodes are wanted. */
    public record Request(String namespace) implements JsonRecord {}

    /** Asks the API server. Blocks. */
    public static ClusterFacts read(ApiServerClient api, Request request) throws IOException {
        List<InetAddress> nodes = new ArrayList<>();
        for (ClusterNode node : api.nodes().nodes()) {
            Map<IpVersion, InetAddress> first = new EnumMap<>(IpVersion.class);
            node.addresses().stream()
                    .filter(InetAddresses::isInetAddress)
                    .map(InetAddresses::forString)
                    .forEach(address -> first.putIfAbsent(IpVersion.of(address), address));
            nodes.addAll(first.values());
        }
        return new ClusterFacts(
                nodes,
                !request.namespace().isEmpty()
                        && api.namespace(request.namespace())
                                .filter(it ->
                                        PodAndNamespaceReader.namespace(it).allowsMulticast())
                                .isPresent());
    }
}
