package io.fastdp.tests.lab.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a class that does not depend on the data path. It usually runs in {@link Configuration#VXLAN}, because that works
 * on the machine's own kernel, which is several times as fast as any other.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface AnyConfiguration {
    /** Whether {@code scripts/test --all} repeats the class in the main configuration. One that starts no agent gains nothing. */
    boolean repeatedInMain() default true;
}
