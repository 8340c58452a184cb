package io.fastdp.kubernetes.objects;

import io.fastdp.base.json.JsonRecord;
import java.util.List;

/** A Kubernetes ServiceCIDR. Immutable. */
public record ServiceCidrObject(Spec spec) implements JsonRecord {
    public record Spec(List<String> cidrs) implements JsonRecord {}
}
