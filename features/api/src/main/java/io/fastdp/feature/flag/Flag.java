package io.fastdp.feature.flag;

import java.util.Comparator;
import java.util.Locale;

/** A flag of {@code fastdp launch}. */
public interface Flag {
    /** The order of the help. */
    static Comparator<Flag> order() {
        return Comparator.comparing(Flag::position)
                .thenComparing(flag -> !(flag instanceof LaunchFlag))
                .thenComparing(Flag::name);
    }

    /** The type of a flag's value. */
    enum Kind {
        SWITCH,
        TEXT,
        SECRET,
        NUMBER,
        DURATION,
        LIST
    }

    /** The name in upper case with underscores, as an environment variable has it. */
    String name();

    Kind kind();

    /** What stands for the value in the help. */
    String placeholder();

    String defaultValue();

    String help();

    /** This flag itself, or the one after which the help lists it. */
    LaunchFlag position();

    default LaunchFlag.Group group() {
        return position().group();
    }

    default String flagName() {
        return name().length() == 1 ? name() : name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether the environment variable of the same name sets this flag too, if a feature declares it. */
    default boolean hasVariable() {
        return true;
    }

    default boolean hasEffect() {
        return group().reason.isEmpty();
    }

    /** Returns the flag as the help lists it, such as {@code --port PORT (6783)}. */
    default String term() {
        String shown = defaultValue().isEmpty() ? "" : " (" + defaultValue() + ")";
        return kind() == Kind.SWITCH ? dashed() : dashed() + " " + placeholder() + shown;
    }

    /** Returns the argument that gives this flag a value. */
    default String with(Object value) {
        return dashed() + "=" + value;
    }

    /** Returns the name with its leading dashes. */
    default String dashed() {
        return (name().length() == 1 ? "-" : "--") + flagName();
    }
}
