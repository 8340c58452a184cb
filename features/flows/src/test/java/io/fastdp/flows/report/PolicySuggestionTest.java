package io.fastdp.flows.report;

import static com.google.common.net.InetAddresses.forString;
import static io.fastdp.flows.history.Rows.allowed;
import static io.fastdp.flows.history.Rows.app;
import static io.fastdp.flows.history.Rows.blocked;
import static io.fastdp.flows.history.Rows.outside;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowEnd.Kind;
import io.fastdp.flows.history.FlowRow;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PolicySuggestionTest {
    private static final FlowEnd DB = app("db");

    private static String suggest(FlowRow... rows) throws IOException {
        return PolicySuggestion.of(
                ClusterHistory.merge(List.of(ClusterHistoryTest.export("a", rows)), Instant.EPOCH), "shop");
    }

    @Test
    void clientsOfOnePortShareARuleAndDnsIsAllowed() throws IOException {
        FlowEnd web = app("web", Map.of("app.kubernetes.io/name", "web", "helm.sh/chart", "web-1", "team", "a"));

        assertThat(suggest(allowed(web, DB, 5432), allowed(app("on"), DB, 5432)))
                .contains("""
                metadata: {name: allow-db, namespace: shop}
                spec:
                  podSelector: {matchLabels: {app: db}}
                  policyTypes: [Ingress, Egress]
                  ingress:
                    - from:
                        - podSelector: {matchLabels: {app.kubernetes.io/name: web}}
                        - podSelector: {matchLabels: {app: "on"}}
                      ports: [{protocol: TCP, port: 5432}]
                  egress:
                    - to:
                        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}
                          podSelector: {matchLabels: {k8s-app: kube-dns}}
                      ports: [{protocol: TCP, port: 53}, {protocol: UDP, port: 53}]
                """)
                .endsWith("  podSelector: {}\n  policyTypes: [Ingress, Egress]\n");
    }

    @Test
    void latestOutcomeDecides() throws IOException {
        FlowRow row = allowed(app("web"), DB, 5432);

        assertThat(suggest(row, blocked(row, 60))).doesNotContain("port: 5432").contains("Left out");
        assertThat(suggest(row, blocked(row, -60))).contains("port: 5432");
    }

    @Test
    void selectorExcludesAWorkloadWithFurtherLabels() throws IOException {
        FlowEnd debug = app("debug", Map.of("app", "web", "role", "debug"));

        assertThat(suggest(allowed(app("web"), DB, 5432), blocked(allowed(debug, DB, 5432), 0)))
                .contains(
                        "- podSelector: {matchLabels: {app: web}, matchExpressions: [{key: role, operator: NotIn, values: [debug]}]}");
    }

    @Test
    void unknownAndUnlabelledClientsGetNoRuleUntilTheyHaveALabel() throws IOException {
        FlowRow bare = allowed(app("job", Map.of()), DB, 5432);

        assertThat(suggest(bare, allowed(FlowEnd.at(Kind.UNKNOWN, "", forString("10.32.0.9")), DB, 5432)))
                .doesNotContain("ingress:")
                .contains("shop/job: its pods have no label", "unknown (10.32.0.9) to shop/db");
        assertThat(suggest(bare, allowed(app("job"), DB, 5432))).contains("- podSelector: {matchLabels: {app: job}}");
    }

    @Test
    void manyOutsideClientsOpenAPortUnlessOneWasBlocked() throws IOException {
        FlowRow[] rows = IntStream.range(0, 10)
                .mapToObj(number -> allowed(outside(number), DB, 80))
                .toArray(FlowRow[]::new);
        assertThat(suggest(rows))
                .contains("{cidr: \"0.0.0.0/0\", except: [\"10.32.0.0/12\"]}")
                .doesNotContain("/32");

        rows[0] = blocked(rows[0], 0);

        assertThat(suggest(rows)).contains("198.18.0.9/32").doesNotContain("0.0.0.0/0", "198.18.0.0/32");
    }

    @Test
    void namespaceWithoutFlowsIsRefused() {
        assertThatThrownBy(PolicySuggestionTest::suggest).hasMessageContaining("no connection of the namespace shop");
    }
}
