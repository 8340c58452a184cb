package io.fastdp.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpellingSuggestionTest {
    private static final List<String> KNOWN = List.of("attach", "attach-bridge", "expose", "report", "status");

    @ParameterizedTest
    @CsvSource({"staus, status", "sttaus, status", "Status, status", "expoce, expose", "attach-brigde, attach-bridge"})
    void nearestWordIsMeant(String typed, String meant) {
        assertThat(SpellingSuggestion.of(typed, KNOWN, "all")).isEqualTo("; did you mean '" + meant + "'? all");
    }

    @ParameterizedTest
    @CsvSource({"frobnicate", "s", "''"})
    void withoutANearWordOnlyTheListIsNamed(String typed) {
        assertThat(SpellingSuggestion.of(typed, KNOWN, "all")).isEqualTo("; all");
    }
}
