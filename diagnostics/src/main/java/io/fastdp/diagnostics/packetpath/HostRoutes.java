package io.fastdp.diagnostics.packetpath;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.packetpath.PolicyRouteLookup.RouteMatch;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteEntry;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks the kernel how it would route a packet, and identifies the route, routing rule or sysctl that rejects or
 * misroutes it. It reads the calling thread's network namespace and changes nothing. Confined to one thread.
 */
public final class HostRoutes {
    private static final int STRICT = 1;

    /** {@code RTPROT_RA}. */
    private static final int ADVERTISED = 9;

    private static final String JOINED = DeviceNames.PREFIX + "bg";

    private final RouteNetlink route;
    private final List<Link> links;
    private final Path root;
    private final Map<Class<?>, PolicyRouteLookup> searches = new HashMap<>();

    /**
     * Creates an instance that reads routes on demand.
     *
     * @param links all network devices of this host
     * @param root the root of the host's file system: {@code /}, or its mount point in a pod
     */
    public HostRoutes(RouteNetlink route, List<Link> links, Path root) {
        this.route = route;
        this.links = List.copyOf(links);
        this.root = root;
    }

    /** Looks up a route, like {@code ip route get}. */
    public RouteAnswer lookUp(RouteQuestion question) throws NetlinkException {
        return route.routes().ask(question);
    }

    /** Returns why the kernel rejects a packet, or empty if it would route it. */
    public Optional<HostFault> refusal(RouteQuestion question) throws IOException {
        RouteAnswer answer = lookUp(question);
        if (answer.refusal().isPresent()) {
            return Optional.of(refused(question, answer.refusal().get()));
        }
        boolean isForwarded = question.incoming().isPresent() && !answer.isLocal();
        // The kernel checks IPv6 forwarding only after the route lookup.
        return isForwarded ? ipv6ForwardingOff(question.destination()) : Optional.empty();
    }

    /**
     * Reports that IPv6 forwarding is off. There is no safe repair command, because a forwarding host ignores router
     * advertisements and may lose its default route.
     */
    Optional<HostFault> ipv6ForwardingOff(InetAddress destination) throws IOException {
        if (!(destination instanceof Inet6Address) || !isOff("ipv6/conf/all/forwarding")) {
            return Optional.empty();
        }
        HostFault plain = setting(HostFault.HOST, "does not forward", "net.ipv6.conf.all.forwarding", "1");
        Set<String> advertised = new TreeSet<>();
        for (RouteEntry entry : entries(destination)) {
            Optional<Link> device = entry.link().flatMap(this::link);
            if (entry.protocol() == ADVERTISED && device.isPresent()) {
                String acceptRa = "ipv6/conf/" + device.get().name() + "/accept_ra";
                if (Sysctl.read(acceptRa).equals(Optional.of("1"))) {
                    advertised.add(sysctlName(acceptRa) + "=2");
                }
            }
        }
        String first = advertised.isEmpty()
                ? "set accept_ra=2 for devices that get routes from router advertisements"
                : "`sysctl -w " + String.join(" ", advertised) + "`, or this host loses its advertised routes";
        return Optional.of(new HostFault(plain.name(), plain.what(), first + "; then " + plain.advice()));
    }

    /**
     * Returns why the kernel rejects a packet or routes it to another device than the expected one, or empty if it does
     * neither.
     */
    public Optional<HostFault> misrouting(RouteQuestion question, Link expected) throws IOException {
        Optional<HostFault> refusal = refusal(question);
        RouteAnswer answer = lookUp(question);
        if (refusal.isPresent() || isPartOf(expected, answer.link())) {
            return refusal;
        }
        String there = answer.isLocal() ? "this host itself" : name(answer.link());
        Optional<RouteMatch> routeMatch = search(question.destination()).find(question);
        if (routeMatch.isEmpty()) {
            String what = "routes traffic for " + InetAddresses.toAddrString(question.destination()) + " to " + there;
            return Optional.of(new HostFault(HostFault.HOST, what, "`ip rule` and `ip route show table all` show why"));
        }
        RouteMatch found = routeMatch.get();
        return Optional.of(new HostFault(
                found.name(),
                text().of(found, this::link) + " routes traffic for " + expected.name() + " to " + there,
                found.isOfMainTable()
                        ? "delete that route"
                        : "delete that route, or look up pod addresses in the main table first: ip rule add to"
                                + " PODS lookup main priority "
                                + Math.max(1, found.rule().priority() - 1)));
    }

    /** Returns whether a device is the container bridge, or a bridge that is joined to it through one of its ports. */
    boolean isPartOf(Link bridge, LinkIndex device) {
        return device.equals(bridge.index())
                || links.stream()
                        .anyMatch(link ->
                                link.name().startsWith(JOINED) && link.master().equals(Optional.of(device)));
    }

    /** Returns the routes of all types and tables in the IP family of the given address. */
    List<RouteEntry> entries(InetAddress version) throws NetlinkException {
        return search(version).routes();
    }

    /**
     * Finds a default route that does not apply to an unroutable packet, because its table belongs to a VRF or to a
     * routing rule for other traffic.
     */
    Optional<HostFault> unusedDefault(RouteQuestion question) throws IOException {
        RouteMatch unused = search(question.destination()).unusedDefault().orElse(null);
        if (unused == null) {
            return Optional.empty();
        }
        RouteFormatter text = text();
        return Optional.of(new HostFault(
                unused.name(),
                text.of(unused, this::link) + " does not apply to pods, only to " + text.of(unused.rule()),
                "to let pods use it: ip rule add from PODS lookup "
                        + text.table(unused.route().orElseThrow().table())
                        + ", or add a default route to the main table"));
    }

    private RouteFormatter text() throws IOException {
        return RouteFormatter.read(root);
    }

    private PolicyRouteLookup search(InetAddress version) throws NetlinkException {
        PolicyRouteLookup found = searches.get(version.getClass());
        if (found == null) {
            found = new PolicyRouteLookup(
                    route.routes().rules(version), route.routes().entries(version), links);
            searches.put(version.getClass(), found);
        }
        return found;
    }

    private Optional<Link> link(LinkIndex index) {
        return links.stream().filter(link -> link.index().equals(index)).findFirst();
    }

    private String name(LinkIndex index) {
        return link(index).map(Link::name).orElse("device " + index);
    }

    private static boolean isOff(String setting) throws IOException {
        return Sysctl.read(setting).filter("0"::equals).isPresent();
    }

    private HostFault refused(RouteQuestion question, Errno reason) throws IOException {
        Optional<Link> incoming = question.incoming().flatMap(this::link);
        boolean isIpv6 = question.destination() instanceof Inet6Address;
        if (incoming.isPresent() && !isIpv6 && isOff(perDevice(incoming.get(), "forwarding"))) {
            return isOff("ipv4/ip_forward")
                    ? setting(HostFault.HOST, "does not forward", "net.ipv4.ip_forward", "1")
                    : deviceIsOff(incoming.get());
        }
        PolicyRouteLookup search = search(question.destination());
        Optional<RouteMatch> routeMatch = search.find(question);
        if (routeMatch.filter(found -> found.refuses()).isPresent()) {
            return new HostFault(
                    routeMatch.get().name(),
                    text().of(routeMatch.get(), this::link) + " refuses packets",
                    "delete it, or insert a rule for pods before it: `ip rule` lists the rules in order");
        }
        if (routeMatch.isPresent()) {
            Optional<HostFault> reverse =
                    incoming.isPresent() ? reversePath(question, incoming.get()) : Optional.empty();
            return reverse.orElseGet(() -> new HostFault(
                    HostFault.HOST,
                    "refuses packets for " + InetAddresses.toAddrString(question.destination()) + ": " + reason,
                    "`ip rule` and `ip route show table all` show its routes"));
        }
        String vrf = incoming.flatMap(search::vrf)
                .map(found -> " in VRF " + found.name() + ", to which "
                        + incoming.get().name() + " belongs")
                .orElse("");
        return new HostFault(
                HostFault.HOST,
                "has no route to " + InetAddresses.toAddrString(question.destination()) + vrf,
                "add one: `ip route` lists the routes, `ip rule` the rules that select a table");
    }

    private static String perDevice(Link device, String setting) {
        return "ipv4/conf/" + device.name() + "/" + setting;
    }

    /** Formats a setting so that {@code sysctl} accepts it even if the device name contains a dot. */
    private static String sysctlName(Link device, String setting) {
        return sysctlName(perDevice(device, setting));
    }

    private static String sysctlName(String setting) {
        String path = "net/" + setting;
        return path.contains(".") ? path : path.replace('/', '.');
    }

    private static HostFault setting(String name, String what, String setting, String value) {
        String command = setting + "=" + value;
        String now = setting + "=" + (value.equals("1") ? "0" : "1");
        return new HostFault(
                name,
                what + " (" + now + ")",
                "`sysctl -w " + command
                        + "`, and write it to /etc/sysctl.d/99-fastdp.conf; another file there may override it",
                List.of("sysctl", "-w", command));
    }

    private HostFault deviceIsOff(Link device) throws IOException {
        HostFault plain =
                setting(device.name(), "does not forward incoming packets", sysctlName(device, "forwarding"), "1");
        Optional<String> manager = NetworkManagerDetector.applyToThisNamespace()
                ? new NetworkManagerDetector(root).of(device.index().value())
                : Optional.empty();
        return manager.isEmpty()
                ? plain
                : new HostFault(
                        plain.name(),
                        plain.what() + ", as " + manager.get() + " sets it",
                        "`" + String.join(" ", plain.repair()) + "`, and "
                                + (manager.get().equals(NetworkManagerDetector.NETWORKD)
                                        ? "IPForward=yes (since systemd 256: IPv4Forwarding=yes) in the device's .network file"
                                        : "nmcli connection modify CONNECTION ipv4.forwarding yes"),
                        plain.repair());
    }

    /**
     * Reports if reverse path filtering drops the packet. Both modes need a route for replies, and the strict mode needs
     * one through the device on which the packet arrives.
     */
    private Optional<HostFault> reversePath(RouteQuestion question, Link incoming) throws IOException {
        // The kernel uses the higher of the two values.
        int mode = Math.max(number("ipv4/conf/all/rp_filter"), number(perDevice(incoming, "rp_filter")));
        InetAddress source = question.source().orElse(question.destination());
        RouteAnswer back = lookUp(RouteQuestion.to(source));
        String drops =
                "drops packets that arrive on " + incoming.name() + " from " + InetAddresses.toAddrString(source);
        if (mode != 0 && back.refusal().isPresent()) {
            HostFault cause = refused(RouteQuestion.to(source), back.refusal().get());
            return Optional.of(
                    new HostFault("rp_filter", drops + ", because replies cannot leave: " + cause, cause.advice()));
        }
        if (mode != STRICT || back.link().equals(incoming.index())) {
            return Optional.empty();
        }
        String setting = sysctlName(incoming, "rp_filter");
        return Optional.of(new HostFault(
                "rp_filter",
                drops + ", because replies would leave through " + name(back.link()) + " (" + setting + "=1)",
                "`sysctl -w " + setting + "=2` for loose mode, or fix the routes"));
    }

    private static int number(String setting) throws IOException {
        return Sysctl.read(setting).map(Integer::parseInt).orElse(0);
    }
}
