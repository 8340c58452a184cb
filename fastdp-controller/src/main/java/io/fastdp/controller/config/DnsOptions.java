package io.fastdp.controller.config;

import io.fastdp.ipam.address.Cidr;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The launch options for the DNS server that resolves container names. Immutable.
 *
 * @param domain in lower case, with a trailing dot, {@code --dns-domain}
 * @param listen {@code --dns-listen-address}; absent = port 53 on the address of {@code dockerBridge}
 * @param bridge the bridge of the container network
 * @param range the allocation range of container addresses, {@code --ipalloc-range}
 * @param ttl TTL of DNS records in seconds, {@code --dns-ttl}
 * @param fallbackTimeout timeout for each upstream server, {@code --dns-fallback-timeout}
 * @param resolvConf the file that lists the upstream servers, {@code --resolv-conf}
 */
public record DnsOptions(
        String domain,
        Optional<ListenAddress.Tcp> listen,
        String dockerBridge,
        String bridge,
        Optional<Cidr> range,
        int ttl,
        Duration fallbackTimeout,
        Path resolvConf) {
    public static final int DNS_PORT = 53;

    /** Holds no options if the DNS server is off. */
    public record Settings(Optional<DnsOptions> server) {}
}
