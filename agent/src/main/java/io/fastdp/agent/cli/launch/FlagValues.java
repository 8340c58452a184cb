package io.fastdp.agent.cli.launch;

import io.fastdp.agent.feature.Features;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.config.Secret;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.Flag.Kind;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The value of each launch flag. The command line takes precedence over environment variables, and those over the
 * defaults. One thread fills it; afterwards it is read-only.
 */
public final class FlagValues implements FlagReader {
    private static final Pattern DURATION_PART = Pattern.compile("([0-9.]+)(ns|us|µs|ms|s|m|h)");

    private final Map<Flag, List<String>> set = new TreeMap<>(Flag.order());
    private final Map<Flag, String> fallback = new TreeMap<>(Flag.order());
    private final List<SettingWarning> warnings = new ArrayList<>();
    private List<String> peers = List.of();
    private List<String> variablesWithoutEffect = List.of();

    void set(Flag flag, String value) {
        List<String> values = set.computeIfAbsent(flag, f -> new ArrayList<>());
        if (flag.kind() != Kind.LIST) {
            values.clear();
        }
        values.add(value);
    }

    /** Sets a value from the environment, which applies unless the flag is given. */
    void fallback(Flag flag, String value) {
        fallback.put(flag, value);
    }

    /** Records the variables that are set but ask for an unsupported feature. */
    void variablesWithoutEffect(List<String> names) {
        variablesWithoutEffect = List.copyOf(names);
    }

    List<String> variablesWithoutEffect() {
        return variablesWithoutEffect;
    }

    void warn(SettingWarning warning) {
        warnings.add(warning);
    }

    /** Returns the likely mistakes of the command line. */
    List<SettingWarning> warnings() {
        return List.copyOf(warnings);
    }

    void peers(List<String> given) {
        peers = List.copyOf(given);
    }

    public List<String> peers() {
        return peers;
    }

    Set<Flag> given() {
        return set.keySet();
    }

    @Override
    public boolean isGiven(Flag flag) {
        return set.containsKey(flag);
    }

    /** Whether the command line or the environment has a value for the flag. */
    boolean isSet(Flag flag) {
        return isGiven(flag) || fallback.containsKey(flag);
    }

    @Override
    public String text(Flag flag) {
        List<String> values = set.get(flag);
        if (values != null) {
            return values.getLast();
        }
        boolean isSecondaryRange = flag == LaunchFlag.IPALLOC_RANGE && on(LaunchFlag.SECONDARY);
        return fallback.getOrDefault(flag, isSecondaryRange ? NetworkRole.SECONDARY_RANGE : flag.defaultValue());
    }

    @Override
    public boolean isOn(String flagName) {
        return Features.flagNamed(flagName).map(this::on).orElse(false);
    }

    /** Returns a duration, clamped to the maximum of 292 years. */
    @Override
    public Duration duration(Flag flag) {
        BigDecimal nanos = DURATION_PART
                .matcher(text(flag))
                .results()
                .map(part -> new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit(part.group(2)))))
                .reduce(BigDecimal.ZERO, BigDecimal::add);
        return Duration.ofNanos(nanos.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue());
    }

    /** Returns the length of a unit in nanoseconds. */
    private static long unit(String name) {
        return switch (name) {
            case "ns" -> 1;
            case "us", "µs" -> 1_000;
            case "ms" -> 1_000_000;
            case "s" -> 1_000_000_000;
            case "m" -> 60_000_000_000L;
            default -> 3_600_000_000_000L;
        };
    }

    /** Returns the given flags for the startup log, with secrets redacted. */
    SortedMap<String, String> shown() {
        SortedMap<String, String> shown = new TreeMap<>();
        set.forEach((flag, values) -> shown.put(flag.flagName(), shown(flag, values)));
        return shown;
    }

    /** Returns the given flags and peers as a command line, with secrets redacted. */
    public String shownLine() {
        Stream<String> flags = shown().entrySet().stream().map(flag -> "--" + flag.getKey() + "=" + flag.getValue());
        return Stream.concat(flags, peers.stream()).collect(Collectors.joining(" "));
    }

    private static String shown(Flag flag, List<String> values) {
        return switch (flag.kind()) {
            case SECRET -> Secret.REDACTED;
            case LIST -> "[" + String.join(" ", values) + "]";
            case SWITCH, TEXT, NUMBER, DURATION -> values.get(0);
        };
    }
}
