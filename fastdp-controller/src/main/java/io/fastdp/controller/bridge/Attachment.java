package io.fastdp.controller.bridge;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A container's interface that is attached to the bridge. Immutable.
 *
 * @param hostLink name of the host end
 * @param hostIndex index of the host end
 * @param mac of the container's end
 * @param prefixes addresses of the container's end, if its namespace was found; otherwise the IPv6 address in the alias
 * @param remembered otherwise: the address from which the MAC was derived, without a prefix length
 * @param identifier under which its addresses are assigned; saved in the host end's alias
 * @param network the container runtime's network; saved there, too
 * @param pod the container's pod; saved there, too
 */
public record Attachment(
        String hostLink,
        LinkIndex hostIndex,
        MacAddress mac,
        Set<IpPrefix> prefixes,
        Optional<InetAddress> remembered,
        Optional<String> identifier,
        Optional<String> network,
        Optional<PodRef> pod) {
    /** Begins the host end's alias. Aliases of other programs are ignored. */
    private static final String ALIAS = "fastdp:";

    private static final String NO_HAIRPIN = "no-hairpin";
    private static final long MAC_PREFIX = 0x0a58L << 32;
    private static final long MAC_PREFIX_MASK = 0xffffL << 32;

    public Attachment {
        prefixes = Set.copyOf(prefixes);
    }

    static Attachment seen(Link hostEnd, MacAddress mac, Set<IpPrefix> prefixes) {
        return of(hostEnd, mac, prefixes, Optional.empty());
    }

    static Attachment remembered(Link hostEnd, MacAddress mac) {
        return of(
                hostEnd,
                mac,
                noted(hostEnd, 4).flatMap(Attachment::parse).map(Set::of).orElse(Set.of()),
                addressOf(mac));
    }

    private static Optional<IpPrefix> parse(String address) {
        try {
            return Optional.of(IpPrefix.parse(address));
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
                noted(hostEnd, 0),
                noted(hostEnd, 1),
                noted(hostEnd, 3).map(PodRef::ofNote));
    }

    /**
     * Whether hairpin mode was requested. The alias keeps this, as a datapath has no such setting to read. A port to
     * another bridge never uses it.
     */
    static boolean isHairpin(Link hostEnd) {
        return !DeviceNames.isJoin(hostEnd)
                && noted(hostEnd, 2).filter(NO_HAIRPIN::equals).isEmpty();
    }

    /** Whether the interface was attached under this identifier. */
    static boolean isOf(Link hostEnd, String identifier) {
        return noted(hostEnd, 0).filter(identifier::equals).isPresent();
    }

    /**
     * Whether the interface was attached under another identifier. Without a saved one, this is unknown and counts as
     * false.
     */
    static boolean isOfAnother(Link hostEnd, Optional<String> identifier) {
        Optional<String> owner = noted(hostEnd, 0);
        return owner.isPresent() && identifier.isPresent() && !owner.equals(identifier);
    }

    private static Optional<String> noted(Link hostEnd, int word) {
        return hostEnd.alias()
                .filter(alias -> alias.startsWith(ALIAS))
                .map(alias -> alias.substring(ALIAS.length()).split(" ", -1))
                .filter(words -> words.length > word)
                .map(words -> words[word])
                .filter(text -> !text.isEmpty());
    }

    /** The host end's alias, without address and pod if that is too long; empty if it is still too long. */
    static Optional<String> alias(
            String identifier,
            Optional<String> network,
            boolean hairpin,
            Optional<PodRef> pod,
            Optional<IpPrefix> ipv6) {
        String text = ALIAS + identifier + " " + network.orElse("") + " " + (hairpin ? "" : NO_HAIRPIN);
        String withPod = text + " " + pod.map(PodRef::note).orElse("");
        return Stream.of(withPod + " " + ipv6.map(IpPrefix::toString).orElse(""), withPod, text)
                .map(String::stripTrailing)
                .filter(alias -> alias.getBytes(StandardCharsets.UTF_8).length <= Link.MAX_ALIAS)
                .findFirst();
    }

    /** The addresses without prefix lengths. */
    public Set<InetAddress> addresses() {
        return Stream.concat(prefixes.stream().map(IpPrefix::address), remembered.stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The MAC address for a container with this address: locally administered {@code 0a:58} and the four octets. A container
     * that is attached again keeps the one that other hosts have cached.
     */
    public static MacAddress macOf(Inet4Address address) {
        return MacAddress.of(MAC_PREFIX
                | Integer.toUnsignedLong(ByteBuffer.wrap(address.getAddress()).getInt()));
    }

    /** The address from which the MAC was derived; empty if the MAC has another origin. */
    public static Optional<InetAddress> addressOf(MacAddress mac) {
        if ((mac.toLong() & MAC_PREFIX_MASK) != MAC_PREFIX) {
            return Optional.empty();
        }
        byte[] bytes =
                ByteBuffer.allocate(Integer.BYTES).putInt((int) mac.toLong()).array();
        try {
            return Optional.of(InetAddress.getByAddress(bytes));
        } catch (UnknownHostException e) {
            throw new AssertionError("four bytes are an address", e);
        }
    }
}
