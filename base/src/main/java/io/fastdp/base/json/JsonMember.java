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
}
