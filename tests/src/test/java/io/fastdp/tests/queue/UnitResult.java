package io.fastdp.tests.queue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * How a unit has ended. A lab writes it into the unit's directory, in a file that is named after the status.
 *
 * @param remark why tests were skipped, or why the unit failed outside its tests; may be empty
 */
record UnitResult(Status status, double seconds, String remark) {
    enum Status {
        PASSED,
        SKIPPED,
        FAILED,
        /** Failed, but no test's report says so. */
        BROKEN;

        private Path file(Path directory) {
            return directory.resolve(name().toLowerCase(Locale.ROOT));
        }
    }

    boolean failed() {
        return status == Status.FAILED || status == Status.BROKEN;
    }

    void write(Path directory) throws IOException {
        Path written = Files.write(
                Files.createDirectories(directory).resolve("result.new"),
                List.of(String.valueOf(seconds), remark.replace('\n', ' ')));
        Files.move(written, status.file(directory), StandardCopyOption.ATOMIC_MOVE);
    }

    static Optional<UnitResult> read(Path directory) throws IOException {
        for (Status status : Status.values()) {
            if (Files.exists(status.file(directory))) {
                List<String> lines = Files.readAllLines(status.file(directory));
                return Optional.of(new UnitResult(status, Double.parseDouble(lines.get(0)), lines.get(1)));
            }
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        if (status == Status.SKIPPED) {
            return "skipped: " + remark;
        }
        String result = String.format(Locale.ROOT, "%s in %.0f s", failed() ? "FAILED" : "passed", seconds);
        return remark.isEmpty()
                ? result
                : result + (status == Status.BROKEN ? " (" : " (partly skipped: ") + remark + ")";
    }
}
