package io.fastdp.policy.feature;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.AttachedContainer;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PodAndNamespaceReader;
import io.fastdp.policy.model.PolicyReader;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.RuleEncoder;
import io.fastdp.policy.table.TableDiff;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compiles one policy, so that the class data archive includes the compiler. */
final class PolicyTraining {
    private static final String POD = """
                    {'metadata': {'namespace': 'shop', 'name': 'web', 'labels': {'app': 'web'}},
                     'spec': {'nodeName': 'training'}, 'status': {'phase': 'Running', 'podIP': '10.32.0.2'}}
                    """;
    private static final String POLICY = """
                    {'metadata': {'namespace': 'shop', 'name': 'web'},
                     'spec': {'podSelector': {'matchLabels': {'app': 'web'}}, 'policyTypes': ['Ingress', 'Egress'],
                              'ingress': [{'from': [{'podSelector': {}}], 'ports': [{'port': 80}]}],
                              'egress': [{'to': [{'ipBlock': {'cidr': '192.0.2.0/24'}}]}]}}
                    """;

    private PolicyTraining() {}

    static void run() throws IOException {
        PolicyState state = new PolicyState(CompilerSettings.of("training"));
        state.put(new Namespace("shop", Map.of()));
        state.put(PodAndNamespaceReader.pod(JsonField.root(json(POD)).asLenient(PodObject.class)));
        state.put(PolicyReader.read(json(POLICY)));
        List.of(Kind.values()).forEach(state::listed);
        state.network(List.of(Range.of(IpPrefix.parse("10.32.0.0/12"))));
        state.attach(new AttachedContainer(
                1,
                Optional.of(new NamespacedName("shop", "web")),
                "",
                List.of(IpPrefix.parse("10.32.0.2/32").address())));
        TableDiff.between(List.of(), state.compile().tables(), new RuleEncoder(true));
    }

    private static Map<String, Object> json(String text) throws IOException {
        return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
