package io.fastdp.feature.flag;

/** A flag that a feature declares. Immutable. */
public record FeatureFlag(
        String name, Kind kind, String placeholder, String defaultValue, Scope scope, LaunchFlag position, String help)
        implements Flag {
    /** Which nodes share a flag's value. Invitations carry the values that are shared. */
    public enum Scope {
        /** Like {@link #NODE}, but no environment variable sets the flag. */
        COMMAND_LINE,
        /** Each node has a value of its own. */
        NODE,
        /** A new host takes the members' value over, unless it is given another. */
        INHERITED,
        /** A host with another value would not work with the members. */
        BINDING
    }

    @Override
    public boolean hasVariable() {
        return scope != Scope.COMMAND_LINE;
    }

    /** Declares a switch that is off by default. */
    public static FeatureFlag off(String name, Scope scope, LaunchFlag position, String help) {
        return new FeatureFlag(name, Kind.SWITCH, "", "false", scope, position, help);
    }
}
