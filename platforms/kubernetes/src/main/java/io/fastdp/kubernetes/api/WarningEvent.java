package io.fastdp.kubernetes.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.kubernetes.api.ApiServerClient.NewObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * A Kubernetes Event of type Warning about an object, as {@code kubectl get events} shows it in the object's namespace.
 * Immutable.
 *
 * @param event the name of the Event; the cluster keeps one per name for an hour, so the same warning from several
 *     nodes appears once
 * @param object the object that the warning is about
 * @param reason a one-word reason code
 * @param text the message for the operator
 * @param node the node that reports it
 */
public record WarningEvent(String event, Subject object, String reason, String text, String node) {
    /** The longest text that the API server accepts. */
    private static final int MAX_TEXT_LENGTH = 1024;

    /**
     * The involved object.
     *
     * @param version its API version, with the group
     * @param uid may be empty if it is not known
     */
    public record Subject(
            @JsonProperty("apiVersion") String version,
            String kind,
            String namespace,
            String name,
            @JsonInclude(NON_EMPTY) String uid)
            implements JsonRecord {}

    private record Source(String component, String host) implements JsonRecord {}

    private record Event(
            @JsonUnwrapped NewObject header,
            Subject involvedObject,
            String type,
            String reason,
            String message,
            Source source,
            Instant firstTimestamp,
            Instant lastTimestamp,
            int count)
            implements JsonRecord {}

    /** The namespace of the Event. Kubernetes wants those about cluster-scoped objects in {@code default}. */
    String namespace() {
        return object.namespace().isEmpty() ? "default" : object.namespace();
    }

    JsonRecord toJson(Instant now) {
        Instant time = now.truncatedTo(ChronoUnit.SECONDS);
        String message = text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH - 1) + "…";
        NewObject header = NewObject.of("Event", namespace(), event);
        return new Event(header, object, "Warning", reason, message, new Source("fastdp", node), time, time, 1);
    }
}
