package io.fastdp.policy.explain;

import static io.fastdp.netlink.IpProtocols.ICMP;
import static io.fastdp.netlink.IpProtocols.ICMPV6;

import io.fastdp.policy.model.Protocol;
import java.util.Locale;

/**
 * A port of a protocol. Immutable.
 *
 * @param protocol IANA's number
 * @param port 0 for protocols without ports
 */
public record Port(int protocol, int port) {

    /** The form shown in reports. */
    public String shown() {
        String text = toString();
        return port == 0 ? text : "port " + text;
    }

    /** In the form that {@link PortArgument} reads. */
    @Override
    public String toString() {
        if (protocol == ICMP || protocol == ICMPV6) {
            return "icmp";
        }
        return Protocol.of(protocol)
                .map(it -> port + "/" + it.name().toLowerCase(Locale.ROOT))
                .orElse("protocol " + protocol);
    }
}
