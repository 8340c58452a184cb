package io.fastdp.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.testing.MeshHarness;
import io.fastdp.mesh.testing.MeshHarness.Host;
import io.fastdp.mesh.wire.Password;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MeshPasswordChangeTest {
    private static final Password OLD = Password.of("old");
    private static final Password NEW = Password.of("new");

    private static Host start(MeshHarness harness, int number, Password password) {
        return harness.start(
                number, config -> config.withSecurity(new MeshConfig.Security(Optional.of(password), List.of())));
    }

    @ParameterizedTest
    @CsvSource({"old, true, 1", "old, false, 1", "new, true, 1", "new, false, 1", "other, true, 0", "other, false, 0"})
    void peerWithTwoPasswordsConnectsWithEitherAndWithNoOther(String theirs, boolean dials, int connections) {
        MeshHarness harness = new MeshHarness(1);
        Host both = start(harness, 1, OLD);
        Host single = start(harness, 2, Password.of(theirs));
        both.mesh().setPasswords(List.of(OLD, NEW));
        harness.advance(Duration.ofSeconds(1));

        (dials ? both : single).connect(dials ? single : both);
        harness.advance(Duration.ofMillis(900));

        assertThat(both.mesh().passwordsInUse().values()).hasSize(connections).allMatch(Password.of(theirs)::equals);
        harness.advance(Duration.ofMinutes(10));
        assertThat(both.overlay().stops()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void eachConnectionIsReplacedOnceAndTheRemovalEndsOnlyThoseOfTheLostHost(long seed) {
        MeshHarness harness = new MeshHarness(seed);
        List<Host> hosts = new ArrayList<>();
        for (int number = 1; number <= 5; number++) {
            Host host = start(harness, number, OLD);
            host.connect(hosts.toArray(Host[]::new));
            hosts.add(host);
        }
        harness.advance(Duration.ofMinutes(2));
        Collections.shuffle(hosts, new Random(seed));
        Host lost = hosts.remove(0);
        int before = stops(hosts);

        for (Host host : hosts) {
            host.mesh().setPasswords(List.of(OLD, NEW));
            harness.advance(Duration.ofMillis(seed * seed * 100));
        }
        harness.advance(Duration.ofSeconds(5));

        hosts.forEach(host ->
                assertThat(host.mesh().passwordsInUse().values()).containsExactlyInAnyOrder(OLD, NEW, NEW, NEW));
        hosts.forEach(host -> host.mesh().setPasswords(List.of(NEW)));
        harness.advance(Duration.ofMinutes(2));
        assertThat(lost.mesh().passwordsInUse()).isEmpty();
        assertThat(MeshHarness.agree(hosts)).isTrue();
        assertThat(stops(hosts) - before).isEqualTo(4 * 4);
    }

    @Test
    void peersThatDisagreeOnTheOrderKeepAStableConnection() {
        MeshHarness harness = new MeshHarness(1);
        Host one = start(harness, 1, OLD);
        Host other = start(harness, 2, OLD);
        one.connect(other);
        harness.advance(Duration.ofSeconds(5));

        one.mesh().setPasswords(List.of(OLD, NEW));
        other.mesh().setPasswords(List.of(NEW, OLD));
        harness.advance(Duration.ofMinutes(10));

        assertThat(one.overlay().stops()).hasSize(1);
        assertThat(MeshHarness.agree(List.of(one, other))).isTrue();
    }

    private static int stops(List<Host> hosts) {
        return hosts.stream().mapToInt(host -> host.overlay().stops().size()).sum();
    }
}
