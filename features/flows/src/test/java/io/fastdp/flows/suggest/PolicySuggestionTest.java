package io.fastdp.flows.suggest;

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
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Rows;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.report.Cluster;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.Port;
import io.fastdp.policy.manifest.PolicyFile;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PolicyReader;
import io.fastdp.policy.model.PolicyRule;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.Protocol;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PolicySuggestionTest {
    private static final FlowEnd DB = app("db");

    private static final FlowEnd NODE = FlowEnd.at(Kind.NODE, "node2", forString("10.40.0.0"));
    private static final Cluster CLUSTER = new Cluster(
            Set.of(forString("192.168.1.11"), forString("192.168.1.14")),
            Set.of(forString("192.168.1.2"), forString("192.168.1.3")),
            false);

    private static PolicySuggestion.Result suggest(List<String> added, List<String> excluded, List<FlowRow> rows)
            throws IOException {
        return PolicySuggestion.of(
                ClusterHistory.merge(List.of(Rows.export("a", Set.of(), rows)), Instant.EPOCH),
                CLUSTER,
                new PolicySuggestion.Request("shop", added, excluded));
    }

    private static String suggest(FlowRow... rows) throws IOException {
        return suggest(List.of(), List.of(), List.of(rows)).manifest();
    }

    private static List<String> remarks(FlowRow... rows) throws IOException {
        return suggest(List.of(), List.of(), List.of(rows)).remarks();
    }

    private static FlowEnd address(String text) {
        return FlowEnd.at(Kind.OUTSIDE, "", forString(text));
    }

    /** Reads a manifest as {@code policy check} does. */
    private static List<NetworkPolicy> read(String manifest) throws IOException {
        PolicyFile file =
                PolicyFile.read("-", new ByteArrayInputStream(manifest.getBytes(StandardCharsets.UTF_8)), "default");
        List<NetworkPolicy> policies =
                file.policies().stream().map(PolicyReader::read).toList();
        assertThat(file.warnings()).isEmpty();
        assertThat(policies).flatMap(NetworkPolicy::problems).isEmpty();
        return policies;
    }

    @Test
    void clientsOfOnePortShareARuleAndDnsIsAllowed() throws IOException {
        FlowEnd web = app("web", Map.of("app.kubernetes.io/name", "web", "helm.sh/chart", "web-1", "team", "a"));

        assertThat(suggest(allowed(web, DB, 5432), allowed(app("on"), DB, 5432)))
                .contains("""
                metadata:
                  name: allow-db
                  namespace: shop
                  labels: {app.kubernetes.io/managed-by: fastdp-suggest}
                spec:
                  podSelector: {matchLabels: {app: db}}
                  policyTypes: [Ingress, Egress]
                  ingress:
                    # 2 connections, last 2027-01-01 00:00.
                    - from:
                        - podSelector: {matchLabels: {app.kubernetes.io/name: web}}  # 1 connection, last 2027-01-01 00:00
                        - podSelector: {matchLabels: {app: "on"}}  # 1 connection, last 2027-01-01 00:00
                      ports: [{protocol: TCP, port: 5432}]
                  egress:
                    # Not used yet, but nearly every program needs DNS.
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
                .contains("shop/job is left out and will be blocked", "unknown (10.32.0.9) to shop/db");
        assertThat(suggest(bare, Rows.later(allowed(app("job"), DB, 5432), 60)))
                .contains("- podSelector: {matchLabels: {app: job}}");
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
    void nodeIsAllowedByTheBlockAroundAllNodes() throws IOException {
        assertThat(suggest(allowed(NODE, DB, 80), allowed(DB, address("192.168.1.11"), 9100)))
                .contains("ingress:", "egress:", "host in 192.168.1.8/29")
                .doesNotContain("10.40.0.0", "/32", IpBlock.FORWARDED);
    }

    @Test
    void clientsBehindANodePortGetAPolicyOfTheirOwn() throws IOException {
        FlowRow client = allowed(outside(1), DB, 80);
        FlowRow forwarded = new FlowRow(client.flow(), false, FlowRow.SeenBy.SENDER, client.tally());

        List<NetworkPolicy> policies = read(suggest(forwarded, allowed(NODE, DB, 80), allowed(NODE, DB, 9187)));

        assertThat(policies)
                .extracting(each -> each.name().name())
                .containsExactly("allow-db", "allow-db-forwarded", "default-deny");
        assertThat(policies.get(0).rules().get(PolicyType.INGRESS))
                .flatMap(PolicyRule::peers)
                .containsExactly(
                        new IpBlock(IpPrefix.parse("192.168.1.8/29"), List.of()),
                        new IpBlock(IpPrefix.parse("198.18.0.1/32"), List.of()));
        assertThat(policies.get(1).rules().get(PolicyType.INGRESS))
                .containsExactly(new PolicyRule(
                        0,
                        List.of(new IpBlock(IpPrefix.parse("192.168.1.8/29"), List.of(), true)),
                        List.of(new PolicyRule.PortRange(Protocol.TCP, 80, 80))));
    }

    @Test
    void oneApiServerStandsForAll() throws IOException {
        assertThat(suggest(allowed(DB, address("192.168.1.2"), 6443)))
                .contains("{cidr: \"192.168.1.0/28\"}")
                .doesNotContain("/32");
    }

    @Test
    void guessesAreWarnedOfAtTheirPolicyAndOnStandardError() throws IOException {
        FlowRow[] rows = {
            allowed(DB, outside(1), 443),
            allowed(Rows.pod("Deployment", "old", "version=3"), DB, 30_001),
            allowed(app("web"), DB, 30_101),
            allowed(app("web"), DB, 30_457),
            allowed(app("web"), DB, 30_872),
            new FlowRow(
                    new RecordedFlow(app("web"), DB, new Port(1, 0)),
                    false,
                    FlowRow.SeenBy.BOTH,
                    Tally.of(1, Rows.NOW, Rows.NOW))
        };
        String comment = suggest(rows)
                .replaceAll("(?s).*---\n(.*)apiVersion[^#]*name: allow-db.*", "$1")
                .replaceAll("\n# +", " ");

        for (String warning : List.of(
                "allows 198.18.0.1 by address",
                "selects pods by version=3",
                "chosen at random",
                "icmp will be blocked")) {
            assertThat(comment).contains(warning);
            assertThat(remarks(rows)).anyMatch(each -> each.startsWith("warning: ") && each.contains(warning));
        }
        assertThat(remarks(allowed(app("web"), DB, 5432))).isEmpty();
    }

    @Test
    void multicastNeedsTheAnnotationAndGetsNoRule() throws IOException {
        FlowRow row = allowed(DB, FlowEnd.at(Kind.GROUP, "", forString("239.1.1.1")), 45_588);

        assertThat(suggest(row)).doesNotContain("ipBlock");
        assertThat(remarks(row))
                .singleElement()
                .asString()
                .endsWith("kubectl annotate namespace shop fastdp.io/multicast-enabled=true");
    }

    @Test
    void debugPodIsLeftOutUnlessItIsAdded() throws IOException {
        List<FlowRow> rows = List.of(allowed(Rows.pod("", "debug", "run=debug"), DB, 5432));

        assertThat(suggest(List.of(), List.of(), rows).manifest())
                .doesNotContain("run: debug", "5432")
                .contains("shop/debug is left out");
        assertThat(suggest(List.of("debug"), List.of(), rows).manifest()).contains("run: debug", "5432");
    }

    @Test
    void addAllowsOnlyWhatTheNamedWorkloadWasRefused() throws IOException {
        List<FlowRow> rows = List.of(
                blocked(allowed(app("reports"), DB, 5432), 0),
                blocked(allowed(app("intruder"), DB, 22), 0),
                blocked(allowed(app("web"), app("reports"), 80), 0),
                allowed(app("web"), DB, 5433));

        PolicySuggestion.Result result = suggest(List.of("shop/reports"), List.of(), rows);

        assertThat(result.manifest())
                .contains("port: 5432", "port: 80", "# 1 refused attempt, last")
                .doesNotContain("port: 22}");
        assertThat(result.remarks())
                .containsExactly(
                        "now allowed: shop/reports to shop/db, port 5432/tcp",
                        "now allowed: shop/web to shop/reports, port 80/tcp");
        assertThat(suggest(List.of(), List.of("web"), rows).manifest())
                .doesNotContain("app: web", "port: 5433", "port: 5432");
        assertThatThrownBy(() -> suggest(List.of("reprots"), List.of(), rows))
                .hasMessageContaining("no workload named reprots");
    }

    @Test
    void policyNamesAreValidAndDistinct() throws IOException {
        List<FlowEnd> clients = List.of(
                Rows.pod("Deployment", "a", "app=1"),
                Rows.pod("StatefulSet", "a", "app=2"),
                Rows.pod("Custom", "A_b..c-\u2028", "app=3"),
                Rows.pod("Deployment", "x".repeat(199) + ".y", "app=4"),
                Rows.pod("Deployment", "x".repeat(253), "app=5"),
                Rows.pod("Deployment", "x".repeat(252), "app=6"));

        assertThat(read(suggest(
                        clients.stream().map(each -> allowed(each, DB, 80)).toArray(FlowRow[]::new))))
                .extracting(each -> each.name().name())
                .contains("allow-a", "allow-a-statefulset")
                .hasSize(8)
                .doesNotHaveDuplicates();
    }

    @Test
    void rulesBeyondThePoliciesLimitAreSpreadOverSeveral() throws IOException {
        FlowRow[] rows = IntStream.range(0, 1020)
                .mapToObj(number -> allowed(DB, outside(number), 1 + number))
                .toArray(FlowRow[]::new);

        assertThat(read(suggest(rows)))
                .flatMap(each -> each.rules().get(PolicyType.EGRESS))
                .hasSize(1020);
    }

    @Test
    void namespaceWithoutFlowsIsRefused() {
        assertThatThrownBy(() -> suggest()).hasMessageContaining("no connection of the namespace shop");
    }
}
