package io.fastdp.base.json;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Do not use in new code: {@code @JsonInclude(NON_EMPTY)} and {@link JsonLenient} replace it. */
@Retention(RetentionPolicy.RUNTIME)
public @interface JsonMember {
    boolean omitEmpty() default false;

    boolean lenient() default false;
}
