package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.netlink.IpVersion;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EspOffloadAdviceTest {
    private static final String ENCRYPTED =
            SimulatedReadings.ESTABLISHED.replace("\"mtu\"", "\"encrypted\":true,\"mtu\"");

    private final SimulatedReadings node = new SimulatedReadings();

    @Test
    void flagIsSuggestedForAnIpsecConnectionWithoutItsModule() {
        assertThat(note(ENCRYPTED, IpVersion.IPV4).orElseThrow().toDo()).contains("--esp-offload");
        assertThat(note(ENCRYPTED, IpVersion.IPV6)).isEmpty();
    }

    @Test
    void otherConnectionsNeedNoModule() {
        assertThat(note(SimulatedReadings.ESTABLISHED, IpVersion.IPV4)).isEmpty();
        assertThat(note(ENCRYPTED.replace("fastdp", "sleeve"), IpVersion.IPV4)).isEmpty();
        assertThat(note(ENCRYPTED.replace("\"mtu\"", "\"wireguard\":\"192.0.2.1:6785\",\"mtu\""), IpVersion.IPV4))
                .isEmpty();
    }

    @Test
    void agentThatHasTheFlagIsToldAboutTheBlacklist() {
        node.codes = ",\"ESPOffload\":{\"Modules\":[],\"Summary\":\"off\"}";

        assertThat(note(ENCRYPTED, IpVersion.IPV4).orElseThrow().toDo())
                .contains("blacklists")
                .doesNotContain("--esp-offload");
    }

    private Optional<Finding> note(String connection, IpVersion lacking) {
        node.connections = List.of(connection);
        return EspOffloadAdvice.note(node.report(), lacking::equals);
    }
}
