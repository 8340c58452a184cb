package io.fastdp.dns;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A snapshot of the DNS service for status pages and metrics. Immutable, except that {@code entries} reads the table
 * when it is called.
 *
 * @param address the listen address; empty until the server has been able to listen
 * @param live the number of DNS registrations on all nodes, not counting removed ones
 * @param own how many of those this node registered
 * @param problems one line of text per problem
 */
public record DnsStatus(
        String domain,
        Optional<InetSocketAddress> address,
        List<String> upstream,
        int ttl,
        int live,
        int own,
        Supplier<List<NameEntry>> entries,
        List<String> problems) {
    /** The listen address as {@code host:port}; blank if there is none. */
    public String addressText() {
        return address.map(at -> at.getHostString() + ":" + at.getPort()).orElse("");
    }
}
