package io.fastdp.tests.bench.operations;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.PasswordFiles;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Measures how long a change of the password interrupts sleeve, and how soon the keys of a lost node are removed. */
class PasswordChangeBench {
    @AutoClose
    private final Lab lab = Lab.open();

    private final PasswordFiles files = PasswordFiles.create(lab.directory("secret"), "old");

    @Test
    void pauseOfSleeve() {
        List<Agent> agents = launch("sleeve");
        TestPod first = lab.node(1).pod("first");
        TestPod second = lab.node(2).pod("second");
        first.awaitPing(second, agents.get(0)::log);
        ContinuousPing ping = ContinuousPing.start(first, second);

        files.add("new");
        agents.forEach(agent -> PasswordFiles.awaitStatus(agent, "use the new one"));
        files.removeOld();
        agents.forEach(agent -> PasswordFiles.awaitStatus(agent, ""));

        record("pause of sleeve at a change of the password", ping.endAfterRecovery(agents.get(0)::log), 1);
    }

    @Test
    void removalOfKeys() {
        List<Agent> agents = launch("fastdp");
        lab.node(1).pod("first").awaitPing(lab.node(2).pod("second"), agents.get(0)::log);
        agents.get(1).kill();
        files.add("new");
        PasswordFiles.awaitStatus(agents.get(0), "still used by " + lab.node(2).name());

        files.removeOld();
        Duration time = Await.until(
                "the removal of the keys",
                Lab.COMMAND_LIMIT,
                agents.get(0)::log,
                () -> lab.node(1).run("ip", "xfrm", "state").orFail().output().isBlank());

        record("removal of a lost node's keys after that of its password", time, 5);
    }

    private List<Agent> launch(String overlay) {
        List<Agent> agents = Stream.of(1, 2)
                .map(number -> lab.node(number)
                        .launch(List.of(lab.node(1)), files.flag(), "--no-fastdp=" + overlay.equals("sleeve")))
                .toList();
        agents.forEach(agent -> agent.awaitEstablished(overlay, 1));
        return agents;
    }

    private static void record(String what, Duration time, int goal) {
        Figures.record(Subject.CLUSTER, what, time.toMillis() / 1000.0, "s", Goal.atMost(goal));
    }
}
