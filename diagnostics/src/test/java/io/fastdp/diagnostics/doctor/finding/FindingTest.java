package io.fastdp.diagnostics.doctor.finding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import org.junit.jupiter.api.Test;

class FindingTest {
    @Test
    void controlCharactersAreReplaced() {
        Finding finding =
                Finding.of(Severity.ERROR, "peer \033[2Jevil\r\nno\u202e\u009b", "do\nthis", "a\tb \ud800", "\u0007");

        assertThat(finding.what()).isEqualTo("peer ?[2Jevil??no??");
        assertThat(finding.toDo()).isEqualTo("do?this");
        assertThat(finding.evidence()).containsExactly("a b ?", "?");
    }

    @Test
    void lettersOfAllLanguagesStay() {
        assertThat(Finding.of(Severity.ERROR, "Knoten Übergröße 節点", "").what()).isEqualTo("Knoten Übergröße 節点");
    }

    @Test
    void commandsAreQuotedInPlainText() {
        Finding finding = Finding.of(Severity.ERROR, "slow", "run `top` on the agent's host, or: `printf 'x'`");

        assertThat(finding.withoutMarkup().toDo()).isEqualTo("run 'top' on the agent's host, or: printf 'x'");
    }
}
