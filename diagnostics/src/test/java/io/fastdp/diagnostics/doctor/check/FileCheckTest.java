package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.HostFiles;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.packetpath.LinuxDistribution;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FileCheckTest {
    @Test
    void fullDiskIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(
                        node -> node.files = files(Optional.of("No space left on device"), 0, "10-weave.conflist")))
                .contains("the agent cannot save its state: No space left");
    }

    @Test
    void fullDiskStopsPodsOnlyWhenTheAllocatorSaysSo() {
        SimulatedReadings node = new SimulatedReadings();
        node.files = files(Optional.of("No space left on device"), 0, "10-weave.conflist");
        assertThat(node.first().what()).endsWith("will stop when its journal needs more space");

        node.ipam += ",\"Faults\":[\"cannot write the journal\"]";
        assertThat(node.first().what()).endsWith("; new containers cannot get an address");

        node.ipam = "";
        assertThat(node.first().what()).endsWith("No space left on device");
    }

    @Test
    void readOnlyDiskIsNamedBeforeTheAgentThatCannotStart() {
        assertThat(SimulatedReadings.firstAfter(node -> {
                    node.withAgent(AgentSnapshot.State.NOT_RUNNING).vports = Optional.empty();
                    node.files = files(Optional.of("Read-only file system"), 0, "10-weave.conflist");
                    node.remove("vethwe-datapath");
                }))
                .contains("the agent cannot save its state: Read-only file system");
    }

    @Test
    void almostFullDiskIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(
                        node -> node.files = files(Optional.empty(), 4096, "10-weave.conflist")))
                .contains("the agent's disk is almost full");
    }

    @Test
    void otherNetworkFirstIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(
                        node -> node.files = files(Optional.empty(), 1L << 30, "05-other.conf", "10-weave.conflist")))
                .contains("05-other.conf comes before 10-weave.conflist");
    }

    @Test
    void adviceNamesTheHostsConfigurationDirectory() {
        SimulatedReadings node = new SimulatedReadings();
        node.files = new HostFiles(
                "/weavedb/weave",
                Optional.empty(),
                1L << 30,
                List.of("10-calico.conflist", "10-weave.conflist"),
                Optional.of("10-weave.conflist"),
                Map.of(),
                LinuxDistribution.UNKNOWN,
                new CniDirectories("/var/bin", "/var/net.d"));

        assertThat(node.first().toDo()).contains("mv /var/net.d/10-calico.conflist");
    }

    private static HostFiles files(Optional<String> unwritable, long free, String... plugins) {
        return new HostFiles(
                "/weavedb/weave",
                unwritable,
                free,
                List.of(plugins),
                Optional.of("10-weave.conflist"),
                Map.of(),
                LinuxDistribution.UNKNOWN,
                CniDirectories.USUAL);
    }
}
