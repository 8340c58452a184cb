package io.fastdp.policy.enforcement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class NpcMetricsPortTest {
    private final FakeHost host = new FakeHost(protocol -> {
        throw new AssertionError("no kernel here");
    });
    private long now;
    private final NpcMetricsPort port = new NpcMetricsPort(host, () -> Duration.ofNanos(now));

    @Test
    void portIsServedWhileNoOtherControllerNeedsIt() {
        port.reconcile(false, false, false);
        assertThat(host.events).as("the enforcing program is not known").isEmpty();

        port.reconcile(true, false, false);
        port.reconcile(true, false, false);
        assertThat(host.events).containsExactly("metrics on port 6781");

        port.reconcile(false, false, false);
        port.reconcile(true, false, false);
        assertThat(host.events)
                .containsExactly("metrics on port 6781", "no metrics on port 6781", "metrics on port 6781");
    }

    @Test
    void controllerThatBeginsBesideAnIdleAgentHasTheFirstChoice() {
        port.reconcile(false, true, false);
        assertThat(host.events).isEmpty();

        now += Duration.ofMinutes(1).toNanos();
        port.reconcile(false, true, false);

        assertThat(host.events).containsExactly("metrics on port 6781");
    }

    @Test
    void portOfWeaveNetsControllerIsServedWhenItIsFree() {
        host.takePort();

        port.reconcile(true, false, true);
        port.reconcile(true, false, true);
        assertThat(host.events).isEmpty();

        host.freePort();
        now += Duration.ofMinutes(10).toNanos();
        port.reconcile(true, false, true);

        assertThat(host.events).containsExactly("metrics on port 6781");
    }

    @Test
    void portThatAnotherProgramHadFirstIsLeftToIt() {
        host.takePort();
        port.reconcile(true, false, false);

        host.freePort();
        now += Duration.ofMinutes(10).toNanos();
        port.reconcile(false, false, false);
        port.reconcile(true, false, false);

        assertThat(host.events).isEmpty();
    }
}
