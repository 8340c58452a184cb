package io.fastdp.tests.lab.faultplan;

import com.google.common.base.Splitter;
import java.util.List;

/** One step of a plan, with a word for each parameter of its type. */
public record Step(StepType type, List<String> arguments) {
    public Step {
        if (arguments.size() != type.parameters().size()) {
            throw new IllegalArgumentException(Words.of(type) + " takes " + type.parameters() + ", not " + arguments);
        }
    }

    /** Reads steps that are separated by semicolons. */
    static List<Step> parseAll(String text) {
        return Splitter.on(';')
                .trimResults()
                .omitEmptyStrings()
                .splitToStream(text)
                .map(Words::split)
                .map(words -> new Step(Words.parse(StepType.class, words.get(0)), words.subList(1, words.size())))
                .toList();
    }

    @Override
    public String toString() {
        return (Words.of(type) + " " + String.join(" ", arguments)).strip();
    }
}
