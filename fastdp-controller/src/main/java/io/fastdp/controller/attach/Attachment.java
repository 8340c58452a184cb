package io.fastdp.controller.attach;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.PortAlias.Word;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A container's interface (a veth pair) that is attached to the bridge. Immutable.
 *
 * <p>The addresses are read in the container's network namespace. If that namespace cannot be found, they are recovered
 * from the MAC address and from the interface alias of the host end, where the agent saves metadata ({@link
 * PortAlias}).
 *
 * @param hostLink the name of the host end
 * @param hostIndex the interface index of the host end
 * @param mac the MAC address of the container's end
 * @param prefixes the addresses of the container's end; if the namespace was not found, only the IPv6 address that is
 *     saved in the alias
 * @param remembered the IPv4 address, without a prefix length, as recovered from the MAC address or else from the
 *     alias; present only if the namespace was not found
 * @param identifier the key, such as a container id, under which the IP address allocator records the addresses, from
 *     the alias
 * @param network the container runtime's network, from the alias
 * @param pod the container's pod, from the alias
 * @param guest present if a virtual machine can migrate to or from the port, from the alias
 */
public record Attachment(
        String hostLink,
        LinkIndex hostIndex,
        MacAddress mac,
        Set<IpPrefix> prefixes,
        Optional<InetAddress> remembered,
        Optional<String> identifier,
        Optional<String> network,
        Optional<PodRef> pod,
        Optional<GuestPort> guest) {
    private static final long MAC_PREFIX = 0x0a58L << 32;
    private static final long MAC_PREFIX_MASK = 0xffffL << 32;

    public Attachment {
        prefixes = Set.copyOf(prefixes);
    }

    /** Creates an attachment without a guest. */
    public Attachment(
            String hostLink,
            LinkIndex hostIndex,
            MacAddress mac,
            Set<IpPrefix> prefixes,
            Optional<InetAddress> remembered,
            Optional<String> identifier,
            Optional<String> network,
            Optional<PodRef> pod) {
        this(hostLink, hostIndex, mac, prefixes, remembered, identifier, network, pod, Optional.empty());
    }

    static Attachment seen(Link hostEnd, MacAddress mac, Set<IpPrefix> prefixes) {
        return of(hostEnd, mac, prefixes, Optional.empty());
    }

    /** Recovers an interface from its host end and its MAC address, without entering the container. */
    public static Attachment remembered(Link hostEnd, MacAddress mac) {
        return of(hostEnd, mac, recorded(hostEnd, Word.IPV6).map(Set::of).orElse(Set.of()), recordedIpv4(hostEnd, mac));
    }

    static Set<InetAddress> recordedAddresses(Link hostEnd, MacAddress mac) {
        return Stream.concat(
                        recordedIpv4(hostEnd, mac).stream(),
                        recorded(hostEnd, Word.IPV6).map(IpPrefix::address).stream())
                .collect(Collectors.toSet());
    }

    private static Optional<InetAddress> recordedIpv4(Link hostEnd, MacAddress mac) {
        return addressOf(mac)
                .or(() -> IsolatedSubnets.memberBehind(hostEnd).map(Cidr::address))
                .or(() -> recorded(hostEnd, Word.IPV4).map(IpPrefix::address));
    }

    private static Optional<IpPrefix> recorded(Link hostEnd, Word word) {
        try {
            return PortAlias.read(hostEnd, word).map(IpPrefix::parse);
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // another program has changed the alias
        }
    }

    private static Attachment of(
            Link hostEnd, MacAddress mac, Set<IpPrefix> prefixes, Optional<InetAddress> remembered) {
        return new Attachment(
                hostEnd.name(),
                hostEnd.index(),
                mac,
                prefixes,
                remembered,
                PortAlias.read(hostEnd, Word.IDENTIFIER),
                PortAlias.read(hostEnd, Word.NETWORK),
                PortAlias.read(hostEnd, Word.POD)
                        .map(note -> PodRef.ofNote(note, PortAlias.read(hostEnd, Word.POD_NAME))),
                GuestPort.of(hostEnd));
    }

    /**
     * Whether hairpin mode was requested. The alias keeps this, as a datapath has no such setting to read. A port to
     * another bridge never uses it.
     */
    public static boolean isHairpin(Link hostEnd) {
        return !DeviceNames.isJoin(hostEnd)
                && PortAlias.read(hostEnd, Word.NO_HAIRPIN).isEmpty();
    }

    /** Whether the interface was attached under this identifier. */
    static boolean isOf(Link hostEnd, String identifier) {
        return PortAlias.read(hostEnd, Word.IDENTIFIER).equals(Optional.of(identifier));
    }

    /**
     * Whether the interface was attached under another identifier. Without a saved one, this is unknown and counts as
     * false.
     */
    static boolean isOfAnother(Link hostEnd, Optional<String> identifier) {
        Optional<String> owner = PortAlias.read(hostEnd, Word.IDENTIFIER);
        return owner.isPresent() && identifier.isPresent() && !owner.equals(identifier);
    }

    /** Returns a copy with this MAC address, and with only the matching IP addresses. */
    public Attachment restrictedTo(MacAddress other, Predicate<InetAddress> kept) {
        return new Attachment(
                hostLink,
                hostIndex,
                other,
                Sets.filter(prefixes, each -> kept.test(each.address())),
                remembered.filter(kept),
                identifier,
                network,
                pod,
                guest);
    }

    /** Returns a copy without the addresses of a guest that is not here. Its MAC address becomes {@link MacAddress#ZERO}. */
    Attachment withoutAbsentGuest() {
        return guest.filter(it -> !it.isActive())
                .map(absent -> restrictedTo(
                        absent.withholds(mac) ? MacAddress.ZERO : mac,
                        address -> !absent.addresses().contains(address)))
                .orElse(this);
    }

    /** The addresses of the interface, and those of a guest that is here. */
    public Set<InetAddress> addressesWithGuest() {
        return Sets.union(
                addresses(),
                guest.filter(GuestPort::isActive).map(GuestPort::addresses).orElse(Set.of()));
    }

    /** Whether the operator has attached the container, rather than a container runtime. */
    public boolean isManual() {
        return identifier.isPresent() && network.isEmpty();
    }

    /** Names the container and its port for the operator. The runtime's name, if known, replaces the identifier. */
    public String describe(Optional<String> runtimeName) {
        return pod.map(name -> "pod " + name)
                        .or(() -> runtimeName.or(this::identifier).map(id -> "container " + id))
                        .orElse("a container")
                + " (port " + hostLink + ")";
    }

    /** The addresses without prefix lengths. */
    public ImmutableSet<InetAddress> addresses() {
        ImmutableSet.Builder<InetAddress> all = ImmutableSet.builder();
        for (IpPrefix each : prefixes) {
            all.add(each.address());
        }
        remembered.ifPresent(all::add);
        return all.build();
    }

    /**
     * The MAC address for a container with this address: locally administered {@code 0a:58} and the four octets. A container
     * that is attached again keeps the one that other hosts have cached.
     */
    public static MacAddress macOf(Inet4Address address) {
        return MacAddress.of(MAC_PREFIX | Ipv4.toLong(address));
    }

    /** A random, locally administered MAC address that cannot be mistaken for a derived one. */
    public static MacAddress randomMac() {
        return MacAddress.of((0x02L << 40) | ThreadLocalRandom.current().nextLong(1L << 40));
    }

    /** Whether a MAC address is derived from this IPv4 address, or from the one at the end of this IPv6 address. */
    public static boolean isDerived(MacAddress mac, InetAddress from) {
        return macOf(Ipv6Range.ipv4Of(from)).equals(mac) || IsolatedSubnets.isMemberMac(mac, Ipv6Range.ipv4Of(from));
    }

    /** The address from which the MAC was derived; empty if the MAC has another origin. */
    static Optional<InetAddress> addressOf(MacAddress mac) {
        if ((mac.toLong() & MAC_PREFIX_MASK) != MAC_PREFIX) {
            return Optional.empty();
        }
        return Optional.of(InetAddresses.fromInteger((int) mac.toLong()));
    }
}
