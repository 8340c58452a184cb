package io.fastdp.base.json;

/**
 * Marks a record whose components are the members of a JSON object, so renaming a component changes a format.
 * {@link JsonWriter} writes the components in their order, and {@link JsonField#as} reads them and ignores unknown
 * members. {@link JsonMember} adjusts a single component.
 *
 * <p>A component is a string, boolean, int, long or double, another such record, or one of these:
 *
 * <ul>
 *   <li>An {@code Optional}, which is omitted if it is empty.
 *   <li>A {@code List}, {@code Set} or {@code Map}, which is empty if it is missing. It keeps the document's order.
 *   <li>An enum, an {@code InetAddress}, an {@code Instant}, or a type with a static method {@code parse(String)}. These
 *       are text, as {@code toString} returns it; an address is written in its shortest form.
 *   <li>A {@link JsonField}, which is passed through unchanged.
 *   <li>A {@link Custom} type.
 * </ul>
 */
public interface JsonRecord {
    /** A record whose members start with a capital letter, as those of Go programs do. */
    interface Capitalized extends JsonRecord {}

    /** A type that chooses its own JSON form. To be read, it needs a static method {@code fromJson(JsonField)}. */
    interface Custom {
        /** Returns the value to write instead of this one. */
        Object toJson();
    }
}
