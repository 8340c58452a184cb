package io.fastdp.tests.lab.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Marks a test that {@code .ci/run} repeats in the main configuration. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag(MainSmoke.TAG)
public @interface MainSmoke {
    String TAG = "main-smoke";
}
