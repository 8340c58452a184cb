package io.fastdp.policy.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.json.JsonWriter;
import io.fastdp.policy.model.ClusterPolicyReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterPolicyQueriesTest {
    private static final String DENY_PODS = "'ingress':[{'name':'others','action':'Deny','from':[{'namespaces':{}}]}]";

    private final KnownCluster cluster = new KnownCluster();
    private final PolicyQueries queries = new PolicyQueries(cluster, address -> false);

    private static Map<String, Object> policy(String name, String tier, String rules) {
        return KnownCluster.tree(
                "{'metadata':{'name':'%s'},'spec':{'tier':'%s','priority':1,'subject':{'namespaces':{}},%s}}"
                        .formatted(name, tier, rules));
    }

    private PolicyReport explain(String source, String destination, String port) {
        return queries.connection(source, destination, port, DestinationNat.NONE)
                .toCompletableFuture()
                .join();
    }

    @Test
    void explanationNamesEachTierThatMatches() {
        cluster.put(policy("first", "Admin", "'ingress':[{'action':'Pass','from':[{'namespaces':{}}]}]"));
        cluster.put(policy("last", "Baseline", DENY_PODS));

        PolicyReport report = explain("db-0", "web-0", "80");

        assertThat(report.text()).isEqualTo("""
                blocked: shop/db-0 (10.32.0.3) to shop/web-0 (10.32.0.2), port 80/tcp
                  egress: allowed, no policy isolates shop/db-0
                  ingress: passed on by Admin policy first spec.ingress[0]
                  ingress: blocked, denied by Baseline policy last spec.ingress[0] (others)
                """);
        assertThat(JsonWriter.compact(report.fields()))
                .contains(
                        "{\"tier\":\"Baseline\",\"policy\":\"last\",\"index\":0,\"name\":\"others\",\"action\":\"Deny\"}");
        assertThat(explain("web-0", "db-0", "sql").text())
                .as("NetworkPolicy comes first")
                .startsWith("allowed");
        assertThat(queries.isolation(false).toCompletableFuture().join().text())
                .contains("ingress: first (Admin), db, last (Baseline)");
    }

    @Test
    void unknownAddressOfThePodNetworkIsDeniedWithItsReason() {
        cluster.put(policy("closed", "Admin", DENY_PODS));

        assertThat(explain("10.40.0.99", "web-0", "80").text())
                .containsIgnoringWhitespaces("(others), because the other end is no known pod or node");
        assertThat(explain("192.0.2.99", "web-0", "80").text()).startsWith("allowed");
    }

    @Test
    void podReachesItsOwnAddressButNotItselfThroughAService() {
        cluster.put(policy("closed", "Admin", DENY_PODS));

        assertThat(explain("web-0", "web-0", "80").text())
                .startsWith("allowed")
                .contains("Through a Service, its ingress is denied by Admin policy closed");
    }

    @Test
    void domainNameStandsForTheAddressThatThePodWasGiven() {
        cluster.put(policy("mirrors", "Admin", """
                'egress':[{'action':'Accept','to':[{'domainNames':['*.example.com']}]},
                    {'action':'Deny','to':[{'networks':['0.0.0.0/0']}]}]"""));
        cluster.answer("10.32.0.2", "deb.example.com", "192.0.2.1");
        cluster.answer("10.32.0.2", "example.net", "192.0.2.2");

        assertThat(explain("web-0", "deb.example.com", "443").text())
                .startsWith("allowed")
                .contains("spec.egress[0]");
        assertThat(explain("web-0", "192.0.2.2", "443").text())
                .startsWith("blocked")
                .contains("shop/web-0 was given this address for example.net.");
        assertThatThrownBy(() -> explain("web-0", "new.example.com", "443"))
                .hasMessageContainingAll("look it up first", "until the pod reconnects");
        assertThat(explain("web-0", "192.0.2.3", "443").text()).containsIgnoringWhitespaces("until the pod reconnects");
    }

    @Test
    void checkListsTheConnectionsThatADenyWouldBlock() {
        cluster.connected("10.32.0.2", "10.32.0.3", 5432, 2).connected("10.0.0.1", "10.32.0.3", 8080, 1);

        assertThat(queries.change(List.of(ClusterPolicyReader.read(policy("closed", "Admin", DENY_PODS))), false)
                        .toCompletableFuture()
                        .join()
                        .text())
                .startsWith("blocked: 2 of 3 connections of pods in all namespaces")
                .contains("ingress: denied by Admin policy closed spec.ingress[0] (others)");
    }
}
