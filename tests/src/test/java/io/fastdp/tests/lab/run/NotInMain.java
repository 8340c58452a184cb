package io.fastdp.tests.lab.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Leaves a method out of the main configuration, whose password or flags change what it checks. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@RunsIn({Configuration.OPENVSWITCH, Configuration.VXLAN})
public @interface NotInMain {
    /** What the test depends on. */
    String value();
}
