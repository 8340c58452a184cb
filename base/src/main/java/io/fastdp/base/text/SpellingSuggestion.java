package io.fastdp.base.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Suggests the closest known command or option for a mistyped one ("did you mean ...?"). */
public final class SpellingSuggestion {
    private SpellingSuggestion() {}

    /**
     * Returns the end of an error message: {@code ; did you mean 'status'?} if a known word is close, then the hint.
     *
     * @param typed the unknown word
     * @param list a hint such as {@code 'fastdp help' lists them}
     */
    public static String of(String typed, Collection<String> known, String list) {
        return closest(typed, known)
                .map(word -> "; did you mean '" + word + "'? " + list)
                .orElse("; " + list);
    }

    /** Returns the known word that is closest to the typed one in any letter case; empty if none is close. */
    public static Optional<String> closest(String typed, Collection<String> known) {
        String lower = typed.toLowerCase(Locale.ROOT);
        int limit = (lower.length() + 1) / 4;
        ToIntFunction<String> distance = word -> editDistance(lower, word.toLowerCase(Locale.ROOT));
        return known.stream()
                .filter(word -> lower.length() - word.length() <= limit && distance.applyAsInt(word) <= limit)
                .min(Comparator.comparingInt(distance));
    }

    /** The edit distance, in which a transposition of adjacent letters counts as one edit. */
    private static int editDistance(String typed, String word) {
        int[][] errors = new int[typed.length() + 1][word.length() + 1];
        for (int i = 0; i <= typed.length(); i++) {
            for (int j = 0; j <= word.length(); j++) {
                errors[i][j] = i == 0 || j == 0 ? i + j : least(errors, typed, word, i, j);
            }
        }
        return errors[typed.length()][word.length()];
    }

    private static int least(int[][] errors, String typed, String word, int i, int j) {
        int wrong = typed.charAt(i - 1) == word.charAt(j - 1) ? 0 : 1;
        int least = Math.min(errors[i - 1][j - 1] + wrong, 1 + Math.min(errors[i - 1][j], errors[i][j - 1]));
        boolean swapped = i > 1
                && j > 1
                && typed.charAt(i - 1) == word.charAt(j - 2)
                && typed.charAt(i - 2) == word.charAt(j - 1);
        return swapped ? Math.min(least, errors[i - 2][j - 2] + 1) : least;
    }
}
