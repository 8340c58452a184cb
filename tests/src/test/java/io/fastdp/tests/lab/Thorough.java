package io.fastdp.tests.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks slow tests, such as random faults, floods and additional cases. They run only with {@code scripts/test --all} or {@code --long},
 * or when their class is named.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag(Thorough.TAG)
public @interface Thorough {
    String TAG = "thorough";
}
