package io.fastdp.tests.bench.comparison;

import static io.fastdp.policy.testing.StateFeeder.feed;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.AttachedContainer;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.kernel.KernelTables;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * Enforces a network policy in one of fastdp's networks. The agent's policy compiler runs in
 * the benchmark, so that no API server is needed.
 */
final class PolicyNetworks {

    private static final String NAMESPACE = "shop";
    private static final String APP = "measured";
    private static final Range POD_NETWORK = Range.of(IpPrefix.parse("10.32.0.0/12"));

    private static final String POD = """
            {'metadata': {'namespace': 'shop', 'name': '%s', 'labels': {'app': '%s'}},
             'spec': {'nodeName': '%s'}, 'status': {'phase': 'Running', 'podIP': '%s'}}
            """;

    /** Lets the pods of an app talk only to each other. */
    private static final String POLICY = """
            {'metadata': {'namespace': 'shop', 'name': 'closed'},
             'spec': {'podSelector': {'matchLabels': {'app': '%1$s'}}, 'policyTypes': ['Ingress', 'Egress'],
                      'ingress': [{'from': [%2$s]}], 'egress': [{'to': [%2$s]}]}}
            """;

    private PolicyNetworks() {}

    /** The policy selects both pods. */
    static Ends isolated(Node one, Node two, Ends pods) {
        return build(one, two, pods, APP);
    }

    /** The policy selects neither pod. */
    static Ends unselected(Node one, Node two, Ends pods) {
        return build(one, two, pods, "other");
    }

    private static Ends build(Node one, Node two, Ends pods, String selectedApp) {
        for (Node node : List.of(one, two)) {
            PolicyState state = new PolicyState(CompilerSettings.of(node.name()));
            feed(state, Kind.NAMESPACE, KubernetesNode.object("{'metadata': {'name': 'shop'}}"));
            feed(
                    state,
                    Kind.POD,
                    KubernetesNode.object(
                            POD.formatted(one, APP, one, pods.client().address())));
            feed(
                    state,
                    Kind.POD,
                    KubernetesNode.object(
                            POD.formatted(two, APP, two, pods.server().address())));
            feed(
                    state,
                    Kind.NETWORK_POLICY,
                    KubernetesNode.object(POLICY.formatted(selectedApp, KubernetesNode.pods(selectedApp))));
            List.of(Kind.values()).forEach(state::listed);
            state.network(List.of(POD_NETWORK));
            state.attach(container(node, node.equals(one) ? pods.client() : pods.server()));
            enforce(node, state);
        }
        assertThat(pods.client()
                        .run("ping", "-c", "1", "-W", "1", two.address())
                        .succeeded())
                .as("whether a pod reaches an address that the policy does not allow")
                .isEqualTo(!selectedApp.equals(APP));
        return pods;
    }

    private static AttachedContainer container(Node node, TestPod pod) {
        String port = pod.run("cat", "/sys/class/net/eth0/iflink").orFail().output();
        return new AttachedContainer(
                Integer.parseInt(port.strip()),
                Optional.of(new NamespacedName(NAMESPACE, node.name())),
                "",
                List.of(AddressParser.address(pod.address()).orElseThrow()));
    }

    private static void enforce(Node node, PolicyState state) {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(node.namespace());
                KernelTables tables = KernelTables.open(namespace.kernel())) {
            tables.write(state.compile().tables());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
