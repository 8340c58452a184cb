package io.fastdp.fixed;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.pod.PodApi;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles static pods without a mirror pod. The kubelet runs them even if the API server refuses the mirror, so their
 * annotations may never be known. Thread-safe.
 */
final class StaticPods {
    /** The time in which a kubelet normally creates the mirror pod. */
    static final Duration MIRROR_TIMEOUT = Duration.ofSeconds(15);

    static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    /** The kubelet hashes the manifest, whereas the API server's uids have dashes. */
    private static final Pattern STATIC_UID = Pattern.compile("[0-9a-f]{32}");

    private static final int MAX_REMEMBERED = 1024;
    private static final Logger LOG = LoggerFactory.getLogger(StaticPods.class);

    private final PodApi cluster;
    private final OpenProblems problems;
    private final Supplier<Duration> clock;
    private final Map<PodRef, Duration> missingSince = CacheBuilder.newBuilder()
            .maximumSize(MAX_REMEMBERED)
            .expireAfterAccess(Duration.ofMinutes(5))
            .<PodRef, Duration>build()
            .asMap();

    /** When to look again for the mirror of a running pod. */
    private final Map<PodRef, Duration> nextCheck = new HashMap<>();

    /** The running pods whose mirror has been seen. */
    private final Set<PodRef> mirrored = new HashSet<>();

    StaticPods(PodApi cluster, OpenProblems problems, Supplier<Duration> clock) {
        this.cluster = cluster;
        this.problems = problems;
        this.clock = clock;
    }

    /** Reads the pod of this name from the API server, and notes since when it has answered nothing but "not found". */
    Optional<PodApi.Pod> read(PodRef pod) throws IOException {
        Duration since = missingSince.remove(pod);
        Optional<PodApi.Pod> found = cluster.pod(pod.namespace(), pod.name());
        if (found.isEmpty() && isStatic(pod)) {
            missingSince.put(pod, since == null ? clock.get() : since);
        }
        return found;
    }

    /** Whether the pod is static, and has waited long enough for its mirror. */
    boolean lacksMirror(PodRef pod) {
        Duration since = missingSince.get(pod);
        return since != null && clock.get().minus(since).compareTo(MIRROR_TIMEOUT) >= 0;
    }

    /** Reports those of the pods with ordinary addresses whose mirror turns out to ask for a fixed one. Does not block. */
    synchronized void examine(Set<PodRef> ordinary, Executor threads) {
        Sets.difference(mirrored, ordinary).forEach(pod -> problems.resolve(cause(pod)));
        mirrored.retainAll(ordinary);
        nextCheck.keySet().retainAll(ordinary);
        Duration now = clock.get();
        for (PodRef pod : ordinary) {
            if (isStatic(pod)
                    && !mirrored.contains(pod)
                    && nextCheck.getOrDefault(pod, now).compareTo(now) <= 0) {
                nextCheck.put(pod, now.plus(CHECK_INTERVAL));
                threads.execute(() -> checkMirror(pod));
            }
        }
    }

    private void checkMirror(PodRef pod) {
        try {
            read(pod).filter(mirror -> mirror.ref().isSame(pod)).ifPresent(mirror -> onMirror(pod, mirror));
        } catch (IOException e) {
            LOG.debug("Cannot read the mirror of static pod {}: {}", pod, e.getMessage());
        }
    }

    private synchronized void onMirror(PodRef pod, PodApi.Pod mirror) {
        if (nextCheck.remove(pod) != null) {
            mirrored.add(pod);
            if (!mirror.annotations().getOrDefault(PodApi.ADDRESS, "").isBlank()) {
                String text = "static pod " + pod
                        + " asks for a fixed address, but got an ordinary one before its annotation was known";
                LOG.warn("The {}", text);
                problems.report(cause(pod), ProblemCode.FIXED_ADDRESS_MISSED, text);
            }
        }
    }

    private static boolean isStatic(PodRef pod) {
        return !pod.name().isEmpty() && STATIC_UID.matcher(pod.uid()).matches();
    }

    private static String cause(PodRef pod) {
        return "static pod " + pod.uid();
    }
}
