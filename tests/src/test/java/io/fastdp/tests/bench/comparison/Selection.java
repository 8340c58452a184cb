package io.fastdp.tests.bench.comparison;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The part of the comparison that runs. */
record Selection(List<Candidate> candidates, List<Measure> measures, int rounds) {

    static final String VARIABLE = "FASTDP_E2E_COMPARISON";
    static final int DEFAULT_ROUNDS = 120;

    /**
     * Parses a list such as {@code vxlan,tunnel,udp,50}: names of candidates and measures, and a number of rounds. If it
     * names no candidate, all are selected, and likewise for measures.
     */
    static Selection parse(String text) {
        List<String> words = new ArrayList<>(List.of(text.split("[,\\s]+", -1)));
        words.removeIf(String::isEmpty);
        List<Candidate> candidates = take(Candidate.values(), words);
        List<Measure> measures = take(Measure.values(), words);
        int rounds = DEFAULT_ROUNDS;
        for (String word : words) {
            if (!word.matches("[1-9]\\d{0,5}")) {
                throw new IllegalArgumentException(
                        "%s has '%s'; use a number of rounds, the paths %s or the measures %s"
                                .formatted(VARIABLE, word, names(Candidate.values()), names(Measure.values())));
            }
            rounds = Integer.parseInt(word);
        }
        return new Selection(candidates, measures, rounds);
    }

    /** Returns the constants that the words name, or all of them, and removes their names from the words. */
    private static <T extends Enum<T>> List<T> take(T[] all, List<String> words) {
        List<T> named =
                Stream.of(all).filter(each -> words.contains(name(each))).toList();
        words.removeAll(names(all));
        return named.isEmpty() ? List.of(all) : named;
    }

    private static List<String> names(Enum<?>[] constants) {
        return Arrays.stream(constants).map(Selection::name).toList();
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
