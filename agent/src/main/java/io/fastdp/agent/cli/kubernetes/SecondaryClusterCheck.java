package io.fastdp.agent.cli.kubernetes;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.cli.launch.KubeadmNetwork;
import io.fastdp.agent.kubernetes.KubernetesClusterClient;
import io.fastdp.agent.kubernetes.KubernetesClusterClient.Query;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks that a secondary network fits into a Kubernetes cluster. The cluster's primary network must not be fastdp or
 * Weave Net. The secondary's ranges must not overlap those of pods or Services, because a pod's route to its second
 * interface would capture their traffic.
 *
 * @param log receives what could not be checked
 */
record SecondaryClusterCheck(LaunchConfig.Ipam ipam, Consumer<String> log) {
    /** Checks what is known without a further request to the API server. */
    void checkKnown(KubeadmNetwork kubeadm, List<IpPrefix> statedServices, String serviceHost) throws FlagException {
        requireDisjoint("kubeadm's podSubnet", kubeadm.pods());
        requireDisjoint("the Service range", kubeadm.services());
        for (IpPrefix stated : statedServices) {
            requireDisjoint("the Service range", stated);
        }
        if (InetAddresses.isInetAddress(serviceHost)) {
            requireDisjoint("the API server's address", IpPrefix.host(InetAddresses.forString(serviceHost)));
        }
    }

    /** Checks the cluster's objects. */
    void check(KubernetesClusterClient cluster) throws FlagException, IOException {
        if (ask("whether fastdp is the primary network", cluster::hasPrimaryAgents)
                .orElse(false)) {
            throw FlagException.fatal("fastdp or Weave Net is the primary network of this cluster (the DaemonSet"
                    + " kube-system/weave-net exists), and a secondary network needs the same device names and ports."
                    + " Remove the secondary network: the primary one carries multicast too");
        }
        requireDisjoint(
                "a node's pod CIDR",
                ask("the nodes' pod CIDRs", cluster::podCidrs).orElse(List.of()));
        requireDisjoint(
                "the Service range",
                ask("the Service ranges", () -> cluster.serviceCidrs().orElse(List.of()))
                        .orElse(List.of()));
    }

    private <T> Optional<T> ask(String what, Query<T> query) throws IOException {
        try {
            return Optional.of(query.ask());
        } catch (ApiException e) {
            log.accept("starting without checking " + what + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private void requireDisjoint(String what, List<String> networks) throws FlagException {
        for (String text : networks) {
            try {
                requireDisjoint(what, IpPrefix.parse(text));
            } catch (IllegalArgumentException e) {
                log.accept("ignoring " + what + " \"" + text + "\": " + e.getMessage());
            }
        }
    }

    private void requireDisjoint(String what, IpPrefix theirs) throws FlagException {
        Optional<IpPrefix> ours = theirs.isIpv6()
                ? ipam.ipv6().map(range -> range.prefix())
                : ipam.range().map(range -> range.prefix());
        if (ours.isPresent()
                && (ours.get().contains(theirs.network())
                        || theirs.contains(ours.get().network()))) {
            throw FlagException.fatal("the secondary network's range " + ours.get() + " overlaps " + what + " " + theirs
                    + ": choose another with " + (theirs.isIpv6() ? "IPALLOC_RANGE6" : "IPALLOC_RANGE"));
        }
    }
}
