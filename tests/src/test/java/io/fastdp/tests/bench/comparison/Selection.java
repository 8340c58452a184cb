package io.fastdp.tests.bench.comparison;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The part of the comparison that runs. Without {@code chosenRounds}, each measure has its own number of rounds. */
record Selection(List<Candidate> candidates, List<Measure> measures, OptionalInt chosenRounds) {

    static final String VARIABLE = "FASTDP_E2E_COMPARISON";

    /**
     * Parses a list such as {@code vxlan,tunnel,udp,50}: names of candidates and measures, and a number of rounds. If it
     * names no candidate, all are selected, and likewise for measures. The latest release is among all only with the word
     * {@code releases}. The names are those of the constants, in lower case and with hyphens.
     */
    static Selection parse(String text) {
        List<String> words = new ArrayList<>(List.of(text.split("[,\\s]+", -1)));
        words.removeIf(String::isEmpty);
        boolean withReleases =
                words.remove("releases") || names(Candidate.values()).stream().anyMatch(words::contains);
        List<Candidate> candidates = take(Candidate.values(), words).stream()
                .filter(each -> withReleases || !each.isForRegressions())
                .toList();
        List<Measure> measures = take(Measure.values(), words);
        OptionalInt rounds = OptionalInt.empty();
        for (String word : words) {
            if (!word.matches("[1-9]\\d{0,5}")) {
                throw new IllegalArgumentException(
                        "%s has '%s'; use a number of rounds, the paths %s or the measures %s"
                                .formatted(VARIABLE, word, names(Candidate.values()), names(Measure.values())));
            }
            rounds = OptionalInt.of(Integer.parseInt(word));
        }
        return new Selection(candidates, measures, rounds);
    }

    int rounds(Measure measure) {
        return chosenRounds.orElse(measure.defaultRounds());
    }

    boolean isComplete() {
        return candidates.containsAll(parse("").candidates()) && measures.size() == Measure.values().length;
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
