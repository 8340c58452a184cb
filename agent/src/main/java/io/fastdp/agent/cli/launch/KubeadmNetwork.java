package io.fastdp.agent.cli.launch;

import com.google.common.base.Splitter;
import io.fastdp.agent.kubernetes.KubernetesClusterClient.Query;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The pod and service subnets in kubeadm's cluster configuration, from which the agent's IPv6 launch flags are derived.
 * The subnets are cached in a file, so that new pods get the same address families when the agent starts while the API
 * server is unreachable. Immutable.
 *
 * @param pods the CIDRs in {@code podSubnet}, as written there
 * @param services the CIDRs in {@code serviceSubnet}
 */
public record KubeadmNetwork(List<String> pods, List<String> services) {

    /** Parses a {@code ClusterConfiguration} or the cache file. */
    static KubeadmNetwork of(String configuration) {
        return new KubeadmNetwork(networks(configuration, "podSubnet"), networks(configuration, "serviceSubnet"));
    }

    /** Returns the IPv4 pod subnet of a {@code ClusterConfiguration}, or else the default range. */
    public static Cidr rangeOf(String configuration) {
        return Cidr.parse(of(configuration).pods().stream()
                        .filter(each -> !isIpv6(each))
                        .findFirst()
                        .orElse(LaunchFlag.IPALLOC_RANGE.defaultValue()))
                .network();
    }

    private static List<String> networks(String configuration, String key) {
        return Pattern.compile("(?m)^[^#\\n]*\\b" + key + "\"?:[ \\t]*[\"']?((?:[0-9a-fA-F:.]+/\\d+[ ,]*)*)")
                .matcher(configuration)
                .results()
                .limit(1)
                .flatMap(found -> Splitter.onPattern("[ ,]").omitEmptyStrings().splitToStream(found.group(1)))
                .toList();
    }

    /** Reads the subnets from the cluster. If the API server fails, logs the error and uses the cache file. */
    public static KubeadmNetwork read(Query<Optional<String>> configuration, String dbPrefix, Consumer<String> log)
            throws IOException {
        StateFile cache = new StateFile(AgentFile.KUBEADM_NETWORK.path(dbPrefix));
        KubeadmNetwork cached = of(cache.read()
                .map(content -> new String(content, StandardCharsets.UTF_8))
                .orElse(""));
        try {
            KubeadmNetwork found = of(configuration.ask().orElse(""));
            if (!found.equals(cached) && (found.hasIpv6() || cached.hasIpv6())) {
                cache.write(found.toString().getBytes(StandardCharsets.UTF_8));
            }
            return found;
        } catch (ApiException e) {
            log.accept("cannot read kubeadm's podSubnet, so "
                    + (cached.hasIpv6() ? "that of the last start is used: " : "IPv4 only is assumed: ")
                    + e.getMessage());
            return cached;
        }
    }

    private boolean hasIpv6() {
        return Stream.concat(pods.stream(), services.stream()).anyMatch(KubeadmNetwork::isIpv6);
    }

    private static boolean isIpv6(String network) {
        return network.contains(":");
    }

    /**
     * Returns the IPv6 flags that the operator has not set, and logs their effect on pods.
     *
     * @param given the operator's flags and variables
     */
    public List<String> flags(FlagValues given, Consumer<String> log) {
        List<String> flags = new ArrayList<>();
        if (!given.isGiven(LaunchFlag.IPALLOC_RANGE6)) {
            Optional<String> range =
                    pods.stream().filter(KubeadmNetwork::isIpv6).findFirst();
            Optional<String> fault = range.isEmpty()
                    ? Optional.of("kubeadm's podSubnet has no IPv6 prefix")
                    : faultOf(range.get(), given.number(LaunchFlag.MTU));
            if (fault.isPresent()) {
                log.accept("pods get no IPv6 addresses: " + fault.get() + "; IPALLOC_RANGE6 gives them a prefix");
                return flags;
            }
            log.accept("pods get IPv6 addresses from kubeadm's podSubnet, " + range.get());
            flags.add(LaunchFlag.IPALLOC_RANGE6.with(network(range.get())));
        } else if (given.nonBlank(LaunchFlag.IPALLOC_RANGE6).isEmpty()) {
            return flags;
        }
        List<String> families = pods.isEmpty() ? services : pods;
        if (!given.isGiven(LaunchFlag.IPV6_ONLY)
                && !families.isEmpty()
                && families.stream().allMatch(KubeadmNetwork::isIpv6)) {
            log.accept("pods get no IPv4 addresses, since kubeadm's networks have none");
            flags.add(LaunchFlag.IPV6_ONLY.dashed());
        }
        return flags;
    }

    /** Kubernetes ignores bits after the prefix. */
    private static IpPrefix network(String text) {
        return IpPrefix.parse(text).subnet();
    }

    /** Returns why the range cannot be used: the agent would not start, or could not attach pods. */
    private static Optional<String> faultOf(String range, int mtu) {
        if (mtu != 0 && mtu < Ipv6Range.MIN_MTU) {
            return Optional.of("their MTU is set to less than " + Ipv6Range.MIN_MTU);
        }
        if (!Sysctl.hasIpv6()) {
            return Optional.of("this kernel has no IPv6");
        }
        try {
            return Ipv6Range.validationError(network(range)).map(fault -> "kubeadm's podSubnet " + fault);
        } catch (IllegalArgumentException e) {
            return Optional.of("kubeadm's podSubnet " + range + " is not a valid CIDR");
        }
    }

    @Override
    public String toString() {
        return "podSubnet: " + String.join(",", pods) + "\nserviceSubnet: " + String.join(",", services) + "\n";
    }
}
