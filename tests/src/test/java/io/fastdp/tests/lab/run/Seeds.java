package io.fastdp.tests.lab.run;

import io.fastdp.tests.lab.Environment;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the seeds of a random test. Each runs in a lab of its own, so that their waits overlap. The test reads its seed
 * from {@link Environment#seed}. Such a class belongs to {@code scripts/test --long} instead of {@code --all}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Seeds {
    int[] value();
}
