package io.fastdp.policy.names;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/**
 * The addresses in a DNS response to a pod. Immutable.
 *
 * @param client the address to which the response was sent
 * @param names the name in the question, followed by the targets of its CNAME chain; in lower case and without final dots
 * @param ttl the longest TTL of the addresses
 */
public record DnsAnswer(InetAddress client, List<String> names, List<InetAddress> addresses, Duration ttl) {
    public DnsAnswer {
        names = List.copyOf(names);
        addresses = List.copyOf(addresses);
    }
}
