package io.fastdp.agent.cli.launch;

import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.config.DockerOptions;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.dns.DomainNames;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.ipam.address.Cidr;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Builds the Docker and DNS options from the launch flags. Both features are off unless a flag enables them. */
final class DockerOptionsReader {
    private static final List<LaunchFlag> DNS_FLAGS = List.of(
            LaunchFlag.DNS_DOMAIN, LaunchFlag.DNS_LISTEN_ADDRESS, LaunchFlag.DNS_TTL, LaunchFlag.DNS_FALLBACK_TIMEOUT);

    private DockerOptionsReader() {}

    static Optional<DockerOptions> docker(FlagValues values) {
        boolean plugin = values.on(LaunchFlag.PLUGIN);
        Optional<String> address = values.nonBlank(LaunchFlag.DOCKER_API);
        if (address.isEmpty() || !(plugin || values.on(LaunchFlag.PROXY) || values.isGiven(LaunchFlag.DOCKER_API))) {
            return Optional.empty();
        }
        return DockerOptions.socket(address.get())
                .map(api -> new DockerOptions(api, plugin, !values.on(LaunchFlag.NO_MULTICAST_ROUTE)));
    }

    /** Returns a warning if the flags enable Docker but {@code --docker-api} is not a local socket. */
    static Optional<String> withoutEffect(FlagValues values) {
        boolean asked = values.on(LaunchFlag.PLUGIN)
                || (values.isGiven(LaunchFlag.DOCKER_API)
                        && values.nonBlank(LaunchFlag.DOCKER_API).isPresent());
        return asked && docker(values).isEmpty()
                ? Optional.of("Docker support is off: --docker-api is \"" + values.text(LaunchFlag.DOCKER_API)
                        + "\", and must be a socket of this host, such as " + LaunchFlag.DOCKER_API.defaultValue())
                : Optional.empty();
    }

    static Optional<DnsOptions> names(FlagValues values, String bridge, Optional<Cidr> range) throws FlagException {
        if (values.on(LaunchFlag.NO_DNS)
                || (docker(values).isEmpty() && DNS_FLAGS.stream().noneMatch(values::isGiven))) {
            return Optional.empty();
        }
        String domain = DomainNames.canonical(values.text(LaunchFlag.DNS_DOMAIN).strip());
        if (!DomainNames.isValid(domain)) {
            throw FlagException.fatal(
                    "--dns-domain: \"" + values.text(LaunchFlag.DNS_DOMAIN) + "\" is not a domain such as weave.local");
        }
        Optional<String> text = values.nonBlank(LaunchFlag.DNS_LISTEN_ADDRESS)
                .filter(any -> values.isGiven(LaunchFlag.DNS_LISTEN_ADDRESS)
                        || docker(values).isEmpty());
        Optional<ListenAddress.Tcp> listen = text.flatMap(
                        given -> ListenAddress.parse(given.contains(":") ? given : given + ":53"))
                .filter(ListenAddress.Tcp.class::isInstance)
                .map(ListenAddress.Tcp.class::cast);
        if (text.isPresent() && listen.isEmpty()) {
            throw FlagException.fatal("--dns-listen-address: \"" + text.get() + "\" is not host:port");
        }
        Duration timeout = values.duration(LaunchFlag.DNS_FALLBACK_TIMEOUT);
        if (values.number(LaunchFlag.DNS_TTL) < 0 || timeout.toMillis() == 0) {
            throw FlagException.fatal("--dns-ttl must be at least 0, and --dns-fallback-timeout at least 1ms");
        }
        return Optional.of(new DnsOptions(
                domain,
                listen,
                values.nonBlank(LaunchFlag.DOCKER_BRIDGE).orElse("docker0"),
                bridge,
                range,
                values.number(LaunchFlag.DNS_TTL),
                timeout,
                Path.of(values.nonBlank(LaunchFlag.RESOLV_CONF).orElse("/etc/resolv.conf"))));
    }
}
