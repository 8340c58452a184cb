package io.fastdp.tests.lab.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Names a kernel on which {@code scripts/test --all}, or {@code --long} for the newest one, repeats a class with openvswitch. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface AlsoOnKernel {
    LabKernel value();
}
