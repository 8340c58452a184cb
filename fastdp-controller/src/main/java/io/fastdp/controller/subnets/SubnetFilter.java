package io.fastdp.controller.subnets;

import com.google.common.collect.ImmutableSetMultimap;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link SubnetRules} equal to the members' ports. They stay when the agent stops. Thread-safe; blocks on the kernel. */
public final class SubnetFilter implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SubnetFilter.class);

    private final Cidr range;
    private final RouteNetlink route;
    private final ManagedTable table;
    private volatile Map<LinkIndex, Cidr> members = Map.of();

    /** Changes nothing yet. The caller owns {@code route}. */
    public SubnetFilter(NetlinkKernel kernel, RouteNetlink route, Cidr range) {
        this.range = range;
        this.route = route;
        this.table = new ManagedTable(kernel, AgentTable.SUBNETS, NftFamily.BRIDGE);
    }

    /** The address with which the container behind each member's port has joined. Does not block. */
    public Map<LinkIndex, Cidr> members() {
        return members;
    }

    /** Reads the ports from the kernel, and writes what has changed. */
    public synchronized void update() throws BridgeException {
        try {
            Map<LinkIndex, Cidr> found = new HashMap<>();
            for (Link port : route.links().ofKind("veth")) {
                if (DeviceNames.isContainerPort(port)) {
                    IsolatedSubnets.memberBehind(port).ifPresent(address -> found.put(port.index(), address));
                }
            }
            var byNetwork =
                    ImmutableSetMultimap.<Cidr, LinkIndex>builder().orderKeysBy(Comparator.comparing(Cidr::toString));
            found.forEach((port, address) -> byNetwork.put(address.network(), port));
            table.write(SubnetRules.of(range, byNetwork.build()));
            members = Map.copyOf(found);
        } catch (NetlinkException e) {
            throw BridgeException.of("unable to isolate the subnets, which needs nftables for bridges", e);
        }
    }

    /** Restores the table after a failed write, or after another program has changed it. */
    public synchronized void repair() throws IOException {
        if (!table.isIntact()) {
            update();
            table.repair();
            LOG.warn("The nftables table that isolates the subnets was incomplete; it has been restored");
        }
    }

    @Override
    public synchronized void close() {
        table.close();
    }
}
