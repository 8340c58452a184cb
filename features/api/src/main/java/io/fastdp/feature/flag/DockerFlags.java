package io.fastdp.feature.flag;

import io.fastdp.controller.config.DockerOptions;
import java.util.Optional;

/** Reads the flags of Docker support, which is off unless one of them enables it. */
public final class DockerFlags {
    private DockerFlags() {}

    public static Optional<DockerOptions> docker(FlagReader values) {
        boolean plugin = values.on(LaunchFlag.PLUGIN);
        Optional<String> address = values.nonBlank(LaunchFlag.DOCKER_API);
        if (address.isEmpty() || !(plugin || values.on(LaunchFlag.PROXY) || values.isGiven(LaunchFlag.DOCKER_API))) {
            return Optional.empty();
        }
        return DockerOptions.socket(address.get())
                .map(api -> new DockerOptions(api, plugin, !values.on(LaunchFlag.NO_MULTICAST_ROUTE)));
    }

    /** Returns a warning if the flags enable Docker but {@code --docker-api} is not a local socket. */
    public static Optional<String> withoutEffect(FlagReader values) {
        boolean asked = values.on(LaunchFlag.PLUGIN)
                || (values.isGiven(LaunchFlag.DOCKER_API)
                        && values.nonBlank(LaunchFlag.DOCKER_API).isPresent());
        return asked && docker(values).isEmpty()
                ? Optional.of("Docker support is off: --docker-api is \"" + values.text(LaunchFlag.DOCKER_API)
                        + "\", and must be a socket of this host, such as " + LaunchFlag.DOCKER_API.defaultValue())
                : Optional.empty();
    }
}
