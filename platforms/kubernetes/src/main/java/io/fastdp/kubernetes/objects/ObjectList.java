package io.fastdp.kubernetes.objects;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.util.List;

/** One page of a list of Kubernetes objects of any kind. Immutable. */
public record ObjectList(Metadata metadata, JsonField items) implements JsonRecord {
    /** The token of the next page is empty on the last one. */
    public record Metadata(
            String resourceVersion,
            @JsonProperty("continue") String next) implements JsonRecord {}

    public <T> List<T> itemsAs(Class<T> kind) {
        return items.asLenientList(kind);
    }
}
