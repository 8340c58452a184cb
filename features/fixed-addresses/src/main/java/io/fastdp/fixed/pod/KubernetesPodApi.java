package io.fastdp.fixed.pod;

import com.google.common.hash.Hashing;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.WarningEvent;
import io.fastdp.kubernetes.objects.KubeVirt;
import io.fastdp.kubernetes.objects.ObjectMeta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The real {@link PodApi}. Its table is a ConfigMap in {@code kube-system}. */
public record KubernetesPodApi(ApiServerClient api) implements PodApi {
    static final String TABLE = "fastdp-fixed-addresses";

    private static final String STATEFUL_SET = "statefulset.kubernetes.io/pod-name";
    private static final Pattern ORDINAL = Pattern.compile(".*-(\\d{1,9})");

    @Override
    public Optional<Pod> pod(String namespace, String name) throws IOException {
        return api.pod(namespace, name).map(pod -> {
            ObjectMeta metadata = pod.metadata();
            Matcher suffix = ORDINAL.matcher(name);
            boolean isReplica = name.equals(metadata.labels().get(STATEFUL_SET)) && suffix.matches();
            return new Pod(
                    new PodRef(namespace, name, pod.uidOnNode()),
                    metadata.uid(),
                    metadata.annotations(),
                    isReplica ? OptionalInt.of(Integer.parseInt(suffix.group(1))) : OptionalInt.empty(),
                    pod.hasTerminated(),
                    KubeVirt.instanceOf(metadata)
                            .map(uid -> new Guest(uid, metadata.labels().containsKey(KubeVirt.MIGRATION_LABEL))));
        });
    }

    @Override
    public String allowed(String namespace) throws IOException {
        return api.namespace(namespace).map(it -> it.annotations().get(ALLOWED)).orElse("");
    }

    @Override
    public Table table() throws IOException {
        try {
            return api.configMap(TABLE)
                    .map(map -> new Table(map.metadata().resourceVersion(), map.data()))
                    .orElseGet(() -> new Table("", Map.of()));
        } catch (ApiException e) {
            throw explained(e);
        }
    }

    @Override
    public boolean compareAndSet(Table read, String address, String entry) throws IOException {
        try {
            return api.compareAndSet(TABLE, read.version(), address, entry);
        } catch (ApiException e) {
            throw explained(e);
        }
    }

    private static IOException explained(ApiException failure) {
        return failure.isForbidden()
                ? new Refusal(
                        Refusal.Reason.NO_PERMISSION,
                        "fastdp may not use the ConfigMap kube-system/" + TABLE
                                + ", which records the fixed addresses: apply the manifest of this release")
                : failure;
    }

    /** Creates an event on a pod, unless it has one with this text. */
    public void report(Pod pod, Refusal refusal, String node) throws ApiException {
        String text = String.valueOf(refusal.getMessage());
        PodRef ref = pod.ref();
        String event =
                "fastdp." + pod.objectUid() + "." + Hashing.murmur3_32_fixed().hashString(text, StandardCharsets.UTF_8);
        WarningEvent.Subject subject =
                new WarningEvent.Subject("v1", "Pod", ref.namespace(), ref.name(), pod.objectUid());
        try {
            api.warn(new WarningEvent(event, subject, refusal.reason().code(), text, node), Instant.now());
        } catch (ApiException e) {
            if (!e.isConflict()) {
                throw e;
            }
        }
    }
}
