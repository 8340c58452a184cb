package io.fastdp.tests.queue;

import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What {@code scripts/test} asks for.
 *
 * @param classes simple names, or none for all classes
 * @param configuration replaces the classes' usual configurations
 * @param kernel replaces the kernels of the classes that name none
 */
record RunOptions(
        Suite suite,
        List<String> classes,
        Optional<Configuration> configuration,
        Optional<LabKernel> kernel,
        Shard shard,
        boolean listOnly) {

    /** The options of {@code scripts/test} that select tests. {@link #SMOKE} is the default. */
    enum Suite {
        SMOKE,
        REST,
        E2E,
        NEWEST,
        ALL,
        LONG;

        /** Whether this is one of the two suites that together make the run before a release. */
        boolean isForRelease() {
            return this == ALL || this == LONG;
        }
    }

    /** One of {@code count} parts of a run, numbered from 1. */
    record Shard(int number, int count) {
        static Shard parse(String text) {
            Matcher parts = Pattern.compile("([1-9]\\d{0,2})/([1-9]\\d{0,2})").matcher(text);
            if (!parts.matches() || Integer.parseInt(parts.group(1)) > Integer.parseInt(parts.group(2))) {
                throw new IllegalArgumentException(
                        "--shard needs I/N with I from 1 to N, such as 2/4, but got " + text);
            }
            return new Shard(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
        }
    }

    /** Reads the suite, followed by names of classes and by options in the form {@code --name=value}. */
    static RunOptions parse(List<String> words) {
        return new RunOptions(
                choice(Suite.values(), words.get(0)),
                words.stream().skip(1).filter(word -> !word.startsWith("-")).toList(),
                option(words, "--configuration=").map(name -> choice(Configuration.values(), name)),
                option(words, "--kernel=").map(name -> choice(LabKernel.values(), name)),
                Shard.parse(option(words, "--shard=").orElse("1/1")),
                words.contains("--list"));
    }

    private static Optional<String> option(List<String> words, String prefix) {
        return words.stream()
                .filter(word -> word.startsWith(prefix))
                .map(word -> word.substring(prefix.length()))
                .findFirst();
    }

    static <T> T choice(T[] choices, String name) {
        return Stream.of(choices)
                .filter(each -> each.toString().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("'" + name + "' is none of " + Arrays.toString(choices)));
    }
}
