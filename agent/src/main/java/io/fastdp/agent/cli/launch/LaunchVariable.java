package io.fastdp.agent.cli.launch;

import io.fastdp.agent.cli.terminal.BooleanText;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The environment variables that provide defaults for launch flags. */
public enum LaunchVariable {
    WEAVE_PASSWORD(LaunchFlag.PASSWORD),
    WEAVE_PASSWORD_FILE(LaunchFlag.PASSWORD_FILE),
    WEAVE_MTU(LaunchFlag.MTU),
    WEAVE_PORT(LaunchFlag.PORT),
    WEAVE_NO_FASTDP(LaunchFlag.NO_FASTDP),
    WEAVE_NO_BRIDGED_FASTDP(LaunchFlag.NO_BRIDGED_FASTDP),
    WEAVE_HTTP_ADDR(LaunchFlag.HTTP_ADDR),
    WEAVE_STATUS_ADDR(LaunchFlag.STATUS_ADDR),
    WEAVE_METRICS_ADDR(LaunchFlag.METRICS_ADDR),
    IPALLOC_RANGE6(LaunchFlag.IPALLOC_RANGE6),
    DIRECT_ROUTING(LaunchFlag.DIRECT_ROUTING),
    EBPF(LaunchFlag.EBPF),
    MULTICAST_SNOOPING(LaunchFlag.MULTICAST_SNOOPING),
    FIXED_RANGE(LaunchFlag.FIXED_RANGE),
    NAT_TRAVERSAL(LaunchFlag.NAT_TRAVERSAL),
    TUNNEL_RANGE(LaunchFlag.TUNNEL_RANGE),
    SECONDARY_NETWORK(LaunchFlag.SECONDARY),
    SOURCE_GUARD(LaunchFlag.SOURCE_GUARD),
    DOCKER_HOST(LaunchFlag.DOCKER_API),
    IPTABLES_BACKEND(LaunchFlag.HOST_RULES);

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

    private final LaunchFlag flag;

    LaunchVariable(LaunchFlag flag) {
        this.flag = flag;
    }

    LaunchFlag flag() {
        return flag;
    }

    /** Applies each non-empty variable as the default of its flag. */
    static void apply(Map<String, String> environment, FlagValues values) throws FlagException {
        for (LaunchVariable variable : values()) {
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
                .filter(value -> this != WEAVE_PORT || !value.contains("://"));
    }

    /** Whether any value turns the switch on, as Weave Net's scripts have it for their own variables. */
    boolean isOnWheneverSet() {
        return this == WEAVE_NO_FASTDP || this == WEAVE_NO_BRIDGED_FASTDP;
    }

    private String checked(String value) throws FlagException {
        if (isOnWheneverSet()) {
            return "true";
        }
        if (flag.kind() == LaunchFlag.Kind.SWITCH) {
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
