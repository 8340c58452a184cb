package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.*;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.IpAddresses;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;

/** Encodes and decodes the rtnetlink messages for routes ({@code rtmsg}). */
final class RouteCodec {
    private static final int RTMSG = 12;
    private static final int RTN_UNICAST = 1;
    private static final int RTN_LOCAL = 2;
    private static final int RTN_UNREACHABLE = 7;
    /** {@code rtnh_len}, {@code rtnh_flags}, {@code rtnh_hops} and {@code rtnh_ifindex}. */
    private static final int RTNH_IFINDEX = 4;

    private static final int RTAX_ADVMSS = 8;
    private static final int RT_TABLE_COMPAT = 252;
    private static final int MAX_TABLE_BYTE = 255;

    private RouteCodec() {}

    static AttributeWriter write(Route route) {
        return body(route, route.protocol(), route.scope(), RTN_UNICAST);
    }

    static AttributeWriter write(Route route, RouteOptions options) {
        Route placed = new Route(
                route.destination(),
                route.link(),
                route.gateway(),
                route.preferredSource(),
                options.table() == 0 ? route.table() : options.table(),
                route.protocol(),
                options.scope() == 0 ? route.scope() : Route.Scope.of(options.scope()),
                OptionalInt.empty());
        int mtu = options.mtu() == 0 ? route.mtu().orElse(0) : options.mtu();
        AttributeWriter body = write(placed);
        if (mtu != 0 || options.advmss() != 0) {
            body.nest(RTA_METRICS, metrics -> metrics.u32(RTAX_MTU, mtu).u32(RTAX_ADVMSS, options.advmss()));
        }
        return options.metric() == 0 ? body : body.u32(RTA_PRIORITY, options.metric());
    }

    /** Deletes the route whatever its protocol and scope: the other properties identify it. */
    static AttributeWriter delete(Route route) {
        return body(route, 0, Route.Scope.NOWHERE, RTN_UNICAST);
    }

    static AttributeWriter unreachable(IpPrefix destination, int table, int metric, int protocol) {
        Route route = new Route(
                destination,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                table,
                protocol,
                Route.Scope.UNIVERSE,
                OptionalInt.empty());
        return body(route, route.protocol(), route.scope(), RTN_UNREACHABLE).u32(RTA_PRIORITY, metric);
    }

    private static AttributeWriter body(Route route, int protocol, Route.Scope scope, int type) {
        IpPrefix to = route.destination();
        AttributeWriter body = new AttributeWriter()
                .putU8(AddressCodec.family(to.address()))
                .putU8(to.length())
                .putU8(0)
                .putU8(0)
                .putU8(route.table() > MAX_TABLE_BYTE ? RT_TABLE_COMPAT : route.table())
                .putU8(protocol)
                .putU8(scope.number())
                .putU8(type)
                .putU32(0);
        if (to.length() > 0) {
            body.ip(RTA_DST, to.network());
        }
        route.link().ifPresent(link -> body.u32(RTA_OIF, link.value()));
        route.gateway().ifPresent(gateway -> body.ip(RTA_GATEWAY, gateway));
        route.preferredSource().ifPresent(source -> body.ip(RTA_PREFSRC, source));
        route.mtu()
                .ifPresent(mtu -> body.nest(
                        RTA_METRICS, metrics -> metrics.u32(RTAX_MTU, mtu).u32(RTAX_LOCK, 1 << RTAX_MTU)));
        if (route.table() > MAX_TABLE_BYTE) {
            body.u32(RTA_TABLE, route.table());
        }
        return body;
    }

    /** A {@code fib_rule_hdr} with the action {@code FR_ACT_TO_TBL}. */
    private static AttributeWriter rule(int family, int destinationLength, int sourceLength) {
        return new AttributeWriter()
                .putU8(family)
                .putU8(destinationLength)
                .putU8(sourceLength)
                .putU8(0)
                .putU16(0)
                .putU8(0)
                .putU8(RoutingRule.Action.TABLE.number())
                .putU32(0);
    }

    static AttributeWriter sourceRule(int priority, IpPrefix from, int table) {
        return rule(AddressCodec.family(from.address()), 0, from.length())
                .ip(Rtnetlink.FRA_SRC, from.network())
                .u32(Rtnetlink.FRA_PRIORITY, priority)
                .u32(Rtnetlink.FRA_TABLE, table);
    }

    static AttributeWriter destinationRule(DestinationRule rule) {
        return rule(AddressCodec.family(rule.to().address()), rule.to().length(), 0)
                .ip(Rtnetlink.FRA_DST, rule.to().network())
                .string(Rtnetlink.FRA_IIFNAME, "lo")
                .u32(Rtnetlink.FRA_PRIORITY, rule.priority())
                .u32(Rtnetlink.FRA_TABLE, rule.table());
    }

    static AttributeWriter markRule(MarkRule rule) {
        AttributeWriter body = rule(rule.ipv6() ? AF_INET6 : AF_INET, 0, 0)
                .u32(Rtnetlink.FRA_PRIORITY, rule.priority())
                .u32(Rtnetlink.FRA_FWMARK, rule.mark())
                .u32(Rtnetlink.FRA_FWMASK, rule.mask())
                .u32(Rtnetlink.FRA_TABLE, rule.table())
                .u8(Rtnetlink.FRA_PROTOCOL, rule.protocol());
        return rule.incoming().isEmpty() ? body : body.string(Rtnetlink.FRA_IIFNAME, rule.incoming());
    }

    static AttributeWriter list(int family) {
        return new AttributeWriter().putU8(family).putU8(0).putU16(0).putU32(0).putU32(0);
    }

    static AttributeWriter ask(RouteQuestion question) {
        int length = IpPrefix.host(question.destination()).length();
        AttributeWriter body = new AttributeWriter()
                .putU8(AddressCodec.family(question.destination()))
                .putU8(length)
                .putU8(question.source().isPresent() ? length : 0)
                .putU8(0)
                .putU32(0)
                .putU32(0)
                .ip(RTA_DST, question.destination());
        question.source().ifPresent(source -> body.ip(RTA_SRC, source));
        question.incoming().ifPresent(link -> body.u32(RTA_IIF, link.value()));
        return question.mark() == 0 ? body : body.u32(RTA_MARK, question.mark());
    }

    static RouteAnswer readAnswer(ByteBuffer payload) {
        FixedHeader fixed = new FixedHeader(payload, RTMSG, "rtmsg");
        Parts parts = new Parts(fixed.attributes());
        boolean isLocal = fixed.u8(7) == RTN_LOCAL;
        return new RouteAnswer(
                Optional.empty(), isLocal, parts.link.orElse(LinkIndex.NONE), parts.gateway, parts.source);
    }

    /** Empty if it is of neither IPv4 nor IPv6. */
    static Optional<RouteEntry> readEntry(ByteBuffer payload) {
        FixedHeader fixed = new FixedHeader(payload, RTMSG, "rtmsg");
        if (fixed.u8(0) != AF_INET && fixed.u8(0) != AF_INET6) {
            return Optional.empty();
        }
        Parts parts = new Parts(fixed.attributes());
        return Optional.of(new RouteEntry(
                RouteEntry.Kind.of(fixed.u8(7)),
                AddressCodec.prefix(parts.destination.orElseGet(() -> any(fixed.u8(0))), fixed.u8(1)),
                parts.table.orElse(fixed.u8(4)),
                fixed.u8(5),
                parts.priority,
                parts.link.or(() -> parts.first),
                parts.gateway));
    }

    /** Empty unless it is a unicast route of IPv4 or IPv6, so for blackholes, multipath and multicast. */
    static Optional<Route> read(ByteBuffer payload) {
        FixedHeader fixed = new FixedHeader(payload, RTMSG, "rtmsg");
        boolean known = (fixed.u8(0) == AF_INET || fixed.u8(0) == AF_INET6) && fixed.u8(7) == RTN_UNICAST;
        Parts parts = new Parts(fixed.attributes());
        if (!known) {
            return Optional.empty();
        }
        InetAddress destination = parts.destination.orElseGet(() -> any(fixed.u8(0)));
        return Optional.of(new Route(
                AddressCodec.prefix(destination, fixed.u8(1)),
                parts.link,
                parts.gateway,
                parts.source,
                parts.table.orElse(fixed.u8(4)),
                fixed.u8(5),
                Route.Scope.of(fixed.u8(6)),
                parts.mtu));
    }

    static RoutePath readPath(ByteBuffer payload) {
        Parts parts = new Parts(new FixedHeader(payload, RTMSG, "rtmsg").attributes());
        return new RoutePath(parts.link.orElse(LinkIndex.NONE), parts.gateway, parts.source, parts.mtu);
    }

    private static InetAddress any(int family) {
        return IpAddresses.of(new byte[family == AF_INET ? 4 : 16]);
    }

    /** The attributes of a route, in no order. */
    private static final class Parts {
        private Optional<InetAddress> destination = Optional.empty();
        private Optional<LinkIndex> link = Optional.empty();
        private Optional<InetAddress> gateway = Optional.empty();
        private Optional<InetAddress> source = Optional.empty();
        private OptionalInt mtu = OptionalInt.empty();
        private OptionalInt table = OptionalInt.empty();
        private Optional<LinkIndex> first = Optional.empty();
        private int priority;

        Parts(AttributeReader attributes) {
            while (attributes.next()) {
                switch (attributes.type()) {
                    case RTA_DST -> destination = Optional.of(attributes.ip());
                    case RTA_OIF -> link = Optional.of(FixedHeader.index(attributes));
                    case RTA_GATEWAY -> gateway = Optional.of(attributes.ip());
                    case RTA_PREFSRC -> source = Optional.of(attributes.ip());
                    case RTA_TABLE -> table = OptionalInt.of(attributes.u32());
                    case RTA_PRIORITY -> priority = attributes.u32();
                    case RTA_MULTIPATH -> first = first(attributes.buffer());
                    case RTA_METRICS -> takeMetrics(attributes.nested());
                    default -> {
                        // Cache details, flow labels.
                    }
                }
            }
        }

        /** The link of the first of several next hops. */
        private static Optional<LinkIndex> first(ByteBuffer hops) {
            return hops.remaining() < RTNH_IFINDEX + Integer.BYTES || hops.getInt(RTNH_IFINDEX) < 0
                    ? Optional.empty()
                    : Optional.of(new LinkIndex(hops.getInt(RTNH_IFINDEX)));
        }

        private void takeMetrics(AttributeReader metrics) {
            while (metrics.next()) {
                if (metrics.type() == RTAX_MTU) {
                    mtu = OptionalInt.of(metrics.u32());
                }
            }
        }
    }
}
