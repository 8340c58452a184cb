package io.fastdp.cni;

import com.google.common.base.Ascii;
import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.Abridged;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Notices pods whose ADD fails again and again. The kubelet retries with a new container each time. Thread-safe. */
public final class RefusedPods {
    static final int MIN_FAILURES = 3;

    /** The kubelet retries several times in this time, unless the pod was deleted. */
    static final Duration LIFETIME = Duration.ofMinutes(2);

    private static final int MAX_PODS = 1024;
    private static final int MAX_NAMED = 3;
    private static final int MAX_REASON_LENGTH = 300;

    private final Map<PodInterface, Failures> failures;

    private record PodInterface(String pod, String name) {}

    private record Failures(int count, String lastReason) {}

    RefusedPods(Ticker ticker) {
        failures = CacheBuilder.newBuilder()
                .ticker(ticker)
                .maximumSize(MAX_PODS)
                .expireAfterWrite(LIFETIME)
                .<PodInterface, Failures>build()
                .asMap();
    }

    void onAdd(CniRequest request, CniResponse response) {
        request.pod().ifPresent(pod -> {
            PodInterface key = new PodInterface(pod.toString(), request.uncheckedInterfaceName());
            if (response.isSuccess()) {
                failures.remove(key);
            } else if (!response.error().isEmpty()) {
                Failures one = new Failures(1, Ascii.truncate(response.error(), MAX_REASON_LENGTH, "…"));
                failures.merge(key, one, (earlier, last) -> new Failures(earlier.count() + 1, last.lastReason()));
            }
        });
    }

    /** The last error of each such pod, by its namespace and name. */
    public NavigableMap<String, String> reasons() {
        NavigableMap<String, String> all = new TreeMap<>();
        failures.forEach((key, each) -> {
            if (each.count() >= MIN_FAILURES) {
                all.put(key.pod(), each.lastReason());
            }
        });
        return all;
    }

    /** One problem for all pods, so that the status still fits a screen. */
    public Optional<Problem> problem() {
        NavigableMap<String, String> all = reasons();
        return Optional.ofNullable(all.pollFirstEntry())
                .map(first -> "pod " + first.getKey() + " is refused again and again: " + first.getValue()
                        + (all.isEmpty() ? "" : "; also refused: " + Abridged.join(all.keySet(), MAX_NAMED)))
                .map(text -> new Problem(ProblemCode.PODS_REFUSED, LogMessageFormatter.singleLine(text)));
    }
}
