package io.fastdp.controller.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The name server. Immutable.
 *
 * @param domain in small letters and with a dot at its end, {@code --dns-domain}
 * @param listen {@code --dns-listen-address}; absent = port 53 on the address of {@code dockerBridge}
 * @param ttl seconds for which answers hold, {@code --dns-ttl}
 * @param fallbackTimeout for each upstream server, {@code --dns-fallback-timeout}
 * @param resolvConf names the upstream servers, {@code --resolv-conf}
 */
public record NameOptions(
        String domain,
        Optional<ListenAddress.Tcp> listen,
        String dockerBridge,
        int ttl,
        Duration fallbackTimeout,
        Path resolvConf) {
    public static final int DNS_PORT = 53;
}
