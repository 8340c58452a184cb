package io.fastdp.base.file;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import java.io.IOException;

/** Counts consecutive failures to write a state file, and shows them as a problem. Confined to the writing thread. */
public final class SaveFailures {
    private final String path;
    private final OpenProblems problems;
    private int count;

    public SaveFailures(StateFile file, OpenProblems problems) {
        this.path = file.path().toString();
        this.problems = problems;
    }

    /** The failures since the last successful write. */
    public int count() {
        return count;
    }

    /** Records a failure, and returns the text of the problem. */
    public String add(IOException reason, String consequence) {
        String line = "Cannot write " + path + ": " + IoReason.of(reason) + "; " + consequence;
        problems.report(path, ProblemCode.STATE_NOT_SAVED, line);
        count++;
        return line;
    }

    /** Records a successful write. */
    public void clear() {
        problems.resolve(path);
        count = 0;
    }
}
