package io.fastdp.kubernetes.watch;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.ObjectMeta;
import java.util.Map;

/**
 * A Kubernetes object as a watch reports it: its identity, resource version and selected fields.
 *
 * @param uid changes if an object is deleted and created again with the same name
 * @param version changes whenever the object does
 * @param fields the selected fields, which depend on the kind of object
 */
public record ClusterObject(ObjectName name, String uid, String version, Map<String, Object> fields) {
    /** Missing fields are empty. */
    public static ClusterObject of(JsonField object) {
        ObjectMeta metadata = ObjectMeta.of(object);
        return new ClusterObject(
                new ObjectName(metadata.namespace().intern(), metadata.name()),
                metadata.uid(),
                metadata.resourceVersion(),
                object.isObject() ? object.members() : Map.of());
    }

    /** Reads the fields as an object of the watched kind. */
    public <T> T as(Class<T> kind) {
        return JsonField.root(fields).asLenient(kind);
    }

    /** Whether it has a name, a uid and a version. */
    boolean isIdentified() {
        return !name.name().isEmpty() && !uid.isEmpty() && !version.isEmpty();
    }
}
