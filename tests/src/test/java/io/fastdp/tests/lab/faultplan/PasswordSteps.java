package io.fastdp.tests.lab.faultplan;

import static io.fastdp.tests.lab.faultplan.NotApplicableException.require;

import io.fastdp.tests.lab.PasswordFiles;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Changes the password in stages, between which any other step can happen. */
final class PasswordSteps {
    private final PlanRun run;
    private final Set<Host> withNext = new HashSet<>();
    private int changes;

    PasswordSteps(PlanRun run) {
        this.run = run;
    }

    /** Gives a host the next password. If it has that already, the change is completed on all hosts. */
    void advance(Host host) {
        require(host.has(Feature.PASSWORD), "a password");
        if (!add(host)) {
            complete();
        }
    }

    void complete() {
        if (!withNext.isEmpty()) {
            List<Host> hosts = run.cluster().hosts();
            hosts.forEach(this::add);
            run.recovery().heal();
            hosts.forEach(host -> PasswordFiles.awaitStatus(host.agent().api(), "use the new one"));
            hosts.forEach(host -> host.passwords().removeOld());
            hosts.forEach(host -> PasswordFiles.awaitStatus(host.agent().api(), ""));
            withNext.clear();
            changes++;
        }
    }

    private boolean add(Host host) {
        boolean isNew = withNext.add(host);
        if (isNew) {
            host.passwords().add("password " + changes);
        }
        return isNew;
    }
}
