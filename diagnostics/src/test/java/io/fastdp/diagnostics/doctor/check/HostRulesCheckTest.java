package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.firewall.InstalledRules;
import io.fastdp.netlink.testing.FakeRouteKernel;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HostRulesCheckTest {

    @Test
    void kernelWithoutNftablesHasNoFlushedTables() throws IOException {
        assertThat(HostRulesCheck.flushedTables(new FakeRouteKernel())).isEmpty();
    }

    @Test
    void tablesThatCannotBeListedAreUnknown() throws IOException {
        assertThatThrownBy(() -> HostRulesCheck.flushedTables(FakeNode.REFUSING))
                .hasMessageContaining("EPERM");
    }

    @Test
    void agentWithHostRulesOffNeedsNone() throws IOException {
        SimulatedReadings node = new SimulatedReadings().withAgent(AgentSnapshot.State.NOT_RUNNING);
        node.rules = Optional.of(new InstalledRules(List.of(), ""));
        assertThat(new HostRulesCheck().of(node.readings())).hasSize(1);

        node.service = Optional.of(new NodeReadings.Service(
                "failed", "failed", 0, Optional.empty(), Optional.empty(), List.of("--host-rules=off")));

        assertThat(new HostRulesCheck().of(node.readings())).isEmpty();
    }
}
