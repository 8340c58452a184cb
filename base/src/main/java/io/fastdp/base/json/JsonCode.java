package io.fastdp.base.json;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Writes a record's enum as its name in lower case, and tolerates the codes that a later version may add. */
@Retention(RetentionPolicy.RUNTIME)
public @interface JsonCode {
    /** The constant for an unknown code. Without one, an optional code is empty, and a list skips the whole record. */
    String ifUnknown() default "";
}
