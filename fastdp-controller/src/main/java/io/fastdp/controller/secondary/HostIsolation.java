package io.fastdp.controller.secondary;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.attach.OtherAddressFilter;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host out of a secondary network, so that its containers have no way around the primary network's policies
 * (ADR 54). The protection consists of the {@link IsolationTables}, and of a bridge that has no address, ignores ARP
 * and has IPv6 disabled. All of it is kernel state, which stays when the agent exits. Confined to one thread at a time;
 * blocks on the kernel.
 */
public final class HostIsolation implements Closeable {
    private static final int ANSWER_NO_ARP = 8;
    private static final Logger LOG = LoggerFactory.getLogger(HostIsolation.class);

    private final IsolationTables tables;
    private final RouteNetlink route;
    private final String bridge;
    private final ReturnRoutes returnRoutes;
    private final FirewallDrops drops;

    /** Whether the tables were restored since the last check of the firewall. */
    private boolean wasRestored;

    private HostIsolation(IsolationTables tables, RouteNetlink route, String bridge, OpenProblems problems) {
        this.tables = tables;
        this.route = route;
        this.bridge = bridge;
        this.returnRoutes = new ReturnRoutes(route);
        this.drops = new FirewallDrops(problems);
    }

    /**
     * Installs the tables. The caller then creates the bridge, and calls {@link #sealBridge}.
     *
     * @param route not closed by this object
     * @throws BridgeException if the kernel refuses the tables, without which the agent must not run
     */
    public static HostIsolation install(NetlinkKernel kernel, RouteNetlink route, String bridge, OpenProblems problems)
            throws BridgeException {
        try {
            IsolationTables tables = new IsolationTables(NftNetlink.open(kernel), bridge);
            NetlinkCalls.closingOnFailure(tables::close, tables::ensure);
            return new HostIsolation(tables, route, bridge, problems);
        } catch (NetlinkException e) {
            throw BridgeException.of(
                    "unable to isolate the secondary network from this host, which needs a kernel with nftables for"
                            + " the families inet and bridge",
                    e);
        }
    }

    /** Marks the bridge as that of a secondary network, and takes the host's IP stack off it. */
    public void sealBridge() throws BridgeException {
        try {
            seal();
        } catch (IOException e) {
            throw BridgeException.of("unable to isolate bridge \"" + bridge + "\" from this host", e);
        }
    }

    /**
     * Restores what other programs have changed, without a backoff. Returns whether the bridge was changed, after which
     * the kernel may have dropped its neighbour entries.
     */
    public boolean repair() throws IOException {
        try {
            restoreTables();
        } catch (NetlinkException e) {
            sealAndLog();
            throw e;
        }
        return sealAndLog();
    }

    /** Helps the bridged packets through the host's firewall, and reports whether it drops some all the same. */
    public void checkFirewall() throws IOException {
        Map<String, Long> first = tables.counters();
        Map<String, Long> second = tables.counters();
        restoreTables(); // the counters of a damaged table mean nothing
        for (FirewallHook hook : FirewallHook.values()) {
            if (hook.seesBridgedPackets() && !wasRestored) {
                drops.check(hook, first, second);
            } else {
                drops.reset(hook);
            }
        }
        wasRestored = false;
        Optional<Link> link = route.links().get(bridge);
        if (link.isPresent()) {
            returnRoutes.ensure(link.get());
        }
    }

    /** Keeps the network from reaching the other addresses of its containers, if their filters are missing. */
    public void checkContainers() throws IOException {
        OtherAddressFilter.ensureAll(route, bridge);
    }

    private void restoreTables() throws NetlinkException {
        if (tables.ensure()) {
            wasRestored = true;
            LOG.warn("Another program changed the nftables tables that isolate the secondary network; they have"
                    + " been restored");
        }
    }

    private boolean sealAndLog() throws IOException {
        List<String> wrong = seal();
        if (!wrong.isEmpty()) {
            LOG.warn(
                    "Another program changed the secondary network's bridge ({}); it has been repaired",
                    String.join(", ", wrong));
        }
        return !wrong.isEmpty();
    }

    /** Returns what was wrong. */
    private List<String> seal() throws IOException {
        Optional<Link> link = route.links().get(bridge);
        if (link.isEmpty()) {
            return List.of(); // the agent restarts, and creates it again
        }
        List<String> wrong = new ArrayList<>();
        for (Map.Entry<String, Integer> setting : settings().entrySet()) {
            Optional<String> now = Sysctl.read(setting.getKey());
            if (now.isPresent() && !now.get().equals(setting.getValue().toString())) {
                Sysctl.write(setting.getKey(), setting.getValue());
                wrong.add("setting net/" + setting.getKey());
            }
        }
        for (InterfaceAddress address : route.addresses().of(link.get().index())) {
            route.addresses().delete(address);
            wrong.add("address " + address.prefix());
        }
        if (!NodeRole.isSecondary(link.get())) {
            route.links().setAlias(link.get().index(), NodeRole.SECONDARY_ALIAS);
            wrong.add("alias");
        }
        return Collections.unmodifiableList(wrong);
    }

    /**
     * On a link without an address, any reverse path filter drops all IPv4 packets that have a source. That protects
     * the host even while the tables are missing.
     */
    private Map<String, Integer> settings() {
        return new TreeMap<>(Map.of(
                "ipv4/conf/" + bridge + "/arp_ignore", ANSWER_NO_ARP,
                "ipv4/conf/" + bridge + "/rp_filter", 1,
                "ipv6/conf/" + bridge + "/disable_ipv6", 1));
    }

    /** Leaves the protection in place. */
    @Override
    public void close() {
        tables.close();
    }
}
