package io.fastdp.policy.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.json.JsonWriter;
import io.fastdp.policy.conntrack.ConntrackReader;
import io.fastdp.policy.explain.PolicyDryRun.BlockedFlow;
import io.fastdp.policy.model.PolicyReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyQueriesTest {
    private final KnownCluster cluster = new KnownCluster();
    private final PolicyQueries questions =
            new PolicyQueries(cluster, address -> address.getHostAddress().equals("10.96.0.80"));

    private static PolicyReport answer(CompletionStage<PolicyReport> stage) {
        return stage.toCompletableFuture().join();
    }

    private String explain(String source, String destination, String port) {
        return answer(questions.connection(source, destination, port, DestinationNat.NONE))
                .text();
    }

    private PolicyReport check(String name, String spec) {
        return answer(questions.change(List.of(PolicyReader.read(KnownCluster.policyTree(name, spec))), false));
    }

    @Test
    void addressOfAServiceIsNotJudged() {
        assertThat(explain("web-0", "10.96.0.80", "80")).startsWith("unknown: 10.96.0.80 is the address of a Service");
    }

    @Test
    void allowedConnectionNamesTheRule() {
        assertThat(explain("web-0", "shop/db-0", "sql")).isEqualTo("""
                allowed: shop/web-0 (10.32.0.2) to shop/db-0 (10.32.0.3), port 5432/tcp
                  egress: allowed, no policy isolates shop/web-0
                  ingress: allowed by shop/db spec.ingress[0]
                """);
    }

    @Test
    void aBlockedConnectionIsExplainedByItsNearestRules() {
        cluster.policy("none", "{'podSelector':{}}");

        assertThat(explain("web-0", "db-0", "80")).isEqualTo("""
                blocked: shop/web-0 (10.32.0.2) to shop/db-0 (10.32.0.3), port 80/tcp
                  egress: allowed, no policy isolates shop/web-0
                  ingress: blocked, no rule matches. shop/db-0 is isolated by
                    shop/db spec.ingress[0], which allows the source, but not the port
                    shop/none, which has no ingress rule
                """);
        assertThat(explain("10.0.0.2", "db-0", "5432"))
                .contains("shop/db spec.ingress[0], which allows the port, but not the source");
    }

    @Test
    void errorInAPolicyIsPartOfTheReason() {
        cluster.policy("wrong", "{'podSelector':{},'egress':[{'ports':[{'port':'80'}]}],'policyTypes':['Egress']}");

        assertThat(explain("web-0", "8.8.8.8", "80"))
                .startsWith("blocked: ")
                .contains("shop/wrong", "spec.egress[0].ports[0].port");
    }

    @Test
    void errorsInAPolicyToBeCheckedComeFirst() {
        PolicyReport answer = answer(questions.change(
                List.of(PolicyReader.read(KnownCluster.policyTree(
                        "wrong",
                        "{'podSelector':{'matchLabels':{'app':'none'}},'ingress':[{'ports':[{'port':'HTTP'}]}]}"))),
                false));

        assertThat(answer.text()).startsWith("blocked: there are errors").contains("ports[0].port", "\nallowed: ");
        assertThat(JsonWriter.compact(answer.fields())).startsWith("{\"verdict\":\"blocked\"");
    }

    /** Only that node knows whether its policies are in force. */
    @Test
    void theNodeThatEnforcesTheRulesIsNamed() {
        assertThat(explain("db-0", "db-1", "sql"))
                .startsWith("blocked: ")
                .contains("Node n2 enforces the ingress policies of shop/db-1")
                .doesNotContain("Node n1");
    }

    @Test
    void policyThatIsNotInForceBlocksNothingHere() {
        cluster.status("not in force", "network policies: no br_netfilter");

        assertThat(explain("web-0", "db-0", "80"))
                .startsWith("unknown: policies forbid shop/web-0")
                .contains("no br_netfilter");
        assertThat(explain("web-0", "db-0", "sql")).startsWith("allowed: ");
        assertThat(explain("db-0", "db-1", "sql")).as("of the other node").startsWith("blocked: ");
    }

    /** Earlier policies may still be in force, or none. */
    @Test
    void doubtsAboutPoliciesInForceAreNoted() {
        cluster.doubt("the API server is away");

        assertThat(explain("web-0", "db-0", "sql")).startsWith("allowed: ").contains("the API server is away");
    }

    @Test
    void podThatSharesItsNodesNetworkIsJudgedAsTheNode() {
        cluster.podOfHost("proxy-0", "n2", "10.0.0.2");

        assertThat(explain("proxy-0", "db-0", "80"))
                .startsWith("blocked: shop/proxy-0 (10.0.0.2) to ")
                .contains("egress: not filtered, shop/proxy-0 shares the network of its node");
    }

    @Test
    void anAddressThatMayBeAServiceIsNoted() {
        cluster.policy("closed", "{'podSelector':{'matchLabels':{'app':'web'}},'policyTypes':['Egress']}");

        assertThat(explain("web-0", "10.96.0.10", "53/udp"))
                .contains(
                        "port 53/udp",
                        "not filtered, 10.96.0.10 is not a pod",
                        "Policies see the pod behind a Service");
        assertThat(explain("web-0", "10.0.0.1", "22")).contains("a pod and its own node always reach each other");
    }

    @ParameterizedTest
    @CsvSource({
        "we, db-0, 80, no pod is named \"we\"; there is shop/web-0",
        "example.com, db-0, 80, anything else must be given by its address",
        "web-0, same-0, 80, 'several pods are named same-0: shop/same-0, test/same-0'",
        "web-0, new-0, 80, pod shop/new-0 has no address yet",
        "web-0, db-0, http, shop/db-0 has no port named \"http\"; it has sql (5432/tcp)",
        "web-0, 8.8.8.8, http, 8.8.8.8 has no port named \"http\": give its number",
        "web-0, db-0, 70000, port 70000 is not between 1 and 65535",
        "web-0, db-0, 80/tcpp, is not a port such as",
        "web-0, fd00::1, 80, no IP family in common",
    })
    void anUnclearQuestionIsAnsweredWithASuggestion(String source, String destination, String port, String answer) {
        cluster.pod("shop", "same-0", "n1", "10.32.0.8");
        cluster.pod("test", "same-0", "n1", "10.32.0.9");
        cluster.pod("shop", "new-0", "n1", "");

        assertThatThrownBy(() -> explain(source, destination, port))
                .hasCauseInstanceOf(InvalidQueryException.class)
                .hasMessageContaining(answer);
    }

    @ParameterizedTest
    @CsvSource({
        "api, api-7d9f8b6c5-x7k2p",
        "shop/api, api-7d9f8b6c5-x7k2p",
        "deploy/api, api-7d9f8b6c5-x7k2p",
        "shop/deployment/api, api-7d9f8b6c5-x7k2p",
        "api.shop, api-7d9f8b6c5-x7k2p",
        "api.shop.svc.cluster.local, api-7d9f8b6c5-x7k2p",
        "backup, backup-29980800-b5n6r",
        "sts/db, db-0",
        "db-0.db, db-0",
        "db-0.db.shop.svc, db-0",
        "pod/db-0, db-0"
    })
    void workloadStandsForOneOfItsPodsPreferablyALocalOne(String name, String pod) {
        cluster.pod("shop", "api-7d9f8b6c5-b5n6r", "n2", "10.32.0.8");
        cluster.pod("shop", "api-7d9f8b6c5-x7k2p", "n1", "10.32.0.9");
        cluster.pod("shop", "api-gateway-7d9f8b6c5-b5n6r", "n1", "10.32.0.10");
        cluster.pod("shop", "backup-29980800-b5n6r", "n1", "10.32.0.11");

        assertThat(explain("web-0", name, "80").replaceAll("\\s+", " ")).contains(" to shop/" + pod + " (");
    }

    @ParameterizedTest
    @CsvSource({
        "5432, port 5432/tcp",
        "udp/53, port 53/udp",
        "53/UDP, port 53/udp",
        "sctp/9, port 9/sctp",
        "sql/tcp, port 5432/tcp",
        "icmp, icmp"
    })
    void portsAreReadAsPeopleWriteThem(String port, String meant) {
        assertThat(explain("web-0", "db-0", port)).contains(", " + meant + "\n");
    }

    @Test
    void listNamesThePoliciesOfEachPodOfThisNode() {
        assertThat(answer(questions.isolation(false)).text()).isEqualTo("""
                Network policies on node n1: in force

                shop/db-0 (10.32.0.3)
                  ingress: db

                Not isolated: 1 pod (--all names them)
                """);
        assertThat(answer(questions.isolation(true)).text()).endsWith("""
                Not isolated:
                  shop/web-0 (10.32.0.2)
                """);
    }

    @Test
    void longListsFitATerminal() {
        for (int i = 0; i < 30; i++) {
            cluster.policy("policy-" + i, "{'podSelector':{}}");
        }

        assertThat(answer(questions.isolation(false)).text().lines())
                .hasSizeGreaterThan(8)
                .allMatch(line -> line.length() <= 80);
    }

    @Test
    void changeNamesConnectionsThatItWouldForbid() {
        cluster.connected("10.32.0.2", "10.32.0.3", 5432, 3)
                .connected("10.0.0.2", "10.32.0.2", 80, 1)
                .connected("10.32.0.2", "8.8.8.8", 443, 1);

        PolicyReport answer =
                check("web", "{'podSelector':{'matchLabels':{'app':'web'}},'egress':[{'ports':[{'port':443}]}]}");

        assertThat(answer.text()).isEqualTo("""
                blocked: 4 of 5 connections of pods in shop that pass this node
                  shop/web-0 (10.32.0.2) to shop/db-0 (10.32.0.3), port 5432/tcp: 3 connections
                    egress: no rule matches, isolated by shop/web
                  10.0.0.2 to shop/web-0 (10.32.0.2), port 80/tcp
                    ingress: no rule matches, isolated by shop/web
                Established connections continue; new connections like these are refused.
                """);
        assertThat(JsonWriter.compact(answer.fields())).startsWith("{\"verdict\":\"blocked\"");
    }

    @Test
    void changedPolicyTakesThePlaceOfThePresentOne() {
        cluster.connected("10.32.0.2", "10.32.0.3", 5432, 1);

        assertThat(check("db", "{'podSelector':{'matchLabels':{'app':'db'}}}").text())
                .startsWith("blocked: 1 of 1 ");
        assertThat(check("other", "{'podSelector':{'matchLabels':{'app':'db'}}}")
                        .text())
                .as("the present one still allows it")
                .startsWith("allowed: all 1 connection ");
    }

    /** New pods wait for the same thread. */
    @Test
    void connectionsAreEvaluatedForAShortTimeOnly() {
        cluster.connected("192.0.2.1", "10.32.0.2", 80, 1).connected("192.0.2.2", "10.32.0.2", 80, 1);
        PolicyDryRun change =
                new PolicyDryRun(List.of(PolicyReader.read(KnownCluster.policyTree("closed", "{}"))), false);
        List<BlockedFlow> cuts = new ArrayList<>();

        int next = cluster.query(
                        known -> change.evaluate(cluster.tracked(), 0, Duration.ZERO, change.compare(known), cuts))
                .toCompletableFuture()
                .join();

        assertThat(next).isOne();
        assertThat(cuts).hasSize(1);
    }

    @Test
    @Tag("slow")
    void answerSaysIfThereAreMoreConnectionsThanAreEvaluated() {
        for (int port = 1; port <= ConntrackReader.MAX_FLOWS; port++) {
            cluster.connected("192.0.2.1", "10.32.0.2", port, 1);
        }

        assertThat(check("closed", "{'podSelector':{}}").text())
                .startsWith("blocked: 20000 of 20000 connections")
                .contains("more pairs (--json names them)", "more connections than were evaluated");
    }

    /** An open connection may be forbidden already, and then is not affected. */
    @Test
    void aConnectionThatIsAlreadyForbiddenIsNotListed() {
        cluster.connected("10.32.0.2", "10.32.0.3", 80, 1);

        assertThat(check("more", "{'podSelector':{}}").text()).startsWith("allowed: ");
    }

    @Test
    void otherNodeSeesTheAddressThatThisOneGivesToClientsFromOutside() {
        cluster.connectedThrough("192.0.2.7", "10.40.0.3", 80);
        Map<String, Object> before = KnownCluster.policyTree(
                "db",
                "{'podSelector':{'matchLabels':{'app':'db'}},'ingress':[{'from':[{'ipBlock':{'cidr':'10.0.0.1/32'}}]}]}");
        cluster.policy("db", "{'podSelector':{'matchLabels':{'app':'db'}},'ingress':[{}]}");

        assertThat(answer(questions.change(List.of(PolicyReader.read(before)), false))
                        .text())
                .startsWith("allowed: ");
        assertThat(check(
                                "db",
                                "{'podSelector':{'matchLabels':{'app':'db'}},'ingress':[{'from':[{'ipBlock':{'cidr':"
                                        + "'192.0.2.7/32'}}]}]}")
                        .text())
                .startsWith("blocked: ");
    }
}
