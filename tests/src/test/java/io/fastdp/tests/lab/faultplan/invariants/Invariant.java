package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A condition that a cluster must reach by itself once all faults have ended. */
public interface Invariant {
    /**
     * Reports what is wrong at this moment.
     *
     * @throws IOException if something could not be read, which counts as a violation too
     */
    void check(Violations found) throws IOException;

    default Violations violations() {
        Violations found = new Violations();
        try {
            check(found);
        } catch (IOException | UncheckedIOException e) {
            found.add(Kind.NO_ANSWER, e.toString());
        }
        return found;
    }
}
