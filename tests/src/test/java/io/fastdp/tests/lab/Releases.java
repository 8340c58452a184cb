package io.fastdp.tests.lab;

import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The releases that {@code scripts/test} builds before a lab starts, because building one needs the network. */
public final class Releases {
    private Releases() {}

    /** Returns a file of {@link Need#LATEST_ARTIFACTS}. */
    public static Path latest(String name) {
        return Need.LATEST_ARTIFACTS.location().resolve(name);
    }

    /** Returns the version of {@link Need#LATEST_RELEASE}. */
    public static String latestVersion() {
        return versionOf(Need.LATEST_RELEASE.location());
    }

    /** Returns the launcher of a release, such as {@link Need#LATEST_RELEASE}. */
    public static Path program(Need release) {
        return release.location().resolve("bin/fastdp");
    }

    /** Returns the clone in which {@code scripts/lib/trial-release} has released the working tree. */
    public static Path trialClone() {
        Need.TRIAL_RELEASE.assertDeclared();
        return Environment.installation().resolveSibling("target/trial-release");
    }

    /** Returns the version of the trial release. */
    public static String trialVersion() {
        return versionOf(trialClone().resolve("dist"));
    }

    private static String versionOf(Path installation) {
        try {
            return Files.readString(installation.resolve("lib/version")).strip();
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
