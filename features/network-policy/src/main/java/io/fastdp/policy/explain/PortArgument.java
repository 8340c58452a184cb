package io.fastdp.policy.explain;

import static io.fastdp.netlink.IpProtocols.ICMP;
import static io.fastdp.netlink.IpProtocols.ICMPV6;

import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PolicyRule.PortRange;
import io.fastdp.policy.model.Protocol;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The port argument of {@code fastdp policy explain}: {@code 80}, {@code 80/udp}, {@code udp/80}, a pod's named port,
 * or {@code icmp}. Immutable.
 *
 * @param protocol the protocol, if the argument has one; otherwise a named port has its own protocol, and a number
 *     means TCP
 * @param port a number or a name; blank for ICMP
 */
record PortArgument(Optional<Protocol> protocol, String port) {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,5}");

    /** @throws InvalidQueryException the text is not a port */
    static PortArgument parse(String text) {
        String[] parts = text.split("/", -1);
        if (text.equalsIgnoreCase("icmp")) {
            return new PortArgument(Optional.empty(), "");
        }
        if (parts.length == 1 && !text.isEmpty()) {
            return new PortArgument(Optional.empty(), text);
        }
        if (parts.length == 2 && !parts[0].isEmpty() && !parts[1].isEmpty()) {
            Optional<Protocol> suffix = protocol(parts[1]);
            Optional<Protocol> prefix = protocol(parts[0]);
            if (suffix.isPresent() || prefix.isPresent()) {
                return suffix.isPresent() ? new PortArgument(suffix, parts[0]) : new PortArgument(prefix, parts[1]);
            }
        }
        throw new InvalidQueryException("\"" + text + "\" is not a port such as 80, 53/udp, http or icmp");
    }

    private static Optional<Protocol> protocol(String name) {
        return Arrays.stream(Protocol.values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /**
     * The port's number at one end.
     *
     * @throws InvalidQueryException the end has no port with that name
     */
    Port at(ConnectionEndpoint destination, boolean isIpv6) {
        if (port.isEmpty()) {
            return new Port(isIpv6 ? ICMPV6 : ICMP, 0);
        }
        if (NUMBER.matcher(port).matches()) {
            int number = Integer.parseInt(port);
            if (number < 1 || number > PortRange.LAST) {
                throw new InvalidQueryException("port " + port + " is not between 1 and " + PortRange.LAST);
            }
            return new Port(protocol.orElse(Protocol.TCP).number(), number);
        }
        List<Pod.Port> all = destination.pod().map(Pod::ports).orElse(List.of());
        return all.stream()
                .filter(each -> each.name().name().equals(port)
                        && (protocol.isEmpty() || protocol.get() == each.name().protocol()))
                .min(Comparator.comparing(Pod.Port::name))
                .map(PortArgument::port)
                .orElseThrow(() -> new InvalidQueryException(destination.name() + " has no port named \"" + port
                        + "\""
                        + (all.isEmpty()
                                ? ": give its number"
                                : "; it has "
                                        + all.stream()
                                                .map(each -> each.name().name() + " (" + port(each) + ")")
                                                .collect(Collectors.joining(", ")))));
    }

    private static Port port(Pod.Port named) {
        return new Port(named.name().protocol().number(), named.number());
    }
}
