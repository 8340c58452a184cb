package io.fastdp.tests.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks the end-to-end test that represents its subject in {@code scripts/test}. {@code .ci/run} then runs the others.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag(Smoke.TAG)
public @interface Smoke {
    String TAG = "smoke";
}
