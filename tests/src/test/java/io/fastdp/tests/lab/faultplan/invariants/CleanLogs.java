package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.util.regex.Pattern;

/** No agent has logged an unexpected exception. */
record CleanLogs(FaultCluster cluster) implements Invariant {
    private static final Pattern CRASH = Pattern.compile("java\\.\\S*(Exception|Error)|internal error|^FATA|^\tat ");

    @Override
    public void check(Violations found) {
        for (Host host : cluster.hosts()) {
            host.agent()
                    .log()
                    .lines()
                    .filter(CRASH.asPredicate())
                    .findFirst()
                    .ifPresent(line -> found.add(Kind.LOG, host + ": " + line));
        }
    }
}
