package io.fastdp.kubernetes.objects;

import io.fastdp.base.json.JsonRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A Kubernetes Node. Immutable. */
public record NodeObject(ObjectMeta metadata, Spec spec, Status status) implements JsonRecord {
    public record Spec(List<String> podCIDRs, List<Taint> taints) implements JsonRecord {}

    public record Taint(String key) implements JsonRecord {}

    public record Status(List<Address> addresses, List<Condition> conditions) implements JsonRecord {}

    public record Address(String type, String address) implements JsonRecord {}

    public record Condition(String type, String status, String message, Optional<Instant> lastTransitionTime)
            implements JsonRecord {}

    /** Returns a condition, whose status is empty if the node does not have it. */
    public Condition condition(String type) {
        return status.conditions().stream()
                .filter(each -> each.type().equals(type))
                .findFirst()
                .orElse(new Condition(type, "", "", Optional.empty()));
    }
}
