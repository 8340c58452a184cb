package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.JsonTrees;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Malformed, contradictory or oversized network policies affect only their own rules. */
@AnyConfiguration
class InvalidPolicyIT {
    private static final String FROM_WEB = from("web", "");
    /** Of which the agent takes the first 1000. */
    private static final int RULES = 1200;
    /** Each of 40 octets: together more than an agent reads of one object. */
    private static final int BLOCKS = 150_000;

    private static String from(String app, String ports) {
        return "{'from':[{'podSelector':{'matchLabels':{'app':'" + app + "'}}}]" + ports + "}";
    }

    private static void put(KubernetesNode kubernetes, String namespace, String name, String subjects, String rules) {
        kubernetes
                .api()
                .put(
                        "networkpolicies",
                        KubernetesNode.object("{'metadata':{'namespace':'" + namespace + "','name':'" + name
                                + "'},'spec':{'podSelector':" + subjects + ",'ingress':" + rules + "}}"));
    }

    private static void put(KubernetesNode kubernetes, String app, String rules) {
        put(kubernetes, "shop", app, "{'matchLabels':{'app':'" + app + "'}}", rules);
    }

    @Test
    void mistakesCloseTheirRulesAndTheRestHolds() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            put(kubernetes, "port", "[" + from("other", ",'ports':[{'port':99999}]") + "," + FROM_WEB + "]");
            put(kubernetes, "range", "[" + from("other", ",'ports':[{'port':80,'endPort':70}]") + "," + FROM_WEB + "]");
            put(kubernetes, "block", "[{'from':[{'ipBlock':{'cidr':'10.32.0.0/99'}}]}," + FROM_WEB + "]");
            put(
                    kubernetes,
                    "never",
                    "[{'from':[{'podSelector':{'matchLabels':{'app':'other'},'matchExpressions':"
                            + "[{'key':'app','operator':'NotIn','values':['other']}]}}]}," + FROM_WEB + "]");
            put(
                    kubernetes,
                    "many",
                    "[" + FROM_WEB + "," + String.join(",", Collections.nCopies(RULES - 2, from("none", ""))) + ","
                            + from("other", "") + "]");
            put(kubernetes, "text", "'all'");
            put(kubernetes, "large", "[" + FROM_WEB + "]");
            put(kubernetes, "elsewhere", "subjects", "[1]", "[{}]");
            kubernetes.launch();
            kubernetes.awaitEnforced();

            put(kubernetes, "large", "[" + from("other", "") + "," + largeRule() + "]");
            Await.until(
                    "refusal of what is too large",
                    Lab.COMMAND_LIMIT,
                    kubernetes.agent()::log,
                    () -> kubernetes.agent().log().contains("skipped \"shop/large\""));

            TestPod web = kubernetes.run("web-0");
            TestPod other = kubernetes.run("other-0");
            for (String app : List.of("port", "range", "block", "never", "many", "large")) {
                TestPod pod = kubernetes.run(app + "-0");
                web.awaitPing(
                        pod,
                        () -> app + ": " + kubernetes.status()
                                + kubernetes.agent().log());
                assertThat(other.reaches(pod)).as(app).isFalse();
            }
            assertThat(web.reaches(kubernetes.run("text-0"))).isFalse();
            assertThat(other.reaches(web)).as("no policy isolates web").isTrue();
            assertReported(kubernetes);
        }
    }

    private static String largeRule() {
        return "{'from':["
                + IntStream.range(0, BLOCKS)
                        .mapToObj(i -> "{'ipBlock':{'cidr':'203.0.113." + i % 256 + "/32'}}")
                        .collect(Collectors.joining(","))
                + "]}";
    }

    /** In the log, as a figure, and as events of Kubernetes on the policies. */
    private static void assertReported(KubernetesNode kubernetes) {
        Agent agent = kubernetes.agent();
        assertThat(agent.log())
                .contains(
                        "NetworkPolicy shop/port, spec.ingress[0].ports[0].port",
                        "NetworkPolicy shop/range, spec.ingress[0].ports[0].endPort",
                        "NetworkPolicy shop/block, spec.ingress[0].from[0].ipBlock.cidr",
                        "NetworkPolicy shop/many, spec.ingress",
                        "NetworkPolicy shop/text, spec.ingress");
        assertThat(agent.metric("fastdp_policy_mistakes")).isEqualTo(6);
        Await.until(
                "events",
                Lab.COMMAND_LIMIT,
                () -> kubernetes.api().objects("events") + agent.log(),
                () -> kubernetes.api().objects("events").stream()
                        .map(event -> JsonTrees.text(involved(event), "name"))
                        .collect(Collectors.toSet())
                        .equals(Set.of("port", "range", "block", "many", "text", "large")));
    }

    private static Map<String, Object> involved(Map<String, Object> event) {
        return JsonTrees.object(event, "involvedObject");
    }
}
