package io.fastdp.tests.queue;

import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.Set;

/** An entry of the queue: the selected tests of one class in one setting. */
record Unit(Class<?> test, Setting setting, Set<Need> needs) {

    /** What a lab is started with. Units with equal settings can share a lab. */
    record Setting(Configuration configuration, LabKernel kernel, Scope scope, OptionalInt seed) {
        /** Returns the directory for the logs and reports of this setting. */
        Path directory(Path reports) {
            return reports.resolve(
                    configuration + "-on-" + kernel + (seed.isPresent() ? "-seed-" + seed.getAsInt() : ""));
        }
    }

    /** Returns the class's name, with the seed if there is one. */
    String name() {
        return test.getSimpleName()
                + (setting.seed().isPresent() ? "/" + setting.seed().getAsInt() : "");
    }

    Path directory(Path reports) {
        return setting.directory(reports).resolve(test.getSimpleName());
    }

    /** Whether both units can use the same running {@link SharedPair}. */
    boolean sharesPairWith(Unit other) {
        SharedPair pair = test.getAnnotation(SharedPair.class);
        return pair != null && pair.equals(other.test.getAnnotation(SharedPair.class));
    }

    /** Identifies the unit on every machine. */
    @Override
    public String toString() {
        return name() + " " + setting.configuration() + " " + setting.kernel() + " " + setting.scope();
    }
}
