package io.fastdp.tests.e2e.policy;

import static io.fastdp.tests.lab.policy.BuildJobNetwork.resolve;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.lab.AnyKernel;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.AgentlessPolicyCluster;
import io.fastdp.tests.lab.policy.BuildJobNetwork;
import io.fastdp.tests.lab.policy.LabDnsServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random faults of a node with cluster policies. During and after each, DNS and every known address work, and other
 * addresses are blocked. After each, a new name works at the first attempt.
 */
@AnyKernel
@Thorough
class ClusterPolicyFaultsIT {
    private static final int STEPS = 25;

    private enum Fault {
        KILL,
        RESTART,
        RESTART_WHILE_CLUSTER_POLICIES_FAIL,
        FREEZE,
        API_OUTAGE,
        DELETED_TABLE,
        LOST_CONNECTIONS,
        POD_COMES_AND_GOES,
        POLICY_EDIT
    }

    private final List<String> known = new ArrayList<>();
    private final Random random = new Random();
    private BuildJobNetwork network;
    private int names;
    private int checks;

    static IntStream seeds() {
        int first = Environment.number("FASTDP_E2E_SEED", 1);
        return IntStream.range(first, first + Environment.number("FASTDP_E2E_PLANS", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void rulesHoldThroughFaults(int seed) throws IOException {
        random.setSeed(seed);
        try (BuildJobNetwork opened = new BuildJobNetwork("EBPF=" + (seed % 2 == 0))) {
            network = opened;
            network.start(false);
            for (int step = 0; step < STEPS; step++) {
                network.inPod(() -> {
                    known.add(resolve(++names + ".ok.test"));
                    network.outside().assertOnlyLastIsReached(known.get(known.size() - 1));
                });
                Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
                System.out.println("seed " + seed + ", step " + step + ": " + fault);
                suffer(fault);
                assertRulesHold();
            }
        }
    }

    private void assertRulesHold() {
        network.inPod(() -> network.outside()
                .assertOnlyLastIsReached(
                        resolve(20_000 + ++checks + ".no.test"),
                        LabDnsServer.addressOf("65000.ok.test"),
                        known.get(checks % known.size())));
    }

    private void assertRulesHoldUntilEnforced() {
        Await.until("policies in force", Lab.COMMAND_LIMIT, network.agent()::log, () -> {
            assertRulesHold();
            return network.kubernetes().status().contains("Status: in force");
        });
    }

    private void suffer(Fault fault) throws IOException {
        KubernetesNode kubernetes = network.kubernetes();
        switch (fault) {
            case KILL, RESTART -> {
                if (fault == Fault.KILL) {
                    network.agent().kill();
                } else {
                    network.agent().stop();
                }
                network.launchAgain();
                assertRulesHoldUntilEnforced();
            }
            case RESTART_WHILE_CLUSTER_POLICIES_FAIL -> {
                fail("policy.networking");
                network.agent().stop();
                network.launchAgain();
                kubernetes.awaitStatus("503");
                assertRulesHold();
                fail("nothing");
                assertRulesHoldUntilEnforced();
            }
            case FREEZE -> {
                Lab.shell("kill -STOP " + network.agent().pid()).orFail();
                assertRulesHold();
                Lab.shell("kill -CONT " + network.agent().pid()).orFail();
            }
            case API_OUTAGE -> {
                fail("/api");
                kubernetes.api().cutWatches();
                Await.pause(Duration.ofMillis(random.nextInt(3000)));
                assertRulesHold();
                kubernetes.api().compact();
                fail("nothing");
            }
            case DELETED_TABLE -> {
                kubernetes.node().run("nft", "delete table inet fastdp-policy").orFail();
                Await.until(
                        "the repair",
                        Lab.COMMAND_LIMIT,
                        network.agent()::log,
                        () -> kubernetes
                                .node()
                                .run("nft", "list chain inet fastdp-policy egress")
                                .succeeded());
            }
            case LOST_CONNECTIONS -> {
                try (NetworkNamespace node =
                        NetworkNamespace.ofPath(kubernetes.node().namespace())) {
                    AgentlessPolicyCluster.endConnections(node);
                }
            }
            case POD_COMES_AND_GOES -> {
                kubernetes.run("build-1");
                assertRulesHold();
                kubernetes.delete("build-1");
            }
            case POLICY_EDIT -> network.allowNames(random.nextBoolean() ? "'*.ok.test'" : "'a.example','*.ok.test'");
        }
    }

    private void fail(String requests) {
        network.kubernetes()
                .api()
                .failing(request ->
                        Optional.of(FakeApiServer.Fault.status(503)).filter(fault -> request.contains(requests)));
    }
}
