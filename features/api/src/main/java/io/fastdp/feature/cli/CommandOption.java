package io.fastdp.feature.cli;

import java.util.List;

/** An option of a command other than {@code launch}. Its string form is its first spelling. */
public interface CommandOption {
    /** The spellings, followed by a placeholder unless this is a switch: {@code -f, --format TEMPLATE}. */
    String term();

    String defaultValue();

    /** The help without the default. */
    String text();

    default String help() {
        return defaultValue().isEmpty() ? text() : text() + " Default: `" + defaultValue() + "`.";
    }

    default List<String> spellings() {
        List<String> words = List.of(term().replace(",", "").split(" ", -1));
        return placeholder().isEmpty() ? words : words.subList(0, words.size() - 1);
    }

    /** Empty for a switch. */
    default String placeholder() {
        String last = term().substring(term().lastIndexOf(' ') + 1);
        return last.startsWith("-") ? "" : last;
    }

    /** The option as a usage line shows it: with its default, or else with its placeholder. */
    default String synopsis() {
        return (this + " " + (defaultValue().isEmpty() ? placeholder() : defaultValue())).strip();
    }

    /** An option that a feature declares. */
    record Declared(String term, String defaultValue, String text) implements CommandOption {
        public Declared(String term, String text) {
            this(term, "", text);
        }

        @Override
        public String toString() {
            return spellings().get(0);
        }
    }
}
