package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.NewConnectionStream;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Allowed connections always succeed and denied ones never do, while policies change, while the API server is down, and
 * while the agent is replaced by another release.
 */
@AnyConfiguration
@Needs(Need.LATEST_RELEASE)
class PolicyChangesIT {
    private static final int CHANGES = Environment.number("FASTDP_E2E_POLICY_CHANGES", 50);
    private static final int SEED = Environment.number("FASTDP_E2E_SEED", 1);
    private static final int ENOUGH = 100;
    private static final Pattern DROPPED = Pattern.compile("packets (\\d+)");

    /** What may stand beside a rule that allows web to reach db, and allows nothing to the other pod. */
    private static final List<String> RULES = List.of(
            "{'PEERS':[{'podSelector':{'matchLabels':{'app':'none'}}}]}",
            "{'PEERS':[{'podSelector':{'matchExpressions':[{'key':'app','operator':'In','values':['none','web','db']}]}}],"
                    + "'ports':[{'protocol':'UDP','port':5000}]}",
            "{'PEERS':[{'ipBlock':{'cidr':'10.0.0.0/8','except':['10.32.0.0/12']}}]}",
            "{'PEERS':[{'namespaceSelector':{'matchLabels':{'team':'none'}}}],'ports':[{'port':'http'}]}",
            "{'ports':[{'protocol':'TCP','port':80,'endPort':8080}]}");

    /** Traffic from pod to pod that goes on: whether a policy allows it never changes. */
    private record Traffic(
            KubernetesNode kubernetes,
            long dropped,
            NewConnectionStream allowed,
            NewConnectionStream unconcerned,
            List<NewConnectionStream> forbidden)
            implements Closeable {
        static Traffic start(KubernetesNode kubernetes) throws Exception {
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            TestPod other = kubernetes.run("other-0");
            TestPod open = kubernetes.run("open-0");
            web.awaitPing(db, () -> kubernetes.status() + kubernetes.agent().log());
            return new Traffic(
                    kubernetes,
                    droppedPackets(kubernetes),
                    new NewConnectionStream(web, db, 5000),
                    new NewConnectionStream(other, open, 5000),
                    List.of(
                            new NewConnectionStream(other, db, 5001),
                            new NewConnectionStream(web, open, 5001),
                            new NewConnectionStream(db, web, 5001)));
        }

        void goOn() {
            allowed.awaitMore(ENOUGH);
        }

        /** All that was allowed arrived, and no more than the rest was dropped. */
        void assertRight() throws Exception {
            long sum = dropped;
            for (NewConnectionStream each : forbidden) {
                assertThat(each.end()).as("%s, seed %d", each, SEED).isZero();
                sum += each.tried();
            }
            for (NewConnectionStream each : List.of(allowed, unconcerned)) {
                assertThat(each.end()).as("seed " + SEED).isEqualTo(each.tried());
            }
            assertThat(droppedPackets(kubernetes)).as("seed " + SEED).isEqualTo(sum);
        }

        @Override
        public void close() throws IOException {
            allowed.close();
            unconcerned.close();
            for (NewConnectionStream each : forbidden) {
                each.close();
            }
        }
    }

    /** For db, incoming, or for web, outgoing. */
    private static void put(KubernetesNode kubernetes, String name, boolean ingress, boolean allows, Random random) {
        String peers = ingress ? "from" : "to";
        List<String> rules = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            rules.add(RULES.get(random.nextInt(RULES.size())).replace("PEERS", peers));
        }
        if (allows) {
            String other = ingress ? "web" : "db";
            rules.add("{'" + peers + "':[{'podSelector':{'matchLabels':{'app':'" + other + "'}}}]}");
        }
        Collections.shuffle(rules, random);
        kubernetes
                .api()
                .put(
                        "networkpolicies",
                        KubernetesNode.object("{'metadata':{'namespace':'shop','name':'" + name
                                + "'},'spec':{'podSelector':{'matchLabels':{'app':'" + (ingress ? "db" : "web")
                                + "'}},'policyTypes':['" + (ingress ? "Ingress" : "Egress") + "'],'"
                                + (ingress ? "ingress" : "egress") + "':[" + String.join(",", rules) + "]}}"));
    }

    /** That each of the two directions has an allowing policy, after each single change. */
    private static void change(KubernetesNode kubernetes, Set<String> present, Random random) {
        boolean ingress = random.nextBoolean();
        boolean allows = random.nextBoolean();
        String kind = (ingress ? "in" : "out") + (allows ? "-allowing-" : "-other-");
        String name = kind + random.nextInt(3);
        boolean isLast =
                allows && present.stream().filter(each -> each.startsWith(kind)).count() == 1;
        if (present.contains(name) && !isLast && random.nextBoolean()) {
            present.remove(name);
            kubernetes.api().delete("networkpolicies", "shop", name);
        } else {
            present.add(name);
            put(kubernetes, name, ingress, allows, random);
        }
    }

    @Test
    void changesOfPoliciesNeitherOpenNorInterrupt() throws Exception {
        Random random = new Random(SEED);
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Set<String> present = new HashSet<>(Set.of("in-allowing-0", "out-allowing-0"));
            put(kubernetes, "in-allowing-0", true, true, random);
            put(kubernetes, "out-allowing-0", false, true, random);
            silenceDb(kubernetes);
            kubernetes.launch();
            kubernetes.awaitEnforced();
            try (Traffic traffic = Traffic.start(kubernetes)) {
                traffic.goOn();

                for (int i = 0; i < CHANGES; i++) {
                    double done = kubernetes.agent().metric("fastdp_policy_changes_total");
                    for (int more = random.nextInt(3); more >= 0; more--) {
                        change(kubernetes, present, random);
                    }
                    Await.until(
                            "change " + i,
                            Lab.COMMAND_LIMIT,
                            () -> kubernetes.status() + kubernetes.agent().log(),
                            () -> kubernetes.agent().metric("fastdp_policy_changes_total") > done);
                }

                traffic.goOn();
                traffic.assertRight();
            }
        }
    }

    /** So that db opens no connections at any time. */
    private static void silenceDb(KubernetesNode kubernetes) {
        kubernetes
                .api()
                .put(
                        "networkpolicies",
                        KubernetesNode.object("{'metadata':{'namespace':'shop','name':'db'},'spec':{'podSelector':"
                                + "{'matchLabels':{'app':'db'}},'policyTypes':['Egress']}}"));
    }

    /** Packets that the tables have refused, for whatever reason. */
    private static long droppedPackets(KubernetesNode kubernetes) {
        String counters = kubernetes
                .node()
                .run("nft", "list", "counters", "table", "inet", "fastdp-policy")
                .orFail()
                .output();
        return DROPPED.matcher(counters)
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    @Test
    void policiesHoldWhileTheApiServerIsAway() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Random random = new Random(SEED);
            put(kubernetes, "in", true, true, random);
            put(kubernetes, "out", false, true, random);
            silenceDb(kubernetes);
            kubernetes.launch();
            kubernetes.awaitEnforced();
            try (Traffic traffic = Traffic.start(kubernetes)) {
                traffic.goOn();
                kubernetes.api().cutWatches();
                traffic.goOn();
                awaitLists(kubernetes, () -> {
                    kubernetes.api().compact();
                    kubernetes.api().cutWatches();
                });
                traffic.goOn();

                kubernetes.api().failing(request -> Optional.of(Fault.status(0)));
                kubernetes.api().cutWatches();
                Await.until(
                        "loss of the API server",
                        Lab.COMMAND_LIMIT,
                        kubernetes.agent()::log,
                        () -> kubernetes.agent().log().contains("watch networkpolicies: no response"));
                for (Agent.End end : List.of(Agent.End.TERM, Agent.End.KILL)) {
                    end.of(kubernetes.agent());
                    traffic.goOn();
                    kubernetes.launch();
                    traffic.goOn();
                }
                kubernetes.api().failing(request -> Optional.empty());
                kubernetes.awaitEnforced();
                traffic.goOn();

                traffic.assertRight();
            }
        }
    }

    @Test
    @Thorough
    void policiesHoldThroughAnUpgradeAndARollback() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Random random = new Random(SEED);
            put(kubernetes, "in", true, true, random);
            put(kubernetes, "out", false, true, random);
            silenceDb(kubernetes);
            kubernetes.launch(Releases.program(Need.LATEST_RELEASE));
            kubernetes.awaitEnforced();
            try (Traffic traffic = Traffic.start(kubernetes)) {
                upgradeAndRollBack(kubernetes, traffic::goOn);

                traffic.assertRight();
            }
        }
    }

    @Test
    @Thorough
    void nodeWithoutIsolatedPodsLosesNothingInAnUpgradeAndARollback() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            silenceDb(kubernetes);
            kubernetes.launch(Releases.program(Need.LATEST_RELEASE));
            kubernetes.awaitEnforced();
            TestPod web = kubernetes.run("web-0");
            TestPod open = kubernetes.run("open-0");
            web.awaitPing(open, () -> kubernetes.status() + kubernetes.agent().log());
            try (NewConnectionStream stream = new NewConnectionStream(web, open, 5000)) {
                upgradeAndRollBack(kubernetes, () -> stream.awaitMore(ENOUGH));

                assertThat(stream.end()).isEqualTo(stream.tried());
            }
        }
    }

    private static void upgradeAndRollBack(KubernetesNode kubernetes, Runnable awaitTraffic) {
        for (Path program : List.of(Environment.program(), Releases.program(Need.LATEST_RELEASE))) {
            kubernetes.agent().stop();
            kubernetes.launch(program);
            kubernetes.awaitEnforced();
            awaitTraffic.run();
        }
    }

    /** Waits until all policies are listed again after something. */
    private static void awaitLists(KubernetesNode kubernetes, Runnable cause) {
        long before = lists(kubernetes);
        cause.run();
        Await.until(
                "a new list",
                Lab.COMMAND_LIMIT,
                () -> kubernetes.api().requests() + kubernetes.agent().log(),
                () -> lists(kubernetes) > before);
    }

    private static long lists(KubernetesNode kubernetes) {
        return kubernetes.api().requests().stream()
                .filter(request -> request.contains("networkpolicies?limit"))
                .count();
    }
}
