package io.fastdp.tests.lab.faultplan;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Plans spell an enum constant such as {@code POWER_OFF} as {@code power-off}. */
final class Words {
    private Words() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static List<String> all(Enum<?>... constants) {
        return Stream.of(constants).map(Words::of).toList();
    }

    static <E extends Enum<E>> E parse(Class<E> type, String word) {
        List<String> known = all(type.getEnumConstants());
        if (!known.contains(word)) {
            throw new IllegalArgumentException("'" + word + "' is none of " + known);
        }
        return type.getEnumConstants()[known.indexOf(word)];
    }

    static List<String> split(String text) {
        return Splitter.onPattern("\\s+").omitEmptyStrings().splitToList(text);
    }
}
