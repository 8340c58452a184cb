package io.fastdp.kubernetes.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.api.NodeList.LocalNode;
import io.fastdp.kubernetes.api.NodeList.Others;
import io.fastdp.kubernetes.objects.NodeObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeListTest {
    private static final Instant NOW = Instant.parse("2026-01-02T12:00:00Z");
    private static final ClusterNode SELF =
            node("a", "'status':{'addresses':[" + address("InternalIP", "10.0.2.15") + "]}");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            InternalIP=10.0.0.2                         | 10.0.0.2
            InternalIP=fd00::2,InternalIP=10.0.0.2      | 10.0.0.2
            ExternalIP=192.0.2.2,InternalIP=10.0.0.2    | 10.0.0.2
            ExternalIP=192.0.2.2                        | 192.0.2.2
            InternalIP=,ExternalIP=192.0.2.2            | 192.0.2.2
            InternalIP=10.0.0.256,ExternalIP=192.0.2.2  | 192.0.2.2
            InternalIP=127.0.0.1,Hostname=node-b        | node-b
            Hostname=node-b                             | node-b
            Hostname=10.0.0.2                           | 10.0.0.2
            InternalIP=fd00::2,Hostname=node-b          | fd00::2
            InternalIP=fe80::2,Hostname=node-b          | node-b
            """)
    void nodeIsDialledAtTheFirstAddressThatCanBeUsed(String reported, String dialled) {
        Others others = others(reporting("b", reported));

        assertThat(others.targets()).containsExactly(dialled);
        assertThat(others.count()).isEqualTo(1);
        assertThat(others.unusable()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"InternalIP=10.0.2.15", "InternalIP=", "InternalIP=10.0.2", "InternalIP=::1", "Unheard=x"})
    void nodeWithoutAnAddressOfItsOwnCountsAndIsNamed(String reported) {
        Others others = others(reporting("b", reported));

        assertThat(others.targets()).isEmpty();
        assertThat(others.count()).isEqualTo(1);
        assertThat(others.unusable()).isEqualTo(Map.of("b", reported.contains("10.0.2.15") ? "10.0.2.15" : ""));
    }

    @Test
    void nodeWithOurAddressIsDialledAtAnotherOne() {
        Others others = others(reporting("b", "InternalIP=10.0.2.15,InternalIP=192.168.56.12,Hostname=b"));

        assertThat(others.targets()).containsExactly("192.168.56.12");
        assertThat(others.unusable()).isEqualTo(Map.of("b", "10.0.2.15"));
    }

    @Test
    void hundredNodesWithOneAddressAreAHundred() {
        Others others = others(IntStream.range(0, 100)
                .mapToObj(number -> reporting("b" + number, "InternalIP=10.0.2.15"))
                .toArray(ClusterNode[]::new));

        assertThat(others.count()).isEqualTo(100);
        assertThat(others.unusable()).hasSize(100);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'metadata':{'name':'b','labels':{'kubernetes.io/os':'windows'}}",
                "'metadata':{'name':'b','labels':{'kubernetes.io/os':'linux','type':'virtual-kubelet'}}",
                "'metadata':{'name':'b'},'spec':{'taints':[{'key':'virtual-kubelet.io/provider','effect':'NoSchedule'}]}",
                "'metadata':{'name':'b'},'status':{'conditions':[{'type':'Ready','status':'Unknown','lastTransitionTime':'2026-01-02T09:00:00Z'}]}"
            })
    void nodeOnWhichNoAgentRunsDoesNotCount(String node) {
        assertThat(others(parsed(node))).isEqualTo(Others.NONE);
    }

    /** On a new cluster every kubelet waits for a network; others may be starting again. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "'status':'False','lastTransitionTime':'2025-01-02T09:00:00Z'",
                "'status':'Unknown','lastTransitionTime':'2026-01-02T11:30:00Z'",
                "'status':'Unknown','lastTransitionTime':'long ago'",
                "'status':'Unknown'"
            })
    void nodeThatIsNotReadyCounts(String condition) {
        ClusterNode node =
                parsed("'metadata':{'name':'b'},'status':{'conditions':[{'type':'Ready'," + condition + "}]}");

        assertThat(others(node).count()).isEqualTo(1);
    }

    @Test
    void lostNodeWhosePeerHasJoinedCounts() {
        ClusterNode lost = parsed("'metadata':{'name':'b'},'status':{'conditions':["
                + "{'type':'Ready','status':'Unknown','lastTransitionTime':'2026-01-01T09:00:00Z'}]}");
        NodeList nodes = new NodeList(Stream.of(SELF, lost).toList());

        assertThat(nodes.others(viewer("a"), "b"::equals, NOW).count()).isEqualTo(1);
    }

    @Test
    void nodeWhoseNameIsNotListedIsTheOneWithItsAddress() {
        NodeList nodes = new NodeList(
                Stream.of(SELF, reporting("b", "InternalIP=10.0.0.2")).toList());

        assertThat(nodes.others(viewer("unknown"), node -> true, NOW).targets()).containsExactly("10.0.0.2");
    }

    private static Others others(ClusterNode... nodes) {
        return new NodeList(Stream.concat(Stream.of(SELF), Stream.of(nodes)).toList())
                .others(viewer("a"), node -> false, NOW);
    }

    private static LocalNode viewer(String name) {
        return new LocalNode(name, Set.of("10.0.2.15", "192.168.56.11"));
    }

    private static ClusterNode reporting(String name, String addresses) {
        return node(
                name,
                "'status':{'addresses':["
                        + String.join(
                                ",",
                                Stream.of(addresses.split(","))
                                        .map(each -> address(each.split("=", 2)[0], each.split("=", 2)[1]))
                                        .toList())
                        + "]}");
    }

    private static String address(String type, String address) {
        return "{'type':'" + type + "','address':'" + address + "'}";
    }

    private static ClusterNode node(String name, String rest) {
        return parsed("'metadata':{'name':'" + name + "'}," + rest);
    }

    private static ClusterNode parsed(String fields) {
        try {
            return ClusterNode.of(
                    JsonField.parse(("{" + fields + "}").replace('\'', '"')).asLenient(NodeObject.class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
