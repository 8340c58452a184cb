package io.fastdp.tests.lab.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the configurations of a class that depends on the data path or on encryption. The class runs in each of them.
 * On a method, it leaves the method out of the class's other configurations.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface RunsIn {
    Configuration[] value();
}
