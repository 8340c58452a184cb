package io.fastdp.base.json;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Reads a record's component as {@link JsonField#asLenient} does, so that it cannot make the document unreadable. */
@Retention(RetentionPolicy.RUNTIME)
public @interface JsonLenient {}
