package io.fastdp.controller.gateway;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the host from routing for the subnets of {@code expose --host-only}. Their addresses have a file of their own, because
 * earlier releases could not read another word in that of all exposed ones. Not thread-safe; blocks on the kernel.
 *
 * <pre>
 * chain forward  between such a subnet and another device than the bridge → drop
 *                between such a subnet and another exposed subnet → drop
 * </pre>
 */
final class HostOnlyFilter implements Closeable {
    private static final NftChain FORWARD = HookPriority.HOST_ONLY.chain(NftHook.FORWARD);

    private final ManagedTable table;
    private final ExposedAddressStore store;
    private final String bridge;
    private final Optional<Ipv6Range> ipv6;
    private boolean isInstalled;

    HostOnlyFilter(LaunchConfig config, NetlinkKernel kernel) {
        table = new ManagedTable(kernel, AgentTable.HOST_ONLY, NftFamily.INET);
        store = new ExposedAddressStore(
                new StateFile(AgentFile.HOST_ONLY.path(config.identity().dbPrefix())));
        bridge = config.datapath().bridge();
        ipv6 = config.ipam().ipv6();
    }

    /** Loads the file, and installs the rules for those of its addresses that are still exposed. */
    void restore(List<ExposedAddress> exposed) throws IOException {
        store.restore();
        isInstalled = !store.all().isEmpty();
        for (ExposedAddress each : store.all()) {
            if (!exposed.contains(each)) {
                store.remove(each.address());
            }
        }
        repair(exposed);
    }

    /** Any thread may call this, because the store replaces its map at each change. */
    boolean contains(Cidr address) {
        return store.all().contains(new ExposedAddress(address, false));
    }

    /** Adds an address or removes it. If the kernel refuses the rules, nothing is saved. */
    void set(Cidr address, boolean isHostOnly, List<ExposedAddress> exposed) throws IOException {
        if (isHostOnly) {
            ExposedAddress added = new ExposedAddress(address, false);
            write(Stream.concat(store.all().stream(), Stream.of(added)).toList(), exposed);
            store.put(added);
        } else if (contains(address)) {
            store.remove(address);
            repair(exposed);
        }
    }

    void repair(List<ExposedAddress> exposed) throws NetlinkException {
        if (!store.all().isEmpty()) {
            write(store.all(), exposed);
            table.repair();
        } else if (isInstalled) {
            table.remove();
            isInstalled = false;
        }
    }

    /** With br_netfilter, frames within the bridge pass this hook too, so between its ports only other subnets are refused. */
    private void write(List<ExposedAddress> closed, List<ExposedAddress> exposed) throws NetlinkException {
        List<NftRule> rules = new ArrayList<>();
        for (IpPrefix subnet : subnets(closed)) {
            rules.add(rule(subnet)
                    .incomingIsNot(bridge)
                    .outgoingIs(bridge)
                    .destinationIn(subnet)
                    .drop());
            rules.add(rule(subnet)
                    .incomingIs(bridge)
                    .outgoingIsNot(bridge)
                    .sourceIn(subnet)
                    .drop());
            for (IpPrefix other : subnets(exposed)) {
                if (other.isIpv6() == subnet.isIpv6()
                        && !other.contains(subnet.address())
                        && !subnet.contains(other.address())) {
                    rules.add(rule(subnet).sourceIn(other).destinationIn(subnet).drop());
                    rules.add(rule(subnet).sourceIn(subnet).destinationIn(other).drop());
                }
            }
        }
        table.write(new TableContent().chain(FORWARD, rules));
        isInstalled = true;
    }

    private List<IpPrefix> subnets(List<ExposedAddress> addresses) {
        return Ipv6Range.withDerived(addresses.stream().map(ExposedAddress::address), ipv6)
                .map(IpPrefix::subnet)
                .distinct()
                .toList();
    }

    private static NftRule.Builder rule(IpPrefix subnet) {
        return NftRule.builder().is(PacketField.IP_VERSION, subnet.isIpv6() ? PacketField.IPV6 : PacketField.IPV4);
    }

    @Override
    public void close() {
        table.close();
    }
}
