package io.fastdp.tests.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The releases that {@code scripts/test} builds before a lab starts, because building one needs the network. */
public final class Releases {
    /** The version that all releases before 0.4.0 report. */
    public static final String EARLIER_VERSION = "0.1.0-SNAPSHOT";

    private Releases() {}

    /** Returns a file of the release 88542840, from {@code scripts/lib/released-build}. */
    public static Path earlier(String name) {
        return builtFile("FASTDP_RELEASED_BUILD", name);
    }

    /**
     * Returns {@code bin/fastdp} of the release 290da586. Call it from the test class itself, because {@code
     * scripts/test} builds that release only if the source of a selected class has this method's name.
     */
    public static Path previousProgram() {
        return builtFile("FASTDP_PREVIOUS_BUILD", "bin/fastdp");
    }

    /** Like {@link #previousProgram}, for the latest release, which {@code scripts/lib/schedule-labs.sh} names. */
    public static Path latestProgram() {
        return builtFile("FASTDP_LATEST_BUILD", "bin/fastdp");
    }

    /** Returns {@code bin/fastdp} of the release 88542840, which only {@code scripts/bench} builds. */
    public static Path earlierProgram() {
        return builtFile("FASTDP_EARLIER_BUILD", "bin/fastdp");
    }

    /** Returns {@code bin/fastdp} of the release 19bd310c, which only {@code scripts/bench} builds. */
    public static Path unguardedProgram() {
        return builtFile("FASTDP_UNGUARDED_BUILD", "bin/fastdp");
    }

    private static Path builtFile(String variable, String name) {
        String directory = System.getenv(variable);
        assertThat(directory)
                .as("%s, which scripts/lib/released-build prints", variable)
                .isNotEmpty();
        return Path.of(directory, name);
    }

    /** Returns the clone in which {@code scripts/lib/trial-release} has released the working tree. */
    public static Path trialClone() {
        return Environment.installation().resolveSibling("target/trial-release");
    }

    /** Returns the version of the trial release. */
    public static String trialVersion() {
        try {
            return Files.readString(trialClone().resolve("dist/lib/version")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a file of the trial release. In its name, {@code VERSION} stands for the version. */
    public static Path trial(String name) {
        return trialClone().resolve("target/release").resolve(name.replace("VERSION", trialVersion()));
    }

    /** Returns Debian's name for this machine's architecture. */
    public static String architecture() {
        return Lab.shell("dpkg --print-architecture").orFail().output().strip();
    }
}
