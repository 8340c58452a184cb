package io.fastdp.diagnostics.report;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.google.common.collect.ImmutableMap;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.util.Map;
import java.util.Optional;

/**
 * The members that features add to a JSON object of the core. Each is read by its {@link Section}. Immutable.
 *
 * @param members records where they were made, and parsed JSON where they were received
 */
public record Sections(@JsonAnyGetter @JsonAnySetter Map<String, JsonField> members) implements JsonRecord {
    public static final Sections NONE = new Sections(Map.of());

    public Sections {
        members = ImmutableMap.copyOf(members);
    }

    public Sections and(Sections more) {
        return new Sections(ImmutableMap.<String, JsonField>builder()
                .putAll(members)
                .putAll(more.members)
                .buildOrThrow());
    }

    /**
     * Returns the section, if the agent has sent it.
     *
     * @throws IllegalArgumentException if the member is malformed
     */
    public <R> Optional<R> get(Section<R> section) {
        JsonField member = members.get(section.key());
        if (member == null) {
            return Optional.empty();
        }
        if (section.type().isInstance(member.value())) {
            return Optional.of(section.type().cast(member.value()));
        }
        // The object around the value puts the section's key into an error's path.
        return JsonField.root(Map.of(section.key(), member.value()))
                .get(section.key())
                .optional(field -> field.as(section.type()));
    }
}
