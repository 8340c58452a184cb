package io.fastdp.controller.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.Problem;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    private static final InetAddress HOST = InetAddresses.forString("2001:db8::7");

    private final Refusals refusals = new Refusals();

    @Test
    void hostThatKeepsTryingIsNamedFirstDuringAScan() {
        refusals.record(HOST, Duration.ZERO);
        refusals.record(HOST, Duration.ofSeconds(2));

        for (int i = 1; i <= 10 * Refusals.MAX_ADDRESSES; i++) {
            refusals.record(InetAddresses.fromInteger(i), Duration.ofSeconds(3));
        }

        List<Problem> problems = refusals.problems(address -> false, Duration.ofSeconds(4));
        assertThat(problems).hasSize(4);
        assertThat(problems.get(0).text()).contains("`fastdp connect 2001:db8::7`");
    }

    @Test
    void problemEndsWhenTheHostStopsTrying() {
        refusals.record(HOST, Duration.ZERO);

        assertThat(refusals.problems(address -> false, Refusals.MEMORY.minusSeconds(1)))
                .hasSize(1);
        assertThat(refusals.problems(address -> false, Refusals.MEMORY)).isEmpty();
    }

    @Test
    void problemEndsWhenTheHostIsAdmitted() {
        refusals.record(HOST, Duration.ZERO);

        assertThat(refusals.problems(HOST::equals, Duration.ZERO)).isEmpty();
    }
}
