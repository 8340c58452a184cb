package io.fastdp.guests;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.GuestPort;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.objects.KubeVirt;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the launcher pods whose ports are not active, until KubeVirt marks them as running the guest. With the binding {@code
 * masquerade}, the guest's RARP ends inside the pod, so this is the only sign of its arrival. The source pod then keeps the
 * addresses until it ends, and each of its frames takes the MAC address back, which leaves the target's port vacant. The thread
 * {@code fastdp-guests} starts with the first such pod. Thread-safe.
 */
final class MigrationTargets implements AttachedContainers.Listener, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationTargets.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration IDLE = Duration.ofHours(1);

    private final ApiServerClient api;
    private final Consumer<LinkIndex> onArrival;
    private final SupervisedLoop loop;
    private volatile List<Attachment> waiting = List.of();
    private boolean isStarted;

    /** @param onArrival is called with a port again and again, until it is active */
    MigrationTargets(ApiServerClient api, OpenProblems problems, Consumer<LinkIndex> onArrival) {
        this.api = api;
        this.onArrival = onArrival;
        this.loop = new SupervisedLoop("guests", "Cannot follow the migration of guests", problems);
    }

    /** Leaves out the ports without a fixed address, because an agent of a secondary network may not read pods. */
    @Override
    public synchronized void listed(List<Attachment> all) {
        waiting = all.stream()
                .filter(each -> each.pod().isPresent()
                        && each.guest()
                                .filter(guest ->
                                        !guest.isActive() && !guest.addresses().isEmpty())
                                .isPresent())
                .toList();
        if (!waiting.isEmpty() && !isStarted) {
            isStarted = true;
            loop.start(this::run, failure -> {});
        }
        if (!waiting.isEmpty()) {
            loop.wake();
        }
    }

    private void run() throws InterruptedException {
        while (loop.nextRound()) {
            List<Attachment> targets = waiting;
            for (Attachment each : targets) {
                if (runsGuest(each.pod().orElseThrow(), each.guest().orElseThrow())) {
                    onArrival.accept(each.hostIndex());
                }
            }
            if (targets.isEmpty()) {
                loop.awaitChange(IDLE);
            } else {
                loop.pause(INTERVAL);
            }
        }
    }

    private boolean runsGuest(PodRef ref, GuestPort port) {
        try {
            Optional<PodObject> marked = api.pod(ref.namespace(), ref.name())
                    .filter(pod -> ref.isSame(new PodRef(ref.namespace(), ref.name(), pod.uidOnNode())))
                    .filter(pod -> pod.metadata().annotations().containsKey(KubeVirt.TARGET_READY_ANNOTATION));
            return marked.isPresent() && (port.isOnStandby() || isTarget(ref, marked.get()));
        } catch (ApiException e) {
            // The watches report an unreachable API server.
            LOG.debug("Cannot read the launcher pod {}: {}", ref, e.getMessage());
            return false;
        }
    }

    /** A pod keeps its mark, so the source of the next migration has one too. */
    private boolean isTarget(PodRef ref, PodObject pod) throws ApiException {
        Optional<String> instance = KubeVirt.instanceOf(pod.metadata());
        return instance.isPresent()
                && KubeVirt.isTargetAmong(
                        ref.name(), api.labelledPods(ref.namespace(), KubeVirt.INSTANCE_LABEL, instance.get()));
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
