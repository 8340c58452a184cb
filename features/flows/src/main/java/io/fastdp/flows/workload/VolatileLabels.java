package io.fastdp.flows.workload;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import io.fastdp.flows.history.FlowEnd;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Recognises the labels and names that change with a workload's next release or run. Pure. */
public final class VolatileLabels {
    /** The keys are matched without their prefix, in lower case, and with a hyphen between their words. */
    private static final Pattern RELEASE_KEY =
            Pattern.compile("(.*-)?(version|chart|rev|revision|commit|sha|sha1|sha256|hash"
                    + "|digest|checksum|generation|build|tag|timestamp|date|uid|uuid|instance-name)");

    private static final Pattern RUN_KEY = Pattern.compile("(.*-)?(attempt|number|job-name|map-index|completed"
            + "|(run|job|exec|execution|build|request)-id)|.+-run|workflow|pod|airflow-worker|spark-app-selector");

    /** A version number, a commit, a date or a timestamp, a hash, or a UUID. */
    private static final Pattern IDENTIFIER = Pattern.compile(
            "v?\\d+\\.\\d.*|(?=.*\\d)(?=.*[a-f])[0-9a-f]{7,}" + "|.*(\\d{8}|\\d{4}-\\d\\d-\\d\\d|[0-9a-f]{12}).*");

    /** A counter, a random suffix or a template hash of Kubernetes, or another random string. */
    private static final Pattern GENERATED_PART = Pattern.compile(
            "\\d{4,}|[bcdfghjklmnpqrstvwxz2456789]{5}|[bcdfghjklmnpqrstvwxz2456789]{8,10}|(?=(.*\\d[a-z]){2})[a-z0-9]{7,}");

    private static final Pattern WORD_BOUNDARY = Pattern.compile("[._]|(?<=[a-z])(?=[A-Z])");

    /** Thousands of workloads share a few keys, and the patterns are slow. */
    private static final Map<String, Boolean> JUDGED_KEYS = new ConcurrentHashMap<>();

    private static final int MAX_JUDGED_KEYS = 1000;

    private VolatileLabels() {}

    /** Judges a label by its key and value alone. */
    public static boolean isVolatile(String key, String value) {
        return isVolatileKey(key) || IDENTIFIER.matcher(value).matches();
    }

    private static boolean isVolatileKey(String key) {
        Boolean known = JUDGED_KEYS.get(key);
        if (known != null) {
            return known;
        }
        String words = words(key);
        boolean isVolatile =
                RELEASE_KEY.matcher(words).matches() || RUN_KEY.matcher(words).matches();
        if (JUDGED_KEYS.size() < MAX_JUDGED_KEYS) {
            JUDGED_KEYS.put(key, isVolatile);
        }
        return isVolatile;
    }

    /** Whether a label's key shows that its pod is one of several runs. */
    static boolean marksRun(String key) {
        return RUN_KEY.matcher(words(key)).matches();
    }

    private static String words(String key) {
        return Ascii.toLowerCase(
                WORD_BOUNDARY.matcher(key.substring(key.indexOf('/') + 1)).replaceAll("-"));
    }

    /** Returns a pod's other labels. A label that repeats a generated name, as Knative's {@code app} does, is volatile too. */
    static Map<String, String> lasting(FlowEnd pod) {
        Map<String, String> lasting = new TreeMap<>();
        Set<String> changing = new HashSet<>(pod.isRun() ? Set.of(pod.name()) : Set.of());
        pod.labels().forEach((key, value) -> {
            if (isVolatile(key, value)) {
                changing.add(value);
            } else {
                lasting.put(key, value);
            }
        });
        lasting.values()
                .removeIf(value -> changing.contains(value) && !stem(value).equals(value));
        return lasting;
    }

    /** Returns a name without its generated parts. The first part always stays. */
    static String stem(String name) {
        List<String> parts = new ArrayList<>(Splitter.on('-').splitToList(name));
        parts.subList(1, parts.size()).removeIf(GENERATED_PART.asMatchPredicate());
        return String.join("-", parts);
    }
}
