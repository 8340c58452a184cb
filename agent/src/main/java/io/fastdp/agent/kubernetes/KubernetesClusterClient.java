package io.fastdp.agent.kubernetes;

import io.fastdp.agent.AgentExtension;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.api.NodeList;
import io.fastdp.kubernetes.peers.ListedPeer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A client interface to the Kubernetes cluster, used by {@code fastdp kube-launch}, the command that starts the agent
 * in a pod. It looks up the other nodes, the list of peers and kubeadm's configuration in the API server. It also
 * creates the Kubernetes-specific services that run beside the agent.
 */
public interface KubernetesClusterClient {
    /**
     * The other nodes that run agents.
     *
     * @param node the name of this one
     * @param timeout how long to retry if the API server does not answer
     */
    NodeList.Others others(String node, Duration timeout) throws IOException;

    /** Whether a peer is on the cluster's list; empty if there is no list, or an empty one. */
    Optional<Boolean> isListed(String peer) throws IOException;

    /** The cluster's address range. Failed requests are retried for the given time. */
    Cidr range(RangeAgreement agreement, Duration timeout) throws IOException;

    /** The {@code ClusterConfiguration} of kubeadm; empty if there is none. */
    Optional<String> kubeadmConfiguration() throws IOException;

    /** The CIDRs of the cluster's ServiceCIDR objects; empty if it is too old to have such objects. */
    Optional<List<String>> serviceCidrs() throws IOException;

    /** The pod CIDRs of all nodes. */
    List<String> podCidrs() throws IOException;

    /** Whether the cluster has the DaemonSet of a primary fastdp or Weave Net. */
    boolean hasPrimaryAgents() throws IOException;

    /** Another running node with the same peer name, if there is one. */
    Optional<String> nodeWithSamePeerName(ListedPeer self) throws IOException;

    /**
     * Creates the Kubernetes services that run beside the agent.
     *
     * @param self this peer's name, and its node's
     * @param exposed addresses for the bridge; if empty, one is allocated
     * @param onNetwork runs as soon as pods can have addresses, and is repeated until it succeeds
     * @param onRollback runs once when the agent exits, if Weave Net is started next
     * @param initialTargets the targets of {@link #others} with which the agent starts; empty if it starts with saved
     *     addresses instead
     * @param enforces whether this process enforces network policies
     * @param services the Service ranges, which the extension keeps up to date
     */
    AgentExtension extension(
            ListedPeer self,
            MembershipMarker membership,
            List<String> exposed,
            Step onNetwork,
            Step onRollback,
            Optional<List<String>> initialTargets,
            boolean enforces,
            ServiceRangeDiscovery services);

    /** Creates the services that run beside the agent of a secondary network. {@link #extension} has the details. */
    AgentExtension secondaryExtension(
            ListedPeer self, MembershipMarker membership, Optional<List<String>> initialTargets);

    /** A request to the API server. */
    interface Query<T> {
        T ask() throws IOException;
    }

    /** An action on the host's files. */
    interface Step {
        void run() throws IOException;
    }
}
