package io.fastdp.agent.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.kubernetes.KubernetesClusterClient.Query;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.addressing.ServiceRanges;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.objects.ServiceCidrObject;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.kubernetes.watch.WatchedResource;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns which Service ranges of the Kubernetes cluster overlap the pods' range (ADR 48). Thread-safe.
 *
 * <p>The source is the operator, or else the cluster's ServiceCIDR objects. While those cannot be read, it is kubeadm's
 * configuration together with the ranges that an earlier start has saved. If none of the ranges contains the address of
 * the Service {@code kubernetes}, a range around that address is assumed.
 */
public final class ServiceRangeDiscovery {

    private static final String FORMAT = "version 1";

    /** An assumed range has at most 2^16 addresses, as on k3s and RKE2. */
    private static final int MAX_ASSUMED_BITS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(ServiceRangeDiscovery.class);

    private final LaunchConfig.Ipam ipam;
    private final StateFile file;
    private final Optional<InetAddress> apiService;

    private List<IpPrefix> saved;
    private ServiceRanges current = ServiceRanges.NONE;
    private boolean isFixed;

    /** Also those that do not overlap with the pods' range. */
    private volatile List<IpPrefix> everyRange = List.of();

    private Consumer<ServiceRanges> listener = ranges -> {};

    /** @param serviceHost the value of {@code KUBERNETES_SERVICE_HOST} */
    public ServiceRangeDiscovery(LaunchConfig.Ipam ipam, String dbPrefix, String serviceHost) {
        this.ipam = ipam;
        this.file = new StateFile(AgentFile.SERVICE_RANGES.path(dbPrefix));
        this.apiService =
                Optional.of(serviceHost).filter(InetAddresses::isInetAddress).map(InetAddresses::forString);
        List<String> lines = file.read()
                .map(content -> new String(content, UTF_8).lines().toList())
                .orElse(List.of());
        this.saved = lines.indexOf(FORMAT) == 0 ? parse(lines.subList(1, lines.size())) : List.of();
    }

    /** Uses the ranges that the operator has stated, and no others. */
    public synchronized void fix(List<IpPrefix> stated) {
        isFixed = true;
        everyRange = List.copyOf(stated);
        current = ServiceRanges.of(stated, ipam);
    }

    /**
     * Reads the ranges from the cluster, or uses the fallback.
     *
     * @param serviceCidrs see {@link KubernetesClusterClient#serviceCidrs}
     * @param kubeadm the CIDRs of kubeadm's {@code serviceSubnet}
     */
    public synchronized void read(Query<Optional<List<String>>> serviceCidrs, List<String> kubeadm) throws IOException {
        try {
            Optional<List<String>> listed = serviceCidrs.ask();
            if (listed.isEmpty()) {
                // kubeadm's configuration is also empty if it could not be read.
                learn(kubeadm.isEmpty() ? saved : parse(kubeadm), "Kubernetes lists them only since 1.33");
            } else if (listed.get().isEmpty()) {
                useFallback(kubeadm, "the cluster has no ServiceCIDR object");
            } else {
                learn(parse(listed.get()), "");
            }
        } catch (ApiException e) {
            if (e.isForbidden()) {
                LOG.info(
                        "The agent's role does not grant list and watch on servicecidrs, so added Service ranges are not noticed");
            }
            useFallback(kubeadm, String.valueOf(e.getMessage()));
        }
    }

    /** Uses what is known without the ServiceCIDR objects, until the watch lists them. */
    public synchronized void useFallback(List<String> kubeadm, String why) {
        List<IpPrefix> known = new ArrayList<>(saved);
        known.addAll(parse(kubeadm));
        learn(known, why);
    }

    /** The ranges that are known so far. */
    public synchronized ServiceRanges current() {
        return current;
    }

    /** Whether an address is in any Service range. Does not block. */
    boolean contains(InetAddress address) {
        return everyRange.stream().anyMatch(range -> range.contains(address));
    }

    /** Passes the ranges to a listener, at once and after each change. It replaces an earlier listener. */
    public synchronized void follow(Consumer<ServiceRanges> next) {
        listener = next;
        next.accept(current);
    }

    /** Follows the ServiceCIDR objects until the watch is closed. */
    synchronized void watch(ClusterWatch watch) {
        if (!isFixed && ipam.range().isPresent()) {
            watch.watch(WatchedResource.serviceCidrs(), new Watcher());
        }
    }

    /** @param whyUnlisted why these are not the ranges of the ServiceCIDR objects; empty if they are */
    private synchronized void learn(List<IpPrefix> known, String whyUnlisted) {
        List<IpPrefix> all = new ArrayList<>(known);
        Optional<IpPrefix> assumed = apiService
                .filter(address -> !whyUnlisted.isEmpty() && known.stream().noneMatch(range -> range.contains(address)))
                .map(ServiceRangeDiscovery::assumedRange);
        everyRange = Stream.concat(known.stream(), assumed.stream()).toList();
        assumed.filter(range -> !ServiceRanges.of(List.of(range), ipam).equals(ServiceRanges.NONE))
                .ifPresent(range -> {
                    LOG.warn(
                            "The Service ranges are unknown ({}); assuming {} from KUBERNETES_SERVICE_HOST. If that is wrong, set SERVICE_CIDRS",
                            whyUnlisted,
                            range);
                    all.add(range);
                });
        current = ServiceRanges.of(all, ipam);
        listener.accept(current);
        save(ServiceRanges.of(known, ipam).overlapping());
    }

    /** The Service {@code kubernetes} has the first address of its range, so the range starts just before it. */
    static IpPrefix assumedRange(InetAddress first) {
        int zeros = InetAddresses.toBigInteger(first).subtract(BigInteger.ONE).getLowestSetBit();
        int hostBits = Math.clamp(zeros, 0, MAX_ASSUMED_BITS);
        return new IpPrefix(first, IpPrefix.host(first).length() - hostBits).subnet();
    }

    private void save(List<IpPrefix> ranges) {
        if (ranges.equals(saved)) {
            return;
        }
        try {
            file.write(ranges.stream()
                    .map(range -> range + "\n")
                    .collect(Collectors.joining("", FORMAT + "\n", ""))
                    .getBytes(UTF_8));
            saved = ranges;
        } catch (IOException e) {
            LOG.warn(
                    "Cannot save the Service ranges in {} for a start without the API server: {}",
                    file.path(),
                    e.toString());
        }
    }

    private static List<IpPrefix> parse(List<String> cidrs) {
        List<IpPrefix> ranges = new ArrayList<>();
        for (String text : cidrs) {
            try {
                ranges.add(IpPrefix.parse(text));
            } catch (IllegalArgumentException e) {
                LOG.warn("Ignoring the Service range \"{}\": {}", text, e.getMessage());
            }
        }
        return ranges;
    }

    /** Collects the ServiceCIDR objects. Confined to the watch's thread. */
    private final class Watcher implements WatchListener {
        private final Map<ObjectName, List<IpPrefix>> objects = new HashMap<>();
        private boolean isListed;

        @Override
        public void added(ClusterObject object) {
            objects.put(
                    object.name(),
                    parse(object.as(ServiceCidrObject.class).spec().cidrs()));
            publish();
        }

        @Override
        public void deleted(ObjectName name) {
            objects.remove(name);
            publish();
        }

        @Override
        public void listed() {
            isListed = true;
            publish();
        }

        /** Every cluster has a range. Without an object, the API server is about to create the default one. */
        private void publish() {
            if (isListed && !objects.isEmpty()) {
                learn(objects.values().stream().flatMap(List::stream).toList(), "");
            }
        }
    }
}
