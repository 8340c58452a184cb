package io.fastdp.tests.e2e.policy;

import static io.fastdp.tests.lab.policy.BuildJobNetwork.resolve;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.Conntrack;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.BuildJobNetwork;
import io.fastdp.tests.lab.policy.ForbiddenConnections;
import io.fastdp.tests.lab.policy.IsolatedMulticast;
import io.fastdp.tests.lab.policy.LabDnsServer;
import io.fastdp.tests.lab.policy.RandomApiFaults;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Random faults of two nodes with cluster policies, and of their API server. No forbidden connection passes at any time.
 * During and after each fault, DNS and every known address work. After each, a new name works at the first attempt.
 * An isolated pod has broadcast and multicast only while its namespace has the annotation.
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Seeds({1, 2})
class ClusterPolicyFaultsIT {
    private static final int STEPS = 25;

    private enum Fault {
        KILL,
        RESTART,
        RESTART_WHILE_CLUSTER_POLICIES_FAIL,
        RESTART_WHILE_REQUESTS_FAIL,
        RESTART_WITHOUT_PERMISSION,
        OVERLAPPING_RESTARTS,
        REQUESTS_FAIL,
        FREEZE,
        API_OUTAGE,
        DELETED_TABLE,
        DELETED_BRIDGE_TABLE,
        ANNOTATION_EDIT,
        LOST_CONNECTIONS,
        POD_COMES_AND_GOES,
        POLICY_EDIT
    }

    private final List<String> known = new ArrayList<>();
    private final Random random = new Random();
    private BuildJobNetwork network;
    private KubernetesNode second;
    private IsolatedMulticast multicast;
    private String[] variables;
    private int names;
    private int checks;

    @Test
    void rulesHoldThroughFaults() throws IOException, InterruptedException {
        int seed = Environment.seed();
        random.setSeed(seed);
        String ebpf = "EBPF=" + (seed % 2 == 0);
        variables = new String[] {ebpf, "IPALLOC_RANGE6=" + Lab.IPV6_RANGE};
        try (BuildJobNetwork opened = new BuildJobNetwork(ebpf)) {
            network = opened;
            network.start(false);
            second = new KubernetesNode(network.kubernetes());
            second.launch(variables);
            second.awaitEnforced();
            ForbiddenConnections forbidden = new ForbiddenConnections(network.kubernetes(), second);
            multicast = new IsolatedMulticast(network.kubernetes(), second);
            for (int step = 0; step < STEPS; step++) {
                network.inPod(() -> {
                    known.add(resolve(++names + ".ok.test"));
                    network.outside().assertOnlyLastIsReached(known.get(known.size() - 1));
                });
                Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
                System.out.println("seed " + seed + ", step " + step + ": " + fault);
                switch (fault) {
                    case DELETED_TABLE, DELETED_BRIDGE_TABLE -> suffer(fault); // nothing is filtered until the repair
                    case ANNOTATION_EDIT -> forbidden.assertBlockedDuring(() -> suffer(fault));
                    default -> forbidden.assertBlockedDuring(() -> multicast.assertVerdictDuring(() -> suffer(fault)));
                }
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
            case RESTART_WHILE_REQUESTS_FAIL -> restartWhileRequestsFail();
            case RESTART_WITHOUT_PERMISSION -> restartWithoutPermission();
            case OVERLAPPING_RESTARTS -> restartBoth();
            case REQUESTS_FAIL -> failRequests();
            case FREEZE -> {
                network.agent().pause();
                assertRulesHold();
                network.agent().resume();
            }
            case API_OUTAGE -> {
                fail("/api");
                kubernetes.api().cutWatches();
                pause();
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
            case DELETED_BRIDGE_TABLE -> {
                kubernetes
                        .node()
                        .run("nft", "delete table bridge fastdp-policy")
                        .orFail();
                multicast.awaitVerdict();
            }
            case ANNOTATION_EDIT -> multicast.toggleAnnotation();
            case LOST_CONNECTIONS -> Conntrack.flush(kubernetes.node());
            case POD_COMES_AND_GOES -> {
                kubernetes.run("build-1");
                assertRulesHold();
                kubernetes.delete("build-1");
            }
            case POLICY_EDIT -> network.allowNames(random.nextBoolean() ? "'*.ok.test'" : "'a.example','*.ok.test'");
        }
    }

    private void restartWhileRequestsFail() {
        end(network.agent());
        failRandomly();
        network.launchAgain();
        assertRulesHoldUntilEnforced();
        fail("nothing");
    }

    private void restartWithoutPermission() {
        awaitSavedPolicies();
        end(network.agent());
        fail("clusternetworkpolicies", 403);
        network.launchAgain();
        assertRulesHoldUntilEnforced();
        fail("nothing");
    }

    /** An agent that has ended before it could save a change leaves the next one waiting for the permission. */
    private void awaitSavedPolicies() {
        Node node = network.kubernetes().node();
        String stamps = "nft list table inet fastdp-policy | grep -o 'cluster-policies-[0-9a-f]*'";
        String isSaved = "for stamp in $(%s); do grep -q $stamp %s/*cluster-policies || exit 1; done"
                .formatted(stamps, node.lab().directory(node.name()));
        Await.until(
                "the saved policies",
                Lab.COMMAND_LIMIT,
                network.agent()::log,
                () -> node.run("sh", "-c", isSaved).succeeded());
    }

    /** The first node's agent starts while the other one is down, or is still starting. */
    private void restartBoth() {
        end(second.agent());
        pause();
        end(network.agent());
        network.launchAgain();
        if (random.nextBoolean()) {
            assertRulesHoldUntilEnforced();
        }
        pause();
        second.launch(variables);
        assertRulesHoldUntilEnforced();
        second.awaitEnforced();
    }

    private void failRequests() {
        FakeApiServer api = network.kubernetes().api();
        failRandomly();
        for (int i = 0; i < 3; i++) {
            api.cutWatches();
            if (random.nextBoolean()) {
                api.compact();
            }
            pause();
            assertRulesHold();
        }
        fail("nothing");
    }

    private void end(Agent agent) {
        if (random.nextBoolean()) {
            agent.kill();
        } else {
            agent.stop();
        }
    }

    private void pause() {
        Await.pause(Duration.ofMillis(random.nextInt(3000)));
    }

    private void failRandomly() {
        RandomApiFaults faults = new RandomApiFaults(random);
        System.out.println("the API server fails with " + faults);
        network.kubernetes().api().failing(faults);
    }

    private void fail(String requests) {
        fail(requests, 503);
    }

    private void fail(String requests, int status) {
        network.kubernetes()
                .api()
                .failing(request ->
                        Optional.of(FakeApiServer.Fault.status(status)).filter(fault -> request.contains(requests)));
    }
}
