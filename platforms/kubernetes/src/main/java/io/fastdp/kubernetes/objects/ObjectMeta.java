package io.fastdp.kubernetes.objects;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The metadata of a Kubernetes object. Immutable. */
public record ObjectMeta(
        String namespace,
        String name,
        String uid,
        String resourceVersion,
        Map<String, String> labels,
        Map<String, String> annotations,
        Optional<Instant> creationTimestamp,
        Optional<String> deletionTimestamp,
        List<Owner> ownerReferences)
        implements JsonRecord {
    /** An object in the same namespace to which this one belongs. */
    public record Owner(String apiVersion, String kind, String name, String uid, boolean controller)
            implements JsonRecord {}

    /** Reads the metadata of an object of any kind. */
    public static ObjectMeta of(JsonField object) {
        return object.get("metadata").asLenient(ObjectMeta.class);
    }
}
