package io.fastdp.controller.ports;

import static io.fastdp.controller.ports.Match.Protocol.TCP;
import static io.fastdp.controller.ports.Match.Protocol.UDP;

import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.ports.Match.AddressType;
import io.fastdp.controller.ports.Match.Protocol;
import io.fastdp.controller.ports.PortPlan.Ports;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The rules of the port guard for one IP version, independent of the backend. A packet that reaches the end of a chain
 * passes. Pure.
 *
 * <pre>
 * chain input        to one of this node's ports → goto in-udp or in-tcp
 * chain in-udp       DNAT has changed the port → refuse; otherwise goto in-device
 * chain in-device    from a guest that is a node → accept; to the bridge's address or from an internal device → refuse
 * chain postrouting  to one of the members' ports → goto out-udp or out-tcp
 * chain out-udp      from the agent's tunnels or from root → accept; from another user → goto user; routed → goto routed
 * chain user         to a member, to this host or to a group of hosts → refuse
 * chain routed       to a member → goto out-port, which checks for DNAT, then out-device, and then out-source
 * chain out-source   from a member or an admitted network → accept; refuse
 * </pre>
 *
 * <p>Of TCP, only segments without the flag ACK are checked, because a member may masquerade a connection to the source
 * port 6783.
 */
final class PortRules {
    static final String TARGETS = "targets";
    static final String MEMBERS = "members";
    static final String ACCEPT = "accept";
    static final String REFUSE = "refuse";

    private static final String IN_DEVICE = "in-device";
    private static final String IN_FRAGMENT = "in-fragment";
    private static final String OUT_DEVICE = "out-device";
    private static final String OUT_FRAGMENT = "out-fragment";
    private static final String OUT_PORT = "out-port";
    private static final String OUT_SOURCE = "out-source";
    private static final String ROUTED = "routed";
    private static final String USER = "user";
    private static final String VXLAN_DEVICES = DeviceNames.PREFIX + "-x";
    private static final IpPrefix LINK_LOCAL = IpPrefix.parse("fe80::/10");

    private final PortPlan plan;
    private final IpVersion version;
    private final Kernel kernel;
    private final Map<NftHook, String> hooks = new EnumMap<>(NftHook.class);
    private final Map<String, List<Rule>> chains = new LinkedHashMap<>();

    /** @param verdict {@link #ACCEPT}, {@link #REFUSE}, or the chain to go to */
    record Rule(String verdict, List<Match> matches) {}

    /**
     * What the rules may rely on.
     *
     * @param namesDevice whether the postrouting hook names the device from which a packet has come, as since Linux 5.5
     * @param isNftables whether rules can test for any such device, and for its kind
     * @param translates whether the host may have NAT rules. Without them, the rules need not turn on conntrack.
     */
    record Kernel(boolean namesDevice, boolean isNftables, boolean translates) {
        private boolean hasDeviceTests() {
            return namesDevice && isNftables;
        }
    }

    PortRules(PortPlan plan, IpVersion version, Kernel kernel) {
        this.plan = plan;
        this.version = version;
        this.kernel = kernel;
        addInput();
        addOutput();
        addRouted();
    }

    /** The names of the chains that packets enter at a hook. */
    Map<NftHook, String> hooks() {
        return hooks;
    }

    Map<String, List<Rule>> chains() {
        return chains;
    }

    Set<InetAddress> targets() {
        return ofVersion(plan.targets().addresses());
    }

    Set<InetAddress> members() {
        return ofVersion(plan.senders().members());
    }

    private void addInput() {
        List<Ports> own = List.of(plan.own());
        addInputShortcut();
        addHook(NftHook.INPUT, own, "in-udp", "in-tcp", IN_FRAGMENT);
        add("in-tcp", ACCEPT, Match.protocol(TCP), Match.ACK);
        for (Protocol protocol : Protocol.values()) {
            String chain = "in-" + protocol;
            if (kernel.translates()) {
                addUntranslated(chain, protocol, own, IN_DEVICE);
                add(chain, ACCEPT, Match.incoming("lo")); // The postrouting hook has checked the user.
                add(chain, REFUSE, Match.originalDirection());
            }
            add(chain, IN_DEVICE);
        }
        addGuests(IN_DEVICE);
        plan.gateways().stream()
                .map(IpPrefix::host)
                .filter(this::has)
                .forEach(each -> add(IN_DEVICE, REFUSE, Match.to(each), Match.NOT_LOOPBACK));
        addDevices(IN_DEVICE, ACCEPT);
        if (version == IpVersion.IPV6) {
            add(IN_FRAGMENT, ACCEPT, Match.HAS_PORTS);
            add(IN_FRAGMENT, IN_DEVICE);
        }
    }

    /**
     * Every packet passes these rules. Without conntrack, nothing reassembles IPv6 packets before them, so a first fragment
     * that ends before its ports would evade the others.
     */
    private void addHook(NftHook hook, List<Ports> ports, String udp, String tcp, String fragment) {
        String chain = chainOf(hook);
        hooks.put(hook, chain);
        for (Ports each : ports) {
            IntStream.rangeClosed(each.first(), each.last()).forEach(port -> add(chain, udp, Match.port(UDP, port)));
            add(chain, tcp, Match.port(TCP, each.first()));
        }
        if (version == IpVersion.IPV6) {
            add(chain, fragment, Match.FIRST_FRAGMENT);
        }
    }

    private static String chainOf(NftHook hook) {
        return hook.name().toLowerCase(Locale.ROOT);
    }

    /** Accepts VXLAN from the members' uplink in the first rule. The other chains would accept it too, but take longer. */
    private void addInputShortcut() {
        if (!kernel.isNftables() || plan.devices().uplinks().isEmpty()) {
            return;
        }
        int port = plan.own().first() + 1;
        List<Match> matches = new ArrayList<>(List.of(
                Match.port(port), Match.incoming(plan.devices().uplinks().get(0))));
        plan.gateways().stream().map(IpPrefix::host).filter(this::has).forEach(each -> matches.add(Match.notTo(each)));
        if (kernel.translates()) {
            matches.addAll(List.of(Match.protocol(UDP), Match.originalPort(port)));
        }
        add(chainOf(NftHook.INPUT), ACCEPT, matches.toArray(Match[]::new));
    }

    /** Does the same for the packets of this node's VXLAN devices. */
    private void addOutputShortcut() {
        if (kernel.hasDeviceTests()) {
            int port = plan.own().first() + 1;
            String chain = chainOf(NftHook.POSTROUTING);
            add(chain, ACCEPT, Match.port(port), Match.incomingPrefix(VXLAN_DEVICES));
            add(chain, ACCEPT, Match.port(port), Match.incoming(DeviceNames.vxlan(port)));
        }
    }

    /** The sender's host cannot know that a Service or a published port of another host leads to a guarded port. */
    private void addUntranslated(String chain, Protocol protocol, List<Ports> ports, String verdict) {
        for (Ports each : ports) {
            // VXLAN comes first, because it has most packets.
            IntStream numbers = protocol == TCP
                    ? IntStream.of(each.first())
                    : IntStream.of(each.first() + 1, each.first(), each.last()).distinct();
            numbers.forEach(port -> add(chain, verdict, Match.protocol(protocol), Match.originalPort(port)));
        }
    }

    private void addGuests(String chain) {
        for (HostDevices.Guest guest : plan.devices().guests()) {
            if (has(guest.source())) {
                add(chain, ACCEPT, Match.incoming(guest.device()), Match.from(guest.source()));
            }
        }
    }

    private void addDevices(String chain, String fromUplink) {
        HostDevices devices = plan.devices();
        devices.uplinks().forEach(name -> add(chain, fromUplink, Match.incoming(name)));
        add(chain, fromUplink, Match.incoming(DeviceNames.WIREGUARD));
        add(chain, REFUSE, Match.incomingPrefix(DeviceNames.PORT_PREFIX));
        List<String> kinds = kernel.hasDeviceTests() ? HostDevices.INTERNAL_KINDS : List.of();
        kinds.forEach(kind -> add(chain, REFUSE, Match.incomingKind(kind)));
        devices.internal().stream()
                .filter(device -> !kinds.contains(device.kind()))
                .forEach(device -> add(chain, REFUSE, Match.incoming(device.name())));
        add(chain, fromUplink);
    }

    /**
     * A tunnel's packet keeps the socket of the packet inside it, which may belong to any user of this host. Only the device
     * from which it has come tells it from a datagram of that user.
     */
    private void addOutput() {
        List<Ports> ports = plan.targets().ports();
        addOutputShortcut();
        addHook(NftHook.POSTROUTING, ports, "out-udp", "out-tcp", OUT_FRAGMENT);
        if (kernel.namesDevice()) {
            add("out-udp", ACCEPT, Match.incomingPrefix(VXLAN_DEVICES));
            ports.forEach(each -> add("out-udp", ACCEPT, Match.incoming(DeviceNames.vxlan(each.first() + 1))));
            add("out-udp", ACCEPT, Match.incoming(DeviceNames.WIREGUARD));
        }
        add("out-tcp", ACCEPT, Match.protocol(TCP), Match.ACK);
        for (Protocol protocol : Protocol.values()) {
            String chain = "out-" + protocol;
            plan.owners().forEach(user -> add(chain, ACCEPT, Match.user(user)));
            if (kernel.hasDeviceTests()) {
                add(chain, ROUTED, Match.HAS_INCOMING_DEVICE);
            } else {
                add(chain, ROUTED, Match.FOREIGN_SOURCE); // IPVS bypasses the forward hook.
            }
        }
        add("out-tcp", USER, Match.LOCAL_SOURCE); // The kernel connects for some protocols, such as SMC.
        if (kernel.namesDevice()) {
            add("out-udp", USER, Match.OTHER_USER);
        } else {
            ports.forEach(each -> add("out-udp", USER, Match.port(UDP, each.first()), Match.OTHER_USER));
        }
        if (version == IpVersion.IPV4) { // The copy that the kernel loops back to this host has no socket.
            add("out-udp", REFUSE, Match.to(AddressType.BROADCAST), Match.LOCAL_SOURCE);
            add("out-udp", REFUSE, Match.to(AddressType.MULTICAST), Match.LOCAL_SOURCE);
        }
        addUser();
    }

    private void addUser() {
        addTargets(USER, REFUSE);
        for (AddressType type : AddressType.values()) {
            if (type != AddressType.BROADCAST || version == IpVersion.IPV4) {
                add(USER, REFUSE, Match.to(type));
            }
        }
        if (version == IpVersion.IPV6) {
            add(USER, REFUSE, Match.to(LINK_LOCAL));
            add(OUT_FRAGMENT, ACCEPT, Match.HAS_PORTS);
            addTargets(OUT_FRAGMENT, REFUSE);
        }
    }

    private void addRouted() {
        List<Ports> ports = plan.targets().ports();
        if (!kernel.hasDeviceTests()) {
            addHook(NftHook.FORWARD, ports, ROUTED, "routed-tcp", OUT_FRAGMENT);
            add("routed-tcp", ACCEPT, Match.protocol(TCP), Match.ACK);
            add("routed-tcp", ROUTED);
        }
        addTargets(ROUTED, OUT_PORT);
        if (kernel.translates()) {
            List.of(UDP, TCP).forEach(protocol -> addUntranslated(OUT_PORT, protocol, ports, OUT_DEVICE));
            add(OUT_PORT, REFUSE, Match.originalDirection());
        }
        add(OUT_PORT, OUT_DEVICE);
        addGuests(OUT_DEVICE);
        addDevices(OUT_DEVICE, OUT_SOURCE);
        add(OUT_SOURCE, ACCEPT, Match.from(MEMBERS, version, members()));
        plan.senders().admitted().stream().filter(this::has).forEach(each -> add(OUT_SOURCE, ACCEPT, Match.from(each)));
        add(OUT_SOURCE, REFUSE);
    }

    private void addTargets(String chain, String verdict) {
        add(chain, verdict, Match.to(TARGETS, version, targets()));
        plan.targets().networks().stream().filter(this::has).forEach(each -> add(chain, verdict, Match.to(each)));
    }

    private void add(String chain, String verdict, Match... matches) {
        chains.computeIfAbsent(chain, any -> new ArrayList<>()).add(new Rule(verdict, List.of(matches)));
    }

    private boolean has(IpPrefix network) {
        return IpVersion.of(network.address()) == version;
    }

    private Set<InetAddress> ofVersion(Collection<InetAddress> addresses) {
        return addresses.stream().filter(each -> IpVersion.of(each) == version).collect(ImmutableSet.toImmutableSet());
    }
}
