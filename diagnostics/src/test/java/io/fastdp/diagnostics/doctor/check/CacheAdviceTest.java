package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.finding.Finding;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CacheAdviceTest {
    private static final String ENCRYPTED =
            SimulatedReadings.ESTABLISHED.replace("\"mtu\"", "\"encrypted\":true,\"mtu\"");

    @Test
    void passwordIsNotedIfItCoversAllPaths() {
        assertThat(note(ENCRYPTED).orElseThrow().toDo()).contains("--trusted-subnets");
        assertThat(note(ENCRYPTED, SimulatedReadings.ESTABLISHED)).isEmpty();
        assertThat(note()).isEmpty();
    }

    private static Optional<Finding> note(String... connections) {
        SimulatedReadings node = new SimulatedReadings();
        node.connections = List.of(connections);
        node.codes = ",\"EBPF\":{\"State\":\"on\",\"Summary\":\"on\",\"Containers\":1}";
        return CacheAdvice.note(node.report(), false);
    }
}
