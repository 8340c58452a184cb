package io.fastdp.base.json;

/**
 * Marks a record that Jackson binds to a JSON object, so renaming a component changes a format. Unknown members are
 * ignored. A member may be missing or null only if it is an {@code Optional}, a collection, a map or a {@link
 * JsonField}, or has {@code @JsonInclude} or {@link JsonLenient}. {@link RecordIntrospector} describes unmarked types.
 */
public interface JsonRecord {
    /** A record whose members start with a capital letter, as those of Go programs do. */
    interface Capitalized extends JsonRecord {}
}
