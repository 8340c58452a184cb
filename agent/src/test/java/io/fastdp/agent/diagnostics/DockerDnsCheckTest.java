package io.fastdp.agent.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.net.HostAndPort;
import io.fastdp.base.json.JsonField;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.docker.ContainerInfo;
import io.fastdp.docker.DockerNetwork;
import io.fastdp.netlink.testing.FakeRouteKernel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DockerDnsCheckTest {
    private static final String AGENT = "172.17.0.1";

    private final List<Map<String, Object>> containers = new ArrayList<>();
    private List<String> asked = List.of(AGENT);

    private boolean wasConfigured;

    private static Map<String, Object> bridge(String name, String device, String subnet) {
        return Map.of(
                "Name",
                name,
                "Id",
                "0123456789abcdef",
                "Driver",
                "bridge",
                "Options",
                Map.of("com.docker.network.bridge.name", device),
                "IPAM",
                Map.of("Config", List.of(Map.of("Subnet", subnet))));
    }

    private void run(String name, String... networks) {
        containers.add(Map.of(
                "Names",
                List.of("/" + name),
                "NetworkSettings",
                Map.of("Networks", Maps.asMap(Set.of(networks), any -> Map.of()))));
    }

    private List<Finding> findings(String input) {
        List<Map<String, Object>> networks = List.of(
                bridge("bridge", "docker0", "172.17.0.0/16"),
                bridge("docker_gwbridge", "docker_gwbridge", "172.18.0.0/16"),
                bridge("plain", "", "172.19.0.0/16"),
                Map.of("Name", "front", "Driver", "fastdp"),
                Map.of("Name", "back", "Driver", "fastdp", "Internal", true));
        return new DockerDnsCheck(
                        HostAndPort.fromParts(AGENT, 53),
                        asked,
                        wasConfigured,
                        JsonField.root(networks).asLenientList(DockerNetwork.class),
                        JsonField.root(containers).asLenientList(ContainerInfo.Summary.class))
                .findings(FirewallSimulator.of(
                        new FakeRouteKernel(), "*filter\n:INPUT ACCEPT [0:0]\n" + input + "COMMIT\n"));
    }

    @Test
    void firewallIsNamedWithTheBridgesThatItBlocks() {
        run("web", "front", "plain");
        run("old", "bridge");

        assertThat(findings("-A INPUT -i docker0 -j ACCEPT\n-A INPUT -j REJECT\n"))
                .singleElement()
                .satisfies(found -> {
                    assertThat(found.toDo()).contains("port 53 on docker_gwbridge and br-0123456789ab;");
                    assertThat(found.evidence()).allMatch(line -> line.contains("-j REJECT"));
                });
        assertThat(findings("")).isEmpty();
    }

    @Test
    void containersWithOnlyInternalNetworksAreNamed() {
        run("web", "front", "back");
        assertThat(findings("")).isEmpty();

        run("db", "back");

        assertThat(findings("")).singleElement().satisfies(found -> {
            assertThat(found.what()).contains("back is internal");
            assertThat(found.evidence()).containsExactly("only on internal networks: db");
        });
    }

    @Test
    void secondServerIsAFaultOnTheDefaultBridge() {
        asked = List.of(AGENT, "192.0.2.53");
        run("web", "front");
        assertThat(findings("")).isEmpty();

        run("alpine", "bridge");

        assertThat(findings(""))
                .singleElement()
                .satisfies(found -> assertThat(found.toDo()).contains("\"dns\": [\"172.17.0.1\"] "));
    }

    @Test
    void missingSettingIsOnlyANote() {
        asked = List.of();
        run("web", "front");

        assertThat(findings("")).extracting(Finding::severity).containsExactly(Finding.Severity.NOTE);
    }

    @Test
    void operatorsOwnServersGetNoNote() {
        asked = List.of("192.0.2.53");

        assertThat(findings("")).isEmpty();
    }

    @Test
    void removalOfTheInstallersSettingGetsNoNote() {
        asked = List.of();
        wasConfigured = true;

        assertThat(findings("")).isEmpty();
    }
}
