package io.fastdp.flows.check;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.flows.report.Cluster;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.manifest.PolicyFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyLintTest {
    private static final PolicyLint LINT = new PolicyLint(
            new Cluster(
                    Set.of(forString("192.168.1.11"), forString("192.168.1.12")),
                    Set.of(forString("192.168.1.2"), forString("192.168.1.3")),
                    false),
            List.of(IpPrefix.parse("10.32.0.0/12")),
            Set.of(Map.entry("app", "hello-00001")));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            from: [{podSelector: {matchLabels: {app: web, version: v1}}}]   | selects pods by version=v1,
            from: [{podSelector: {matchLabels: {git: 4f2a9c1}}}]            | selects pods by git=4f2a9c1,
            from: [{podSelector: {matchLabels: {app: hello-00001}}}]        | selects pods by app=hello-00001,
            from: [{ipBlock: {cidr: 10.40.0.0/32}}]                         | any pod can inherit it
            from: [{ipBlock: {cidr: 192.168.1.11/32}}]                      | but not 192.168.1.12.
            from: [{ipBlock: {cidr: 192.168.1.2/32}}]                       | but not 192.168.1.3.
            from: [{ipBlock: {cidr: 203.0.113.5/32}}]                       | allows 203.0.113.5 by address
            ports: [{port: 30101}, {port: 30457}, {port: 30872}]            | chosen at random
            from: [{podSelector: {matchLabels: {app: web, dag_id: sales}}}] |
            from: [{ipBlock: {cidr: 192.168.1.8/29}}]                       |
            from: [{ipBlock: {cidr: 169.254.20.10/32}}]                     |
            ports: [{port: 30000, endPort: 31000}]                          |
            """)
    void rulesThatMayNotLastGetOneWarning(String rule, @Nullable String warning) throws IOException {
        String manifest =
                "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a}, spec: {podSelector: {}, ingress: [{"
                        + rule + "}]}}";
        PolicyFile file =
                PolicyFile.read("-", new ByteArrayInputStream(manifest.getBytes(StandardCharsets.UTF_8)), "shop");

        List<String> warnings = LINT.warnings(file.parsed().getFirst());

        assertThat(warnings)
                .hasSize(warning == null ? 0 : 1)
                .allSatisfy(each -> assertThat(each).contains(warning));
    }
}
