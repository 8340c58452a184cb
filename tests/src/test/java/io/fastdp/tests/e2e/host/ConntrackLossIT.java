package io.fastdp.tests.e2e.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.AgentlessPolicyCluster;
import io.fastdp.tests.lab.policy.EchoConnection;
import io.fastdp.tests.lab.policy.EchoConnection.Outcome;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/**
 * Network policies still hold for connections whose conntrack entries are lost, and TCP resets have valid sequence
 * numbers.
 */
@AnyConfiguration(repeatedInMain = false)
class ConntrackLossIT {
    private static final int PORT = 80;
    private static final Duration SHORT = Duration.ofSeconds(2);

    private static AgentlessPolicyCluster site() throws IOException {
        Environment.requireRoot();
        try (InputStream in = ConntrackLossIT.class.getResourceAsStream("/vectors/network-policy-cases.json")) {
            return new AgentlessPolicyCluster(world(new ObjectMapper().readValue(in, Map.class)));
        }
    }

    /** Two nodes whose pods have addresses of both families. */
    @SuppressWarnings("unchecked")
    private static Map<String, Object> world(Map<?, ?> vectors) {
        return (Map<String, Object>) ((Map<?, ?>) vectors.get("worlds")).get("dual");
    }

    private static EchoConnection connect(AgentlessPolicyCluster site, String client, String server, boolean ipv6)
            throws IOException {
        String address = site.cluster().addresses(server).stream()
                .filter(each -> each.contains(":") == ipv6)
                .findFirst()
                .orElseThrow();
        InetSocketAddress dialled = new InetSocketAddress(InetAddress.getByName(address), PORT);
        return new EchoConnection(site.network(), client, server, dialled, PORT);
    }

    /** Isolates x/a, which only one namespace may reach and be reached from. */
    private static void isolate(AgentlessPolicyCluster site, String type, String namespace) throws IOException {
        String peers = type.equals("Ingress") ? "'ingress':[{'from'" : "'egress':[{'to'";
        site.cluster()
                .putPolicy(KubernetesNode.object("{'metadata':{'namespace':'x','name':'p'},'spec':{'podSelector':"
                        + "{'matchLabels':{'pod':'a'}},'policyTypes':['" + type + "']," + peers
                        + ":[{'namespaceSelector':{'matchLabels':{'ns':'" + namespace + "'}}}]}]}}"));
        site.sync();
    }

    @ParameterizedTest
    @CsvSource({
        "Ingress, y/ds, x/a, false", // on one node
        "Ingress, y/ds, x/a, true",
        "Ingress, y/v4, x/a, false", // on two
        "Egress, x/a, y/ds, true",
        "Egress, x/a, y/v4, false"
    })
    void allowedConnectionGoesOnOrIsReset(String type, String client, String server, boolean ipv6) throws IOException {
        try (AgentlessPolicyCluster site = site()) {
            isolate(site, type, "y");
            try (EchoConnection connection = connect(site, client, server, ipv6)) {
                assertThat(connection.ask()).isEqualTo(Outcome.ANSWERED);

                site.endConnections();

                assertThat(connection.ask()).isNotEqualTo(Outcome.LOST);
            }
            try (EchoConnection connection = connect(site, client, server, ipv6)) {
                site.endConnections();

                assertThat(connection.push(Duration.ofSeconds(60)))
                        .as("a late answer, for which the client only waits")
                        .isEqualTo(Outcome.ANSWERED);
            }
        }
    }

    /** A pod that may not reach another gets no answer, from which it could learn of it. */
    @Test
    void forbiddenConnectionStaysEndedWithoutAnAnswer() throws IOException {
        try (AgentlessPolicyCluster site = site()) {
            isolate(site, "Ingress", "y");
            try (EchoConnection connection = connect(site, "y/v4", "x/a", false)) {
                isolate(site, "Ingress", "x");

                site.endConnections();

                assertThat(connection.ask(SHORT)).isEqualTo(Outcome.LOST);
                assertThat(connection.push(SHORT))
                        .as("the isolated pod itself is told")
                        .isEqualTo(Outcome.RESET);
            }
        }
    }
}
