package io.fastdp.fixed;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.BridgePorts;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.pod.PodApi;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detaches a container whose pod was deleted by force, once its fixed address has gone to another pod. The source guard cuts
 * such a container off at once, but would return the address to it later. Confined to one thread; never blocks.
 */
final class StaleContainers {
    private static final Logger LOG = LoggerFactory.getLogger(StaleContainers.class);

    private static final Duration INTERVAL = Duration.ofSeconds(3);

    private final PodApi cluster;
    private final BridgePorts ports;
    private final Executor threads;
    /** The ports about which the API server is being asked, or has just been asked. */
    private final Set<LinkIndex> examined = ConcurrentHashMap.newKeySet();

    StaleContainers(PodApi cluster, BridgePorts ports, Executor threads) {
        this.cluster = cluster;
        this.ports = ports;
        this.threads = threads;
    }

    /** @param uids the pods that have each address, on all nodes */
    void examine(
            List<Attachment> containers,
            Function<Attachment, Set<Inet4Address>> addresses,
            Map<Inet4Address, Set<String>> uids) {
        for (Attachment each : containers) {
            // The source guard hides the MAC address of a container that it has cut off.
            boolean isContested = each.mac().isZero()
                    || addresses.apply(each).stream()
                            .anyMatch(address ->
                                    uids.getOrDefault(address, Set.of()).size() > 1);
            Optional<PodRef> pod = each.pod().filter(it -> !it.name().isEmpty());
            if (isContested && pod.isPresent() && examined.add(each.hostIndex())) {
                threads.execute(() -> detachIfGone(each, pod.get()));
            }
        }
    }

    private void detachIfGone(Attachment container, PodRef pod) {
        try {
            if (cluster.living(pod).isEmpty()) {
                if (container.guest().isPresent()) {
                    LOG.info("Detaching the launcher pod {}, which has ended", pod);
                } else {
                    LOG.warn("Detaching the container of the deleted pod {}, because another pod has its address", pod);
                }
                // The identifier names one sandbox, whereas a port's name can be reused.
                container.identifier().ifPresent(ports::removeInterfaces);
            }
        } catch (IOException e) {
            LOG.debug("Cannot find out whether pod {} still exists: {}", pod, e.getMessage());
        } finally {
            CompletableFuture.delayedExecutor(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> examined.remove(container.hostIndex()));
        }
    }
}
