package io.fastdp.tests.bench.operations;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Measures how soon the agent restores the host's firewall rules. */
@OnKernel(LabKernel.ANY)
class HostFirewallBench {

    private static final String FLUSH_ALL =
            "for t in filter nat mangle; do iptables-legacy -t $t -F; iptables-legacy -t $t -X; done";

    @Test
    void rulesAreRepaired() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), "--host-rules=legacy", "--ipalloc-init=consensus=1");
            agent.awaitReady();
            node.fastdp("expose").orFail();
            await(node, "rules", () -> rules(node).contains("-A FORWARD -i weave -o weave -j ACCEPT"));
            Await.pause(Duration.ofSeconds(1));
            String before = rules(node);

            node.run("sh", "-c", FLUSH_ALL).orFail();
            record(
                    "time to restore flushed firewall rules",
                    await(node, "repair", () -> rules(node).equals(before)));

            RunningCommand lock = node.start("lock", "flock", "--no-fork", "/run/xtables.lock", "sleep", "1000");
            Await.pause(Duration.ofSeconds(1));
            node.fastdp("expose", "10.64.0.1/16", "--without-masquerade").orFail();
            await(node, "word of the lock", () -> agent.log().contains("holds the xtables lock"));
            lock.terminate();
            record(
                    "time to write firewall rules once the xtables lock is free",
                    await(node, "rules after the lock", () -> rules(node).contains("10.64.0.0/16")));
        }
    }

    private static void record(String what, Duration taken) {
        Figures.record(Subject.CHANGES, what, taken.toMillis() / 1e3, "s", Goal.atMost(5));
    }

    private static Duration await(Node node, String what, BooleanSupplier condition) {
        return Await.until(what, Lab.COMMAND_LIMIT, () -> rules(node), condition);
    }

    /** All rules, in the order of their tables, without what changes with time. */
    private static String rules(Node node) {
        return node.run("iptables-legacy-save").output().replaceAll("(?m)^#.*\n|\\[\\d+:\\d+]", "");
    }
}
