package io.fastdp.agent.cli.launch;

import io.fastdp.agent.feature.Features;
import io.fastdp.feature.cli.BooleanText;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An environment variable that provides the default of a launch flag. */
public record LaunchVariable(String name, Flag flag) {
    public static final LaunchVariable WEAVE_PASSWORD = new LaunchVariable("WEAVE_PASSWORD", LaunchFlag.PASSWORD);
    public static final LaunchVariable WEAVE_PASSWORD_FILE =
            new LaunchVariable("WEAVE_PASSWORD_FILE", LaunchFlag.PASSWORD_FILE);
    static final LaunchVariable SECONDARY_NETWORK = new LaunchVariable("SECONDARY_NETWORK", LaunchFlag.SECONDARY);

    /** The variables with which Weave Net's script found Docker and ran its containers. They have no effect here. */
    private static final List<String> UNUSED_DOCKER_VARIABLES = List.of(
            "DOCKER_CLIENT_HOST",
            "DOCKER_CLIENT_ARGS",
            "DOCKER_API_VERSION",
            "DOCKERHUB_USER",
            "PROXY_HOST",
            "WEAVE_VERSION",
            "WEAVE_CONTAINER_NAME",
            "WEAVE_DOCKER_ARGS",
            "WEAVEEXEC_DOCKER_ARGS");

    static final String WHY_UNUSED = "the agent does not run in a container, and finds Docker through --docker-api";

    static LaunchVariable of(Flag flag) {
        return new LaunchVariable(flag.name(), flag);
    }

    static List<LaunchVariable> all() {
        Stream<LaunchVariable> general = Stream.of(
                WEAVE_PASSWORD,
                WEAVE_PASSWORD_FILE,
                new LaunchVariable("WEAVE_MTU", LaunchFlag.MTU),
                new LaunchVariable("WEAVE_PORT", LaunchFlag.PORT),
                new LaunchVariable("WEAVE_NO_FASTDP", LaunchFlag.NO_FASTDP),
                new LaunchVariable("WEAVE_NO_BRIDGED_FASTDP", LaunchFlag.NO_BRIDGED_FASTDP),
                new LaunchVariable("WEAVE_HTTP_ADDR", LaunchFlag.HTTP_ADDR),
                new LaunchVariable("WEAVE_STATUS_ADDR", LaunchFlag.STATUS_ADDR),
                new LaunchVariable("WEAVE_METRICS_ADDR", LaunchFlag.METRICS_ADDR),
                of(LaunchFlag.ADMIT),
                of(LaunchFlag.ADMIT_ROUTED),
                of(LaunchFlag.HTTP_ALLOWED_HOSTS),
                of(LaunchFlag.RESTRICT_API),
                of(LaunchFlag.DROP_PASSWORD),
                of(LaunchFlag.FORMER_RANGE),
                of(LaunchFlag.IPALLOC_RANGE6),
                SECONDARY_NETWORK,
                new LaunchVariable("DOCKER_HOST", LaunchFlag.DOCKER_API),
                new LaunchVariable("IPTABLES_BACKEND", LaunchFlag.HOST_RULES));
        return Stream.concat(general, Features.variables().map(LaunchVariable::of))
                .toList();
    }

    public static Set<String> names() {
        return all().stream().map(LaunchVariable::name).collect(Collectors.toUnmodifiableSet());
    }

    /** Applies each non-empty variable as the default of its flag. */
    static void apply(Map<String, String> environment, FlagValues values) throws FlagException {
        for (LaunchVariable variable : all()) {
            Optional<String> value = variable.read(environment);
            if (value.isPresent()) {
                values.fallback(variable.flag, variable.checked(value.get()));
            }
        }
        values.variablesWithoutEffect(UNUSED_DOCKER_VARIABLES.stream()
                .filter(name -> !environment.getOrDefault(name, "").isEmpty())
                .toList());
    }

    /** Whether this variable turns its switch on. */
    boolean isOn(Map<String, String> environment) throws FlagException {
        Optional<String> value = read(environment);
        return value.isPresent() && Boolean.parseBoolean(checked(value.get()));
    }

    private Optional<String> read(Map<String, String> environment) {
        return Optional.ofNullable(environment.get(name()))
                .filter(value -> !value.isEmpty())
                // Kubernetes sets WEAVE_PORT=tcp://… in pods of a namespace with a service called "weave"
                .filter(value -> flag != LaunchFlag.PORT || !value.contains("://"));
    }

    /** Whether any value turns the switch on, as Weave Net's scripts have it for their own variables. */
    boolean isOnWheneverSet() {
        return flag == LaunchFlag.NO_FASTDP || flag == LaunchFlag.NO_BRIDGED_FASTDP;
    }

    private String checked(String value) throws FlagException {
        if (isOnWheneverSet()) {
            return "true";
        }
        if (flag.kind() == Flag.Kind.SWITCH) {
            return BooleanText.parse(value)
                    .orElseThrow(() -> FlagException.badFlag(
                            "environment variable " + name() + " is \"" + value + "\": set it to 1 or 0"))
                    .toString();
        }
        try {
            return FlagParser.checked(flag, value);
        } catch (FlagException e) {
            throw FlagException.badFlag("environment variable " + name() + ": " + e.getMessage());
        }
    }
}
