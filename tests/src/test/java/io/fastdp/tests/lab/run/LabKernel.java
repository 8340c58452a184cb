package io.fastdp.tests.lab.run;

import java.util.Locale;

/** A value for {@code scripts/lab --kernel}, whose help describes them. */
public enum LabKernel {
    HOST,
    ANY,
    AUTO,
    UML,
    FULL,
    FULL_GUEST,
    UML_FULL,
    QEMU,
    NEWEST;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
