package io.fastdp.policy.model;

import io.fastdp.netlink.IpProtocols;
import java.util.Optional;
import java.util.stream.Stream;

/** The transport protocols that a NetworkPolicy rule can name. */
public enum Protocol {
    TCP(IpProtocols.TCP),
    UDP(IpProtocols.UDP),
    SCTP(IpProtocols.SCTP);

    private final int number;

    Protocol(int number) {
        this.number = number;
    }

    /** The number assigned by IANA, as in the IP header. */
    public int number() {
        return number;
    }

    /** Reads the name that Kubernetes uses, in capitals. */
    static Optional<Protocol> parse(String name) {
        return Stream.of(values()).filter(each -> each.name().equals(name)).findFirst();
    }

    /** The protocol with this IANA number; empty for those without ports. */
    public static Optional<Protocol> of(int number) {
        return Stream.of(values()).filter(each -> each.number == number).findFirst();
    }
}
