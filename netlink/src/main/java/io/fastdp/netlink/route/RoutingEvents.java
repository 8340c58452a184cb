package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.RTM_DELRULE;

import io.fastdp.netlink.MessagePattern;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSubscription;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Receives the kernel's notifications about everything that decides how IPv4 and IPv6 packets are routed: links,
 * neighbours, policy routing rules, and routes of all types and tables. Unlike {@link RouteEvents}, it has no events
 * for addresses.
 *
 * <p>Instead, a new address is reported as a {@linkplain RouteEntry.Kind#LOCAL local} route once it is usable. For
 * IPv6, that is after duplicate address detection. Renewing the address's lifetime causes no event.
 *
 * <p>Only one thread may call {@link #receive}; any may call {@link #close}.
 */
public final class RoutingEvents implements Closeable {
    private static final int RTNLGRP_IPV4_RULE = 8;
    private static final int RTNLGRP_IPV6_RULE = 19;

    /** The offset in {@code struct ndmsg} of the family, which three zero octets follow. */
    private static final int NDM_FAMILY = 0;

    private static final int NDM_IFINDEX = 4;

    private final NetlinkSubscription subscription;

    /** A notification of the kernel. Immutable. */
    public sealed interface Event {}

    /** A route was added, replaced or removed. */
    public record RouteChanged(RouteEntry route) implements Event {}

    /** A routing rule was added or removed. */
    public record RuleChanged() implements Event {}

    /** An event of a link or a neighbour, or a loss of events, as {@link RouteEvents} reports it. */
    public record Other(RouteEvent event) implements Event {}

    private RoutingEvents(NetlinkSubscription subscription) {
        this.subscription = subscription;
    }

    public static RoutingEvents open(NetlinkKernel kernel) throws NetlinkException {
        return new RoutingEvents(NetlinkSubscription.open(
                kernel,
                NetlinkProtocol.ROUTE,
                RouteGroup.LINK.number(),
                RouteGroup.NEIGHBOUR.number(),
                RouteGroup.IPV4_ROUTE.number(),
                RouteGroup.IPV6_ROUTE.number(),
                RTNLGRP_IPV4_RULE,
                RTNLGRP_IPV6_RULE));
    }

    /**
     * Asks the kernel to leave out the neighbours on one bridge, and the forwarding entries of all bridges. They may be
     * reported anyway.
     */
    public void ignoreEntriesOf(LinkIndex bridge) throws NetlinkException {
        int ofBridges = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .put(0, (byte) Rtnetlink.AF_BRIDGE)
                .getInt();
        subscription.ignore(Stream.of(Rtnetlink.RTM_NEWNEIGH, Rtnetlink.RTM_DELNEIGH)
                .flatMap(type -> Stream.of(
                        new MessagePattern(type, NDM_FAMILY, ofBridges),
                        new MessagePattern(type, NDM_IFINDEX, bridge.value())))
                .toList());
    }

    /**
     * Waits for events.
     *
     * @return in the order of the kernel; empty after the timeout
     * @throws NetlinkException if the socket failed or was closed
     */
    public List<Event> receive(Duration timeout) throws NetlinkException {
        return subscription.receive(timeout, RoutingEvents::read, new Other(new RouteEvent.EventsLost()));
    }

    private static Optional<Event> read(NetlinkMessage message) {
        return switch (message.type()) {
            case Rtnetlink.RTM_NEWROUTE, Rtnetlink.RTM_DELROUTE ->
                RouteCodec.readEntry(message.payload()).map(RouteChanged::new);
            case Rtnetlink.RTM_NEWRULE, RTM_DELRULE -> Optional.of(new RuleChanged());
            default -> RouteEventReader.read(message).map(Other::new);
        };
    }

    @Override
    public void close() {
        subscription.close();
    }
}
