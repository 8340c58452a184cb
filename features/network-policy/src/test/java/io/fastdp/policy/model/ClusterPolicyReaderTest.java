package io.fastdp.policy.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.Json;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.policy.model.ClusterRule.Action;
import io.fastdp.policy.model.PolicyRule.PortRange;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterPolicyReaderTest {
    private static final String HEAD = "'tier':'Baseline','priority':7,'subject':{'namespaces':{}}";
    private static final String ALL_KINDS = HEAD + """
            ,'ingress':[{'action':'Pass','from':[{'pods':{'podSelector':{'matchLabels':{'a':'b'}}}}],
                'protocols':[{'destinationNamedPort':'web'}]}],
            'egress':[{'name':'out','action':'Accept',
                'to':[{'nodes':{}},{'networks':['10.0.0.0/8','::/0']},{'domainNames':['*.Example.com.']}],
                'protocols':[{'udp':{'destinationPort':{'number':53}}},{'sctp':{}},
                    {'tcp':{'destinationPort':{'range':{'start':80,'end':90}}}}]}]""";

    private static byte[] json(String spec) {
        return ("{'metadata':{'name':'p'},'spec':{" + spec + "}}")
                .replace('\'', '"')
                .getBytes(UTF_8);
    }

    private static ClusterPolicy read(String spec) throws IOException {
        return ClusterPolicyReader.read(Json.read(json(spec)));
    }

    @Test
    void allFieldsAreRead() throws IOException {
        ClusterPolicy policy = read(ALL_KINDS);

        assertThat(policy.problems()).isEmpty();
        assertThat(policy.tier()).isEqualTo(ClusterPolicy.Tier.BASELINE);
        assertThat(policy.priority()).isEqualTo(7);
        assertThat(policy.rules(PolicyType.INGRESS).get(0).match().ports())
                .as("a name in each protocol")
                .hasSize(3);
        ClusterRule out = policy.rules(PolicyType.EGRESS).get(0);
        assertThat(out.name()).isEqualTo("out");
        assertThat(out.match().peers()).hasSize(4).endsWith(new DomainName("*.example.com"));
        assertThat(out.match().ports())
                .containsExactly(
                        new PortRange(Protocol.UDP, 53, 53),
                        PortRange.all(Protocol.SCTP),
                        new PortRange(Protocol.TCP, 80, 90));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'to':[{'serviceAccounts':{}}] | to[0]",
                "'to':[{}] | to[0]",
                "'to':[] | to",
                "'to':[{'nodes':{},'networks':['::/0']}] | to[0]",
                "'to':[{'networks':['10.0.0.0']}] | to[0].networks[0]",
                "'to':[{'nodes':{'matchExpressions':[{'key':'a','operator':'in'}]}}] | to[0].nodes.matchExpressions[0].operator",
                "'to':[{'nodes':{}}],'protocols':[{'icmp':{}}] | protocols[0]",
                "'to':[{'domainNames':['a.*.com']}] | to[0].domainNames"
            })
    void unreadableAcceptMatchesNothingAndOtherRulesDenyEverything(String rule, String field) throws IOException {
        for (Action action : Action.values()) {
            ClusterPolicy policy = read(HEAD + ",'egress':[{'action':'" + action + "'," + rule + "}]");

            assertThat(policy.rules(PolicyType.EGRESS))
                    .isEqualTo(
                            action == Action.ACCEPT
                                    ? List.of()
                                    : List.of(
                                            new ClusterRule("", Action.DENY, new PolicyRule(0, List.of(), List.of()))));
            assertThat(policy.problems())
                    .singleElement()
                    .asString()
                    .startsWith("ClusterNetworkPolicy p, spec.egress[0]." + field);
        }
    }

    @Test
    void unreadableSubjectLeavesOnlyTheDenyRulesForAllPods() throws IOException {
        ClusterPolicy policy = read("""
                'tier':'Admin','priority':1,'subject':{'serviceAccounts':{}},
                'egress':[{'action':'Accept','to':[{'nodes':{}}]},{'action':'Deny','to':[{'nodes':{}}]}]""");

        assertThat(policy.subjects()).isEqualTo(new PodSelector(LabelSelector.EVERYTHING, LabelSelector.EVERYTHING));
        assertThat(policy.rules(PolicyType.EGRESS))
                .extracting(ClusterRule::action)
                .containsExactly(Action.DENY);
        assertThat(policy.problems()).singleElement().asString().contains("applies to all pods");
    }

    @Test
    @Tag("slow")
    void noObjectMakesItThrow() {
        int read = Fuzzing.run(
                1, List.of(json(ALL_KINDS)), IOException.class, text -> ClusterPolicyReader.read(Json.read(text)));

        assertThat(read).isPositive();
    }
}
