package io.fastdp.policy.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.json.Json;
import io.fastdp.kubernetes.testing.JsonTrees;
import io.fastdp.policy.model.PolicyReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyFileTest {
    private static final int FUZZ = Integer.getInteger("fastdp.fuzz.iterations", 5_000);

    private static final String WRONG = " \n\t:-{}[]&*!|>'\"%@#?,x\0\u00ff";

    private static final String POLICY = """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata:
              name: db
            spec:
              podSelector:
                matchLabels: {app: db, since: 2024-01-01}
              ingress:
              - ports:
                - port: 5432
            """;

    private static final String CLUSTER_POLICY = """
            apiVersion: policy.networking.k8s.io/v1alpha2
            kind: ClusterNetworkPolicy
            metadata: {name: nodes}
            spec:
              tier: Admin
              priority: 1
              subject: {pods: {podSelector: {}}}
              egress:
              - action: Deny
                to: [{nodes: {}}]
                protocols: [{tcp: {destinationPort: {range: {start: 1, end: 9}}}}]
            """;

    @Test
    void clusterPolicyHasNoNamespace() throws IOException {
        assertThat(names(read(CLUSTER_POLICY + "---\n" + POLICY))).containsExactly("/nodes", "shop/db");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "v1alpha2 | v1alpha1 | write apiVersion: policy.networking.k8s.io/v1alpha2",
                "egress: | egres: | has the field \"egres\"",
                "podSelector: {} | namespaceSelector: {} | spec.subject.pods.podSelector is missing",
                "end: 9 | end: 1 | write it as a number",
                "{destinationPort: {range: {start: 1, end: 9}}} | {} | a range from 1 to 65535",
                "{tcp: {destinationPort: {range: {start: 1, end: 9}}}} | {destinationNamedPort: ssh} | which only pods and namespaces have"
            })
    void clusterPolicyThatKubernetesWouldRefuseIsAnError(String right, String wrong, String message) {
        assertThatThrownBy(() -> read(CLUSTER_POLICY.replace(right, wrong))).hasMessageContaining(message);
    }

    private static PolicyFile read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private static PolicyFile read(byte[] text) throws IOException {
        return PolicyFile.read("-", new ByteArrayInputStream(text), "shop");
    }

    private static List<String> names(PolicyFile file) {
        return file.policies().stream()
                .map(policy -> JsonTrees.object(policy, "metadata"))
                .map(metadata -> JsonTrees.text(metadata, "namespace") + "/" + JsonTrees.text(metadata, "name"))
                .toList();
    }

    @Test
    void policyIsReadWithItsValuesAsTheyAreWritten() throws IOException {
        Map<String, Object> policy = read(POLICY).policies().get(0);

        assertThat(new String(Json.write(JsonTrees.object(policy, "spec")), StandardCharsets.UTF_8))
                .isEqualTo("{\"podSelector\":{\"matchLabels\":{\"app\":\"db\",\"since\":\"2024-01-01\"}},"
                        + "\"ingress\":[{\"ports\":[{\"port\":5432}]}]}");
        assertThat(names(read(POLICY))).containsExactly("shop/db");
    }

    @Test
    void otherObjectsAreSkippedByName() throws IOException {
        PolicyFile file = read("# a file of a chart\n---\n---\n" + POLICY
                + "---\napiVersion: v1\nkind: Service\nmetadata: {name: web}\n"
                + "---\napiVersion: projectcalico.org/v3\nkind: NetworkPolicy\nmetadata: {name: calico}\n");

        assertThat(names(file)).containsExactly("shop/db");
        assertThat(file.skipped()).containsExactly("Service web", "NetworkPolicy of projectcalico.org/v3 calico");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"apiVersion\": \"v1\", \"kind\": \"List\", \"items\": [{\"apiVersion\": \"networking.k8s.io/v1\", \"kind\": \"NetworkPolicy\", \"metadata\": {\"name\": \"a\"}},\n"
                        + "\t{\"apiVersion\": \"networking.k8s.io/v1\", \"kind\": \"NetworkPolicy\", \"metadata\": {\"name\": \"b\", \"namespace\": \"test\"}}]}",
                "{\"apiVersion\": \"networking.k8s.io/v1\", \"kind\": \"NetworkPolicy\", \"metadata\": {\"name\": \"a\"}}\n"
                        + "{\"apiVersion\": \"networking.k8s.io/v1\", \"kind\": \"NetworkPolicy\", \"metadata\": {\"name\": \"b\", \"namespace\": \"test\"}}",
                "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicyList\nitems:\n- metadata: {name: a}\n- metadata: {name: b, namespace: test}\n",
            })
    void listsAndJsonAreRead(String text) throws IOException {
        assertThat(names(read(text))).containsExactly("shop/a", "test/b");
    }

    @Test
    void textOfWindowsIsRead() throws IOException {
        String text = "\uFEFF" + POLICY.replace("\n", "\r\n");

        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertThat(names(read(text.getBytes(charset)))).as(charset.name()).containsExactly("shop/db");
        }
    }

    @Test
    void mistakesAreNamedWithTheirLine() {
        assertThatThrownBy(() -> read(POLICY.replace("  name: db", "\tname: db")))
                .hasMessage("standard input:4: a tab, which YAML does not allow for indentation: use spaces");
        assertThatThrownBy(() -> read("{\n\"kind\": ]")).hasMessageStartingWith("standard input:2: ");
        assertThatThrownBy(() -> read(POLICY.replace("name: db", "label: db")))
                .hasMessageContaining("standard input:1: ")
                .hasMessageContaining("no metadata.name");
        assertThatThrownBy(() -> read(POLICY + "---\n- a\n")).hasMessageStartingWith("standard input:12: ");
        assertThatThrownBy(() -> read("a: b\nc: \u0007"))
                .hasMessageStartingWith("standard input:2: a control character");
        assertThatThrownBy(() -> read(POLICY + "  policyType: [Egress]\n"))
                .hasMessageStartingWith("standard input:1: ")
                .hasMessageContaining("policyType");
    }

    @Test
    void templateOfHelmIsToldFromAnObject() {
        for (String template : List.of(
                "{{ if .Values.policy }}\n" + POLICY + "{{ end }}\n",
                POLICY.replace("name: db", "name: {{ .Release.Name }}"),
                POLICY.replace("app: db", "{{ .Release.Name }}: db"),
                POLICY + "{{- toYaml .Values.rules | indent 2 }}\n")) {
            assertThatThrownBy(() -> read(template))
                    .as(template)
                    .hasMessageStartingWith("standard input:")
                    .hasMessageEndingWith("the output of 'helm template'");
        }
    }

    @Test
    void missingFileIsNamed(@TempDir Path directory) {
        Path file = directory.resolve("policy.yaml");

        assertThatThrownBy(() -> PolicyFile.read(file.toString(), InputStream.nullInputStream(), "shop"))
                .hasMessageStartingWith("cannot read " + file + ": ");
    }

    /** Ten aliases a level: a small file that stands for more than memory takes. */
    @Test
    void repetitionByAliasesHasALimit() {
        StringBuilder text = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i < 25; i++) {
            text.append("a" + i + ": &a" + i + " [*a" + (i - 1) + ", *a" + (i - 1) + "]\n");
        }

        assertThatThrownBy(() ->
                        read("apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: a}\nspec:\n  "
                                + text.toString().replace("\n", "\n  ")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("too deep or too large");
        assertThatThrownBy(
                        () -> read(
                                "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: a}\nspec: &a {b: *a}\n"))
                .isInstanceOf(IOException.class);
    }

    @Test
    void whateverIsReadFailsWithALineAtWorst() {
        Random random = new Random(7);
        for (int i = 0; i < FUZZ / 10; i++) {
            byte[] text = POLICY.getBytes(StandardCharsets.UTF_8);
            for (int change = random.nextInt(5); change >= 0; change--) {
                text[random.nextInt(text.length)] = (byte) WRONG.charAt(random.nextInt(WRONG.length()));
            }
            try {
                read(text);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("standard input:");
            }
        }
    }

    @Test
    void aRepeatedFieldIsAWarning() throws IOException {
        PolicyFile file = read(POLICY + "metadata: {name: last}\n");

        assertThat(names(file)).containsExactly("shop/last");
        assertThat(file.warnings())
                .containsExactly("standard input:11: metadata is repeated, and only its last value counts");
    }

    static Stream<String> recordedVerdicts() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/kubectl-verdicts.txt")).stream()
                .filter(line -> !line.startsWith("#"));
    }

    @ParameterizedTest
    @MethodSource("recordedVerdicts")
    void agreesWithKubectl(String line) {
        String[] fields = line.translateEscapes().split("\\|", 3);
        String text = fields[1].equals("*") ? fields[2] : POLICY.replace(fields[1], fields[2]);

        assertThat(verdict(text.getBytes(StandardCharsets.ISO_8859_1))).as(line).startsWith(fields[0]);
    }

    private static String verdict(byte[] text) {
        try {
            return read(text).policies().stream()
                    .flatMap(policy -> PolicyReader.read(policy).problems().stream())
                    .findFirst()
                    .map(error -> "refused: " + error)
                    .orElse("applied");
        } catch (IOException e) {
            return "refused: " + e.getMessage();
        }
    }

    @Test
    void numberInPlaceOfAPortNameGetsAWarning() throws IOException {
        String text = CLUSTER_POLICY
                .replace("nodes: {}", "namespaces: {}")
                .replaceFirst("\\{tcp.*}", "{destinationNamedPort: \"5432\"}");

        assertThat(read(text).warnings()).singleElement().asString().contains("\"5432\" is taken for a name");
    }

    @Test
    void quotedPortOfANetworkPolicyIsAProblem() throws IOException {
        assertThat(PolicyReader.read(read(POLICY.replace("5432", "\"5432\""))
                                .policies()
                                .get(0))
                        .problems()
                        .toString())
                .contains("write a number without quotes");
    }

    @Test
    void olderClusterPolicyIsSkippedWithItsVersionAndAWarning() throws IOException {
        PolicyFile file = read(CLUSTER_POLICY.replace("Cluster", "Admin").replace("v1alpha2", "v1alpha1"));

        assertThat(file.skipped()).containsExactly("AdminNetworkPolicy of policy.networking.k8s.io/v1alpha1 nodes");
        assertThat(file.warnings()).singleElement().asString().contains("does not enforce");
    }

    @Test
    void noBreakSpaceIsNamedUnlessItIsInAComment() throws IOException {
        assertThatThrownBy(() -> read(POLICY.replace("  name", "\u00a0\u00a0name")))
                .hasMessageContaining("Line 4: there is a no-break or invisible space (U+00A0)");
        assertThat(read("#\u00a0a comment\n" + POLICY).warnings()).isEmpty();
    }

    @Test
    void valueOfSeveralMegabytesIsRead() throws IOException {
        String value = "x\uD83D\uDE00".repeat(1 << 20);

        PolicyFile file = read("apiVersion: v1\nkind: Secret\nmetadata: {name: " + value + "}\n---\n" + POLICY);

        assertThat(file.skipped()).containsExactly("Secret " + value);
        assertThat(names(file)).containsExactly("shop/db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"- a\n", "a: b\n", "a,", "[", "? a\n"})
    void tooManyEntriesAreRefusedWithTheLimit(String entry) {
        assertThatThrownBy(() -> read(entry.repeat(1_000_001)))
                .hasMessageContaining("more than 1000000 fields and list items");
    }

    @Test
    void mergedFieldsOfAllDocumentsCountAsEntries() {
        String fields = IntStream.range(0, 1000).mapToObj(i -> "k" + i + ": v").collect(Collectors.joining(", "));
        String document = "a: &a {" + fields + "}\nb: {<<: [" + "*a, ".repeat(400) + "]}\n---\n";

        assertThatThrownBy(() -> read(document.repeat(3))).hasMessageContaining("more than 1000000 fields");
    }

    @Test
    void ownFieldsOverrideMergedOnesAndEarlierMergesLaterOnes() throws IOException {
        String text = POLICY.replace(
                "{app: db, since: 2024-01-01}", "{<<: [&a {app: a, tier: a}, {tier: b, zone: b}, *a], app: own}");

        PolicyFile file = read(text);

        assertThat(PolicyReader.read(file.policies().get(0)).subjects()).hasToString("app=own,tier=a,zone=b");
        assertThat(file.warnings()).isEmpty();
    }

    @Test
    void deepNestingIsRefused() {
        assertThatThrownBy(() -> read("a:\t" + "[".repeat(100_000))).hasMessageContaining("more than 50 levels");
    }
}
