package io.fastdp.firewall.iptables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.firewall.SampleRules;
import io.fastdp.firewall.backend.RuleBackend.Outcome;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class IptablesBackendTest {
    private final FakeIpSet networks = new FakeIpSet();
    private final IptablesBackend backend = new IptablesBackend(
            new FakeIptables(Flavour.LEGACY),
            Optional.of(networks),
            SampleRules.known(SampleRules.POLICY),
            MonotonicTime::now);

    @Test
    void aFlushedSetIsRefilledAtTheNextCheck() throws IOException {
        backend.converge(SampleRules.policy());
        networks.content.clear();

        Outcome outcome = backend.converge(SampleRules.policy());

        assertThat(networks.content).containsExactlyInAnyOrderElementsOf(SampleRules.OWNED);
        assertThat(outcome).isEqualTo(Outcome.SAME);
    }

    @Test
    @Tag("slow")
    void rulesThatAreNeverFoundAfterwardsDoNotPileUp() {
        FakeIptables tables = new FakeIptables(Flavour.LEGACY);
        tables.shown = Optional.of("*filter\nCOMMIT\n");
        AtomicLong clock = new AtomicLong();
        IptablesBackend checked = new IptablesBackend(
                tables, Optional.empty(), SampleRules.known(SampleRules.PLAIN), () -> Duration.ofNanos(clock.get()));
        List<String> failures = new ArrayList<>();

        for (long second = 0; second < Duration.ofDays(1).toSeconds(); second += 2) {
            clock.set(Duration.ofSeconds(second).toNanos());
            try {
                checked.converge(SampleRules.plain());
            } catch (IOException e) {
                failures.add(e.getMessage());
            }
        }

        assertThat(tables.restores).isLessThan(50);
        assertThat(Set.copyOf(failures)).hasSize(1).first().asString().contains("are not found there");
    }

    @Test
    void rulesThatWereLongRefusedAreWrittenOnceTheyCanBe() throws IOException {
        FakeIptables tables = new FakeIptables(Flavour.LEGACY);
        IptablesBackend checked = new IptablesBackend(
                tables, Optional.empty(), SampleRules.known(SampleRules.PLAIN), () -> Duration.ZERO);
        tables.locked = true;
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> checked.converge(SampleRules.plain())).hasMessageContaining("lock");
        }

        tables.locked = false;

        assertThat(checked.converge(SampleRules.plain())).isEqualTo(Outcome.FLUSHED);
    }

    @Test
    void repeatedFlushesAreRepairedAtOnce() throws IOException {
        FakeIptables tables = new FakeIptables(Flavour.LEGACY);
        IptablesBackend checked = new IptablesBackend(
                tables, Optional.empty(), SampleRules.known(SampleRules.PLAIN), () -> Duration.ZERO);
        for (int i = 0; i < 20; i++) {
            tables.flushAll();

            assertThat(checked.converge(SampleRules.plain())).isEqualTo(Outcome.FLUSHED);
            assertThat(checked.converge(SampleRules.plain())).isEqualTo(Outcome.SAME);
        }
    }
}
