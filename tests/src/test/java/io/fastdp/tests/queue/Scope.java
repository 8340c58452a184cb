package io.fastdp.tests.queue;

import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.MainSmoke;
import java.util.Locale;

/** Which tests of a class run. */
enum Scope {
    SMOKE(Smoke.TAG + " & !" + Thorough.TAG),
    /** The usual tests that are not smoke tests. */
    REST("!" + Smoke.TAG + " & !" + Thorough.TAG),
    MAIN_SMOKE(MainSmoke.TAG + " & !" + Thorough.TAG),
    USUAL("!" + Thorough.TAG),
    /** All tests, with their usual numbers of cases. */
    WHOLE("any() | none()"),
    /** All tests, with as many cases as they offer. */
    THOROUGH("any() | none()");

    private final String tags;

    Scope(String tags) {
        this.tags = tags;
    }

    /** Returns JUnit's tag expression. */
    String tags() {
        return tags;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
