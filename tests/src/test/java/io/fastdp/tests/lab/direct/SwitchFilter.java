package io.fastdp.tests.lab.direct;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the lab's switch drop packets with a pod's source address silently, as the source check of a cloud does. Closing
 * the filter lets them pass again.
 */
public final class SwitchFilter implements AutoCloseable {
    private static final String IPV4 = "ip saddr " + DirectCluster.RANGE;
    private static final String TABLE = "bridge source-check";

    private SwitchFilter(String match, Node... senders) {
        String ports = Stream.of(senders).map(Node::underlayPort).collect(Collectors.joining(", "));
        nft("table %s { chain inbound { type filter hook prerouting priority -300; iifname { %s } %s counter drop; }; }"
                .formatted(TABLE, ports, match));
    }

    private static String nft(String command) {
        return Lab.shell("nft '" + command + "'").orFail().output();
    }

    /** Drops the IPv4 packets of these nodes' pods. */
    public static SwitchFilter dropIpv4(Node... senders) {
        return new SwitchFilter(IPV4, senders);
    }

    /** Drops the IPv6 packets of these nodes' pods. */
    public static SwitchFilter dropIpv6(Node... senders) {
        return new SwitchFilter("ip6 saddr " + Lab.IPV6_RANGE, senders);
    }

    /** Drops those IPv4 packets of these nodes' pods that have more than 1000 bytes. */
    public static SwitchFilter dropLargeIpv4(Node... senders) {
        Stream.of(senders).forEach(sender -> sender.lab().disableGso(sender));
        return new SwitchFilter(IPV4 + " ip length > 1000", senders);
    }

    /** Returns the number of packets that the switch has dropped. */
    public long dropped() {
        return Long.parseLong(nft("list table " + TABLE).replaceAll("(?s).* packets (\\d+) .*", "$1"));
    }

    @Override
    public void close() {
        nft("delete table " + TABLE);
    }
}
