package io.fastdp.controller.device;

import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the per-interface sysctls (ARP, IPv6, reverse path filter) of the agent's links, in the calling thread's network
 * namespace. Settings that a kernel lacks are skipped, and correct ones are not written again. Failures are only
 * logged, as the network works without them: {@code /proc/sys} may be read-only.
 */
public final class LinkSettings {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSettings.class);

    private LinkSettings() {}

    /** A link that must exist. */
    public static Link present(RouteNetlink route, String name) throws IOException {
        return route.links()
                .get(name)
                .orElseThrow(() -> new BridgeException("interface \"" + name + "\" vanished while being set up"));
    }

    /**
     * Restores settings of the host's own links that other programs have changed.
     *
     * @param between links that only forward frames
     * @param due which settings may be restored now
     * @return those that were wrong
     */
    public static List<String> restore(
            String bridge, String capture, Collection<String> between, Predicate<String> due) {
        Map<String, Integer> wanted = new TreeMap<>(arp(bridge));
        wanted.put("ipv6/conf/" + bridge + "/accept_ra", 0);
        wanted.put("ipv4/conf/" + bridge + "/promote_secondaries", 1);
        between.forEach(link -> wanted.putAll(silence(link)));
        wanted.putAll(foreignIpv4(capture));
        wanted.keySet().removeIf(due.negate());
        List<String> wrong = new ArrayList<>();
        wanted.forEach((path, value) -> {
            try {
                Optional<String> now = Sysctl.read(path);
                if (now.isPresent() && !now.get().equals(value.toString()) && Sysctl.write(path, value)) {
                    wrong.add(path);
                }
            } catch (IOException e) {
                LOG.debug("Unable to restore net/{}: {}", path, e.getMessage());
            }
        });
        return wrong;
    }

    /** Router advertisements are meant for hosts, not for links inside the network. */
    public static void refuseRouterAdvertisements(String link) {
        ensure("ipv6/conf/" + link + "/accept_ra", 0);
    }

    /**
     * Disables IPv6 on a link that only forwards frames, as its router solicitations and group reports would each be a
     * miss.
     */
    public static void disableIpv6(String link) {
        silence(link).forEach(LinkSettings::ensure);
    }

    /** Enables IPv6 without giving the link an address, from which it would send; {@link #disableIpv6} undoes it. */
    public static void allowIpv6(String link) {
        ensure("ipv6/conf/" + link + "/addr_gen_mode", 1);
        ensure("ipv6/conf/" + link + "/disable_ipv6", 0);
    }

    private static Map<String, Integer> silence(String link) {
        return Map.of("ipv6/conf/" + link + "/accept_ra", 0, "ipv6/conf/" + link + "/disable_ipv6", 1);
    }

    /**
     * Enables IPv6 on a link whose addresses an address manager has assigned: they are announced, and found again
     * within seconds at another MAC.
     */
    public static void serveIpv6AtOnce(String link) {
        disableDad(link);
        ensure("ipv6/conf/" + link + "/disable_ipv6", 0);
        ensure("ipv6/conf/" + link + "/ndisc_notify", 1);
        neighbours("ipv6", link).forEach(LinkSettings::ensure);
    }

    /**
     * Disables duplicate address detection, during which the link-local address could not send neighbour solicitations
     * for a second.
     */
    public static void disableDad(String link) {
        ensure("ipv6/conf/" + link + "/accept_dad", 0);
    }

    /**
     * Ignores IPv4 on a link without a master that carries frames of other hosts. Otherwise this host would answer ARP
     * there for all its addresses, with an unreachable MAC, and receive broadcasts twice.
     */
    public static void ignoreIpv4(String link) {
        foreignIpv4(link).forEach(LinkSettings::ensure);
    }

    private static Map<String, Integer> foreignIpv4(String link) {
        // The second setting drops all packets, since no route leads to a link without an address.
        return Map.of("ipv4/conf/" + link + "/arp_ignore", 8, "ipv4/conf/" + link + "/rp_filter", 1);
    }

    /**
     * Keeps IPv4 packets that arrive on a link from being routed onward. A new network namespace inherits
     * {@code ip_forward} from the host, whereas IPv6 forwarding starts off.
     */
    public static void disableForwarding(String link) {
        ensure("ipv4/conf/" + link + "/forwarding", 0);
    }

    /** For one of several interfaces of a container: ARP on it names only its own addresses. */
    public static void useOwnAddressesOnly(String link) {
        ensure("ipv4/conf/" + link + "/arp_ignore", 1);
        ensure("ipv4/conf/" + link + "/arp_announce", 2);
    }

    /** Makes the kernel notice within seconds that an IP address has moved to another MAC. */
    public static void tuneArp(String link) {
        arp(link).forEach(LinkSettings::ensure);
    }

    private static Map<String, Integer> arp(String link) {
        return neighbours("ipv4", link);
    }

    private static Map<String, Integer> neighbours(String family, String link) {
        String neighbours = family + "/neigh/" + link + "/";
        return Map.of(
                neighbours + "base_reachable_time_ms",
                5000,
                neighbours + "delay_first_probe_time",
                2,
                neighbours + "ucast_solicit",
                1);
    }

    /** Otherwise, removing the first of several addresses of one subnet would remove the others, too. */
    public static void promoteSecondaries(String link) {
        ensure("ipv4/conf/" + link + "/promote_secondaries", 1);
    }

    /** Makes the kernel announce addresses with a gratuitous ARP when the link comes up. */
    public static void announceAddresses(String link) {
        ensure("ipv4/conf/" + link + "/arp_notify", 1);
    }

    private static void ensure(String path, int value) {
        try {
            Sysctl.ensure(path, value);
        } catch (IOException e) {
            LOG.warn("Unable to set net/{} to {}: {}", path, value, e.getMessage());
        }
    }
}
