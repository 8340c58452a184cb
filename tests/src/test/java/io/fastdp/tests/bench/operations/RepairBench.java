package io.fastdp.tests.bench.operations;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.faults.HostInterference;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Measures how soon the agent repairs devices, addresses, routes, sysctls and rules that another program changed. */
@OnKernel(LabKernel.ANY)
class RepairBench {
    private static final String[] FLAGS = {"--no-fastdp", "--mtu=1400"};
    private static final Duration LIMIT = Duration.ofMinutes(6);

    @Test
    void changesOfTheHost() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            Agent agent = node.launch(List.of(node, other), FLAGS);
            other.launch(List.of(node, other), FLAGS).awaitEstablished("sleeve", 1);
            agent.awaitEstablished("sleeve", 1);
            node.fastdp("expose", "10.32.0.100/12").orFail();
            TestPod one = node.pod("one", "10.32.1.1/12");
            TestPod two = other.pod("two", "10.32.2.1/12");
            one.awaitPing(two, agent::log);
            await(agent, "neighbour", () -> HostInterference.snapshot(node).contains(two.address()));

            HostInterference.withBridge(two.mac())
                    .forEach((what, command) ->
                            measure(agent, node, what, command, () -> HostInterference.snapshot(node)));

            node.run("ip", "link", "del", "weave").orFail();
            record(
                    "bridge removed (until traffic resumes)",
                    await(
                            agent,
                            "answer of the pod",
                            () -> one.run("ping", "-c1", "-W1", two.address()).succeeded()));
        }
    }

    @Test
    void changesOfRules() {
        for (String kept : List.of("legacy", "nftables")) {
            try (Lab lab = Lab.open()) {
                Node node = lab.node(1);
                Agent agent =
                        node.launch(List.of(), "--no-fastdp", "--host-rules=" + kept, "--ipalloc-init=consensus=1");
                agent.awaitReady();
                node.fastdp("expose").orFail();
                String list = kept.equals("legacy") ? "iptables-legacy-save" : "nft list table ip fastdp";
                Supplier<String> rules = () -> node.run("sh", "-c", list)
                        .output()
                        .replaceAll("(?m)^#.*\n|\\[\\d+:\\d+]|packets \\d+ bytes \\d+", "");
                await(agent, "rules", () -> rules.get().contains("weave"));
                Await.pause(Duration.ofSeconds(1));
                if (kept.equals("legacy")) {
                    measure(agent, node, "rule removed from iptables", "iptables-legacy -D FORWARD 1", rules);
                    measure(agent, node, "iptables chain flushed", "iptables-legacy -t nat -F WEAVE", rules);
                } else {
                    measure(agent, node, "nftables chain flushed", "nft flush chain ip fastdp forward", rules);
                    measure(agent, node, "nftables table removed", "nft delete table ip fastdp", rules);
                }
            }
        }
    }

    private static void measure(Agent agent, Node node, String what, String command, Supplier<String> state) {
        String before = state.get();
        node.run("sh", "-c", command).orFail();
        record(what, await(agent, what, () -> state.get().equals(before)));
    }

    private static void record(String what, Duration taken) {
        Figures.record(Subject.REPAIRS, what + ": time until repaired", taken.toMillis() / 1e3, "s", Goal.atMost(5));
    }

    private static Duration await(Agent agent, String what, BooleanSupplier condition) {
        return Await.until(what, LIMIT, agent::log, condition);
    }
}
