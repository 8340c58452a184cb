package io.fastdp.policy.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyReaderTest {

    private static NetworkPolicy read(String spec) {
        return PolicyReader.read(Trees.policy("web", spec));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                                              | INGRESS",
                "{'egress': []}                                  | INGRESS",
                "{'policyTypes': null, 'egress': null}           | INGRESS",
                "{'egress': [{}]}                                | INGRESS,EGRESS",
                "{'policyTypes': [], 'egress': [{}]}             | INGRESS,EGRESS",
                "{'policyTypes': ['Egress'], 'ingress': [{}]}    | EGRESS",
                "{'policyTypes': ['Ingress'], 'egress': [{}]}    | INGRESS",
                "{'policyTypes': ['Ingress', 'Sideways']}        | INGRESS",
                "{'policyTypes': ['Sideways'], 'egress': [{}]}   | INGRESS,EGRESS",
            },
            quoteCharacter = '"')
    void missingTypesGetTheServersDefaults(String spec, String types) {
        List<String> isolated =
                read(spec).rules().keySet().stream().map(PolicyType::name).toList();

        assertThat(isolated).containsExactlyInAnyOrder(types.split(",", -1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'ports': [{'protocol': 'ICMP'}]}                      | ports[0].protocol",
                "{'ports': [{'port': 0}]}                               | ports[0].port",
                "{'ports': [{'port': 65536}]}                           | ports[0].port",
                "{'ports': [{'port': 80.5}]}                            | ports[0].port",
                "{'ports': [{'port': 'HTTP'}]}                          | ports[0].port",
                "{'ports': [{'port': 'a-name-too-long-'}]}              | ports[0].port",
                "{'ports': [{'port': '12-34'}]}                         | ports[0].port",
                "{'ports': [{'port': 'we--b'}]}                         | ports[0].port",
                "{'ports': [{'port': '80.5'}]}                          | ports[0].port",
                "{'ports': [{'port': '80'}]}                            | ports[0].port",
                "{'ports': [{'port': 80, 'endPort': 79}]}               | ports[0].endPort",
                "{'ports': [{'port': 'http', 'endPort': 90}]}           | ports[0].endPort",
                "{'ports': [{'endPort': 90}]}                           | ports[0].endPort",
                "{'ports': 80}                                          | ports",
                "{'ports': [{'ports': 80}]}                             | ports[0]",
                "{'from': [{}]}                                         | from[0]",
                "{'from': [{'nodeSelector': {}, 'podSelector': {}}]}    | from[0]",
                "{'from': [{'ipBlock': {'cidr': '10.0.0.0/8'}, 'podSelector': {}}]} | from[0]",
                "{'from': [{'ipBlock': {'cidr': '10.0.0.0'}}]}          | from[0].ipBlock.cidr",
                "{'from': [{'ipBlock': {'cidr': '10.0.0.0/33'}}]}       | from[0].ipBlock.cidr",
                "{'from': [{'ipBlock': {}}]}                            | from[0].ipBlock.cidr",
                "{'from': [{'ipBlock': {'cidr': '10.0.0.0/8', 'except': ['x']}}]} | from[0].ipBlock.except[0]",
                "{'from': [{'podSelector': {'matchLabels': {'a': 1}}}]} | from[0].podSelector.matchLabels.a",
                "{'from': [{'podSelector': {'matchExpressions': [{'key': 'a', 'operator': 'Gt'}]}}]}"
                        + " | from[0].podSelector.matchExpressions[0].operator",
                "{'from': [{'podSelector': {'matchExpressions': [{'key': 'a', 'operator': 'In'}]}}]}"
                        + " | from[0].podSelector.matchExpressions[0].values",
                "{'to': [{'podSelector': {}}]}                          | ''",
            },
            quoteCharacter = '"')
    void unreadableValueClosesItsRuleOnly(String rule, String field) {
        NetworkPolicy policy = read("{'ingress': [" + rule + ", {'ports': [{'port': 443}]}]}");

        assertThat(policy.rules(PolicyType.INGRESS).orElseThrow())
                .containsExactly(
                        new PolicyRule(1, List.of(), List.of(new PolicyRule.PortRange(Protocol.TCP, 443, 443))));
        assertThat(policy.problems()).hasSize(1);
        String place = "spec.ingress[0]" + (field.equals("''") ? "" : "." + field);
        assertThat(policy.problems().get(0).field()).isEqualTo(place);
        assertThat(policy.problems().get(0).toString())
                .startsWith("NetworkPolicy shop/web, " + place + ": ")
                .endsWith("The rule allows nothing until this is corrected");
    }

    @Test
    void problemContainsTheValueAndTheAllowedOnes() {
        NetworkPolicy policy = read("{'ingress': [{'ports': [{'protocol': 'ICMP'}]}]}");

        assertThat(policy.problems().get(0).text())
                .isEqualTo("is \"ICMP\", not TCP, UDP or SCTP. The rule allows nothing until this is corrected");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{'matchExpressions': [{'key': 'a', 'operator': 'Gt'}]}", "'web'", "{'matchNames': ['web']}"})
    void unreadableSubjectsIsolateTheNamespaceAndAllowNothing(String selector) {
        NetworkPolicy policy = read("{'podSelector': " + selector + ", 'ingress': [{}]}");

        assertThat(policy.subjects()).isEqualTo(LabelSelector.EVERYTHING);
        assertThat(policy.rules(PolicyType.INGRESS)).contains(List.of());
        assertThat(policy.problems()).hasSize(1);
    }

    @Test
    void rulesThatAreNoListAllowNothing() {
        NetworkPolicy policy = read("{'ingress': {}, 'egress': 5}");

        assertThat(policy.rules()).isEqualTo(Map.of(PolicyType.INGRESS, List.of(), PolicyType.EGRESS, List.of()));
        assertThat(policy.problems()).hasSize(2);
    }

    @Test
    void rulesBeyondTheLimitAreReportedAndIgnored() {
        String rules = "{'ports': [{'port': 1}]},".repeat(PolicyReader.MAX_RULES + 500);

        NetworkPolicy policy = read("{'ingress': [" + rules + "{}]}");

        assertThat(policy.rules(PolicyType.INGRESS).orElseThrow()).hasSize(PolicyReader.MAX_RULES);
        assertThat(policy.problems()).hasSize(1);
        assertThat(policy.problems().get(0).text()).contains("has 1501 rules");
    }

    @Test
    void numberOfReportedProblemsIsLimited() {
        NetworkPolicy policy = read("{'ingress': [" + "{'ports': 1},".repeat(100) + "{}]}");

        assertThat(policy.problems()).hasSize(10);
        assertThat(policy.rules(PolicyType.INGRESS).orElseThrow()).hasSize(1);
    }

    @Test
    void selectorsThatMeanTheSameAreEqual() {
        NetworkPolicy one = read("{'podSelector': {'matchLabels': {'a': '1', 'b': '2'}}}");
        NetworkPolicy other = read("{'podSelector': {'matchLabels': {'b': '2'}, 'matchExpressions':"
                + " [{'key': 'a', 'operator': 'In', 'values': ['1', '1']}]}}");

        assertThat(one).isEqualTo(other);
    }

    @Test
    void selectorsWithSimilarTextsHaveDifferentParts() {
        PodSelector namespaceOnly = new PodSelector(LabelSelector.of("a", "b"), LabelSelector.EVERYTHING);
        PodSelector podOnly = new PodSelector(LabelSelector.EVERYTHING, LabelSelector.of("a", "b"));

        assertThat(namespaceOnly.parts()).isNotEqualTo(podOnly.parts());
    }

    /** Reading any tree ends, and returns a policy that isolates pods. */
    @Test
    @Tag("slow")
    void anyTreeIsRead() {
        Random random = new Random(7);
        for (int i = 0; i < 5000; i++) {
            Map<String, Object> policy = Trees.policy(
                    "web",
                    "{'podSelector': {'matchLabels': {'a': 'b'}}, 'policyTypes': ['Ingress'], 'ingress': [{'from':"
                            + " [{'podSelector': {'matchExpressions': [{'key': 'a', 'operator': 'In', 'values': ['b']}]}},"
                            + " {'ipBlock': {'cidr': '10.0.0.0/8', 'except': ['10.1.0.0/16']}}],"
                            + " 'ports': [{'port': 80, 'endPort': 90, 'protocol': 'UDP'}, {'port': 'http'}]}]}");
            Map<String, Object> mutated = new HashMap<>(policy);
            mutated.put("spec", mutate(policy.get("spec"), random));

            NetworkPolicy read = PolicyReader.read(mutated);

            assertThat(read.rules()).as("seed 7, round " + i).isNotEmpty();
        }
    }

    private static Object mutate(Object tree, Random random) {
        Object[] others = {null, 1, -1, 1e99, true, "", "x", "::/0", List.of(), Map.of(), List.of(List.of(1))};
        if (random.nextInt(12) == 0) {
            return others[random.nextInt(others.length)];
        }
        if (tree instanceof Map<?, ?> object) {
            Map<String, Object> changed = new HashMap<>();
            object.forEach((key, value) ->
                    changed.put(random.nextInt(30) == 0 ? "other" : key.toString(), mutate(value, random)));
            return changed;
        }
        if (tree instanceof List<?> list) {
            List<Object> changed = new ArrayList<>();
            list.forEach(each -> changed.add(mutate(each, random)));
            return changed;
        }
        return tree;
    }
}
