package io.fastdp.controller.config;

import io.fastdp.ipam.address.Cidr;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The name server. Immutable.
 *
 * @param domain in small letters and with a dot at its end, {@code --dns-domain}
 * @param listen {@code --dns-listen-address}; absent = port 53 on the address of {@code dockerBridge}
 * @param bridge of the container network
 * @param range from which containers get their addresses, {@code --ipalloc-range}
 * @param ttl seconds for which answers hold, {@code --dns-ttl}
 * @param fallbackTimeout for each upstream server, {@code --dns-fallback-timeout}
 * @param resolvConf names the upstream servers, {@code --resolv-conf}
 */
public record NameOptions(
        String domain,
        Optional<ListenAddress.Tcp> listen,
        String dockerBridge,
        String bridge,
        Optional<Cidr> range,
        int ttl,
        Duration fallbackTimeout,
        Path resolvConf) {
    public static final int DNS_PORT = 53;
}
