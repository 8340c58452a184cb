package io.fastdp.tests.e2e.policy;

import static io.fastdp.tests.lab.policy.VerdictFlood.ALLOWED;
import static io.fastdp.tests.lab.policy.VerdictFlood.FORBIDDEN;

import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.testing.SimulatedCluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.AgentlessPolicyCluster;
import io.fastdp.tests.lab.policy.VerdictFlood;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A packet that is inside the tables while NetworkPolicy changes gets the old verdict or the new one (ADR 40). */
@AnyConfiguration(repeatedInMain = false)
class AtomicPolicyUpdateIT {
    private static final int CHANGES = Environment.number("FASTDP_E2E_FLOODED_CHANGES", 500);
    private static final int MANY = 60;

    private static final Map<String, Object> WORLD = Map.of(
            "namespaces", List.of(Map.of("name", "shop", "labels", Map.of())),
            "nodes", List.of(node(1)),
            "pods", List.of(pod("client", 1), pod("server", 2), pod("third", 3)));

    private static Map<String, Object> node(int number) {
        return Map.of("name", "n" + number, "ips", List.of("192.0.2." + number));
    }

    private static Map<String, Object> pod(String name, int number) {
        return Map.of(
                "ns",
                "shop",
                "name",
                name,
                "labels",
                Map.of("app", name, "colour", "blue"),
                "ips",
                List.of("10.44.0." + number, "fd00:32::44:" + number),
                "node",
                "n1",
                "phase",
                "Running");
    }

    @ParameterizedTest
    @CsvSource({"Ingress, 10.44.0.2", "Egress, 10.44.0.2", "Ingress, fd00:32::44:2", "Egress, fd00:32::44:2"})
    void nothingLeaksAndNothingIsLost(String type, String server) throws Exception {
        try (AgentlessPolicyCluster site = new AgentlessPolicyCluster(WORLD)) {
            Changes changes = new Changes(site.cluster(), type);
            changes.begin();
            site.sync();
            VerdictFlood.assertVerdictsHold(site.network(), "shop/client", "shop/server", server, () -> {
                for (int i = 0; i < CHANGES; i++) {
                    changes.make(i);
                    site.sync();
                }
            });
        }
    }

    /** The client is the node's only isolated pod, so the base chains for egress come and go with it. */
    @Test
    void nothingLeaksWhileAnAddressChangesBetweenUnknownAndIsolated() throws Exception {
        try (AgentlessPolicyCluster site = new AgentlessPolicyCluster(WORLD)) {
            site.sync(state -> state.own(List.of(Range.of(IpPrefix.parse("10.44.0.0/24")))));
            Changes changes = new Changes(site.cluster(), "Egress");
            VerdictFlood.Changes isolate = () -> {
                changes.put("closed", "client", Changes.port(1));
                changes.label("client", "client", "blue");
                site.sync();
            };
            NamespacedName client = new NamespacedName("shop", "client");
            int port = site.network().attachments("n1").stream()
                    .filter(each -> each.pod().equals(Optional.of(client)))
                    .findFirst()
                    .orElseThrow()
                    .link();
            VerdictFlood.assertStaysBlocked(site.network(), "shop/client", "shop/server", "10.44.0.2", isolate, () -> {
                for (int i = 0; i < CHANGES / 2; i++) {
                    site.sync(state -> {
                        state.detach(port);
                        state.deleted(Kind.POD, client);
                    });
                    isolate.make();
                }
            });
        }
    }

    /** The server, on another node, blocks the forbidden port. */
    @Test
    void nothingIsLostWhileTheOnlyPolicyOfANodeComesAndGoes() throws Exception {
        Map<String, Object> server = new HashMap<>(pod("server", 2));
        server.put("node", "n2");
        Map<String, Object> world = new HashMap<>(WORLD);
        world.put("pods", List.of(pod("client", 1), server));
        world.put("nodes", List.of(node(1), node(2)));
        try (AgentlessPolicyCluster site = new AgentlessPolicyCluster(world)) {
            new Changes(site.cluster(), "Ingress").put("server", "server", Changes.port(ALLOWED));
            site.sync();
            VerdictFlood.assertVerdictsHold(site.network(), "shop/client", "shop/server", "10.44.0.2", () -> {
                for (int i = 0; i < CHANGES / 2; i++) {
                    new Changes(site.cluster(), "Egress").put("client", "client", Changes.port(ALLOWED));
                    site.sync();
                    site.cluster().deletePolicy("shop/client");
                    site.sync();
                }
            });
        }
    }

    /** Changes that never alter what the client may send to the server. */
    private record Changes(SimulatedCluster cluster, String type) {
        private boolean isIngress() {
            return type.equals("Ingress");
        }

        private String isolated() {
            return isIngress() ? "server" : "client";
        }

        private String peer() {
            return isIngress() ? "client" : "server";
        }

        void begin() {
            String colour = "{'podSelector':{'matchLabels':{'colour':'%s'}}}";
            String peers = "'" + (isIngress() ? "from" : "to") + "':[" + colour.formatted("blue") + ","
                    + colour.formatted("green") + "]";
            put("main", isolated(), peers + "," + port(ALLOWED));
            put("moving", "third", port(FORBIDDEN));
            for (int i = 1; i <= MANY; i++) {
                put("many" + i, "many", port(i));
            }
        }

        /** Each kind of change is made, and then undone. */
        void make(int step) {
            boolean undo = step % 2 == 1;
            switch (step / 2 % 5) {
                case 0 -> {
                    if (undo) {
                        cluster.deletePolicy("shop/second");
                    } else {
                        put("second", isolated(), port(1));
                    }
                }
                // One edit changes both which pod the policy selects and what it allows.
                case 1, 2 -> put("moving", undo ? "third" : isolated(), port(undo ? FORBIDDEN : 1));
                case 3 -> label(peer(), peer(), undo ? "blue" : "green");
                default -> label("third", undo ? "third" : "many", "blue");
            }
        }

        private void label(String pod, String app, String colour) {
            cluster.changePod("shop/" + pod, "labels", Map.of("app", app, "colour", colour));
        }

        private static String port(int port) {
            return "'ports':[{'protocol':'UDP','port':" + port + "}]";
        }

        private void put(String name, String app, String rule) {
            cluster.putPolicy(KubernetesNode.object("{'metadata':{'namespace':'shop','name':'" + name
                    + "'},'spec':{'podSelector':{'matchLabels':{'app':'" + app + "'}},'policyTypes':['" + type + "'],'"
                    + type.toLowerCase(Locale.ROOT) + "':[{" + rule + "}]}}"));
        }
    }
}
