package io.fastdp.base.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Adjusts how a component of a {@link JsonRecord} appears in JSON. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface JsonMember {
    /** The member's name, if it differs from the component's. */
    String value() default "";

    /** Omits false, 0, and an empty string, collection or map, like Go's {@code omitempty}. The member may be missing. */
    boolean omitEmpty() default false;

    /** Writes an empty value as {@code null}, as Go writes a nil slice or pointer. The member may be missing. */
    boolean nullIfEmpty() default false;

    /** Places the members of this record in the enclosing object. An optional record is empty if all are missing. */
    boolean inline() default false;

    /** Rejects an object that lacks this list, although the list may be {@code null}. */
    boolean required() default false;

    /** Reads this member as {@link JsonField#asLenient} does, so that it cannot make the document unreadable. */
    boolean lenient() default false;

    /** Neither writes nor reads this component. It is empty in a record that was read. */
    boolean ignored() default false;

    /**
     * Writes an enum as its name in lower case, and tolerates the codes that a later version may add. An unknown code
     * reads as {@link #ifUnknown}. Without that, an optional code is empty, and a list skips the whole record.
     */
    boolean code() default false;

    /** The name of the constant that stands for an unknown {@link #code}. */
    String ifUnknown() default "";
}
