package io.fastdp.policy.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.objects.PodObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodAndNamespaceReaderTest {
    private static Pod read(Map<String, Object> tree) {
        return PodAndNamespaceReader.pod(JsonField.root(tree).asLenient(PodObject.class));
    }

    private static Pod pod(String spec, String status) {
        return read(Trees.tree("{'metadata': {'namespace': 'shop', 'name': 'web', 'uid': 'u'}, 'spec': " + spec
                + ", 'status': " + status + "}"));
    }

    @Test
    void podHasAddressesOfBothFamiliesOnce() {
        Pod pod = pod("{}", "{'podIP': '10.1.2.3', 'podIPs': [{'ip': '10.1.2.3'}, {'ip': 'fd00::1'}, {'ip': 'x'}]}");

        assertThat(pod.addresses())
                .containsExactly(
                        AddressParser.address("10.1.2.3").orElseThrow(),
                        AddressParser.address("fd00:0::1").orElseThrow());
    }

    @Test
    void portsOfSidecarsCountAndThoseOfOtherInitContainersDoNot() {
        Pod pod = pod(
                "{'containers': [{'ports': [{'name': 'http', 'containerPort': 80}, {'containerPort': 81}]},"
                        + " {'ports': [{'name': 'http', 'containerPort': 8080},"
                        + " {'name': 'http', 'containerPort': 80, 'protocol': 'UDP'}]}],"
                        + " 'initContainers': [{'ports': [{'name': 'once', 'containerPort': 1}]},"
                        + " {'restartPolicy': 'Always', 'ports': [{'name': 'side', 'containerPort': 15021}]}]}",
                "{}");

        assertThat(pod.ports())
                .containsExactly(
                        new Pod.Port(new PortName(Protocol.TCP, "http"), 80),
                        new Pod.Port(new PortName(Protocol.UDP, "http"), 80),
                        new Pod.Port(new PortName(Protocol.TCP, "side"), 15021));
    }

    @ParameterizedTest
    @CsvSource({
        "false, Running, true",
        "false, Pending, true",
        "false, Succeeded, false",
        "false, Failed, false",
        "true, Running, false"
    })
    void finishedPodsAndThoseOfTheHostNetworkAreNotActive(boolean hostNetwork, String phase, boolean active) {
        Pod pod = pod("{'hostNetwork': " + hostNetwork + "}", "{'phase': '" + phase + "'}");

        assertThat(pod.active()).isEqualTo(active);
    }

    @Test
    void podWithoutFieldsIsRead() {
        Pod pod = read(Map.of("spec", List.of(), "status", "x"));

        assertThat(pod.name()).isEqualTo(new NamespacedName("", ""));
        assertThat(pod.addresses()).isEmpty();
    }

    @Test
    void namespaceAlwaysHasItsNameAsLabel() {
        Namespace namespace = PodAndNamespaceReader.namespace(ObjectMeta.of(
                JsonField.root(Trees.tree("{'metadata': {'name': 'shop', 'labels': {'team': 'blue'}}}"))));

        assertThat(namespace.labels()).isEqualTo(Map.of("team", "blue", "kubernetes.io/metadata.name", "shop"));
    }
}
