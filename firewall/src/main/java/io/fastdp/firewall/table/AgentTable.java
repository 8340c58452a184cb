package io.fastdp.firewall.table;

import static io.fastdp.netlink.nft.NftFamily.BRIDGE;
import static io.fastdp.netlink.nft.NftFamily.INET;
import static io.fastdp.netlink.nft.NftFamily.IP;
import static io.fastdp.netlink.nft.NftFamily.IP6;
import static io.fastdp.netlink.nft.NftFamily.NETDEV;

import com.google.common.base.Preconditions;
import com.google.common.collect.ImmutableList;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableName;
import java.util.ArrayList;
import java.util.List;

/** The registry of all nftables tables that an agent may create. An entry has one table in each of its families. */
public enum AgentTable {
    VXLAN("fastdp-vxlan", Scope.DATA_PATH, Protection.PERSISTENT_OWNER, IP, IP6),
    SPLIT_HORIZON("fastdp-split-horizon", Scope.DATA_PATH, Protection.TEMPORARY_OWNER, IP, IP6),
    IPSEC("fastdp-ipsec", Scope.DATA_PATH, Protection.PERSISTENT_OWNER_OR_AUDIT, IP, IP6),
    OFFLOAD("fastdp-offload", Scope.DATA_PATH, Protection.PERSISTENT_OWNER_OR_AUDIT, NETDEV),
    REFLECTED("fastdp-reflected", Scope.DATA_PATH, Protection.AUDIT, BRIDGE),
    PROBES("fastdp-probes", Scope.DATA_PATH, Protection.AUDIT, NETDEV),
    SECONDARY("fastdp-secondary", Scope.ISOLATION, Protection.AUDIT, INET, BRIDGE),
    SUBNETS("fastdp-subnets", Scope.DATA_PATH, Protection.AUDIT, BRIDGE),
    ROUTED("fastdp-routed", Scope.DATA_PATH, Protection.AUDIT, IP, IP6),
    PORTS("fastdp-ports", Scope.DATA_PATH, Protection.PERSISTENT_OWNER_OR_AUDIT, IP, IP6),
    CONNTRACK("fastdp-conntrack", Scope.DATA_PATH, Protection.TEMPORARY_OWNER, INET),
    SHARES("fastdp-shares", Scope.DATA_PATH, Protection.TEMPORARY_OWNER, BRIDGE),
    HOST_ONLY("fastdp-host-only", Scope.DATA_PATH, Protection.AUDIT, INET),
    ROUTED_RANGE("fastdp-fixed", Scope.DATA_PATH, Protection.AUDIT, IP),
    JOINED("fastdp-joined", Scope.DATA_PATH, Protection.AUDIT, INET),
    STANDBY("fastdp-standby", Scope.DATA_PATH, Protection.AUDIT, BRIDGE),
    GUEST_MTU("fastdp-guest-mtu", Scope.DATA_PATH, Protection.AUDIT, BRIDGE),
    GATEWAY("fastdp-gateway", Scope.DATA_PATH, Protection.AUDIT, BRIDGE, INET),
    DIRECT("fastdp-direct", Scope.DATA_PATH, Protection.AUDIT, NETDEV),
    /** Stands in for the egress hook on kernels that lack it, and keeps conntrack off an uplink that is a bridge. */
    DIRECT_ON_BRIDGE("fastdp-direct", Scope.DATA_PATH, Protection.AUDIT, BRIDGE),
    SOURCES("fastdp-sources", Scope.DATA_PATH, Protection.AUDIT, BRIDGE, NETDEV),
    MULTICAST("fastdp-multicast", Scope.DATA_PATH, Protection.TEMPORARY_OWNER, INET),
    EBPF("fastdp-ebpf", Scope.DATA_PATH, Protection.AUDIT, INET),
    /** Serves the cache while bridged packets bypass the IP firewall. */
    EBPF_ON_BRIDGE("fastdp-ebpf", Scope.DATA_PATH, Protection.AUDIT, BRIDGE),
    FLOWS("fastdp-flows", Scope.DATA_PATH, Protection.AUDIT, INET, BRIDGE),
    WIREGUARD("fastdp-wireguard", Scope.DATA_PATH, Protection.AUDIT, IP),
    HOST_RULES("fastdp", Scope.FIREWALL, Protection.AUDIT, IP, IP6),
    POLICY("fastdp-policy", Scope.FIREWALL, Protection.AUDIT, INET, BRIDGE);

    /** Determines which teardown removes a table. */
    public enum Scope {
        /** Only an agent keeps the table up to date, so every teardown removes it. */
        DATA_PATH,
        /** The table must stay as long as the bridge exists. */
        ISOLATION,
        /** The table is removed together with the host's firewall rules. */
        FIREWALL
    }

    /** How a table is defended against other programs. */
    enum Protection {
        /** The agent undoes their changes. */
        AUDIT,
        /** The kernel refuses their changes, and keeps the table when the agent exits. This needs Linux 6.9. */
        PERSISTENT_OWNER,
        /** The same where the kernel supports it. Before Linux 6.9, the table is audited. */
        PERSISTENT_OWNER_OR_AUDIT,
        /** The kernel refuses their changes, and deletes the table with its socket. Before Linux 5.13, it is audited. */
        TEMPORARY_OWNER
    }

    private final String tableName;
    private final Scope scope;
    private final Protection protection;
    private final ImmutableList<NftFamily> families;

    AgentTable(String tableName, Scope scope, Protection protection, NftFamily... families) {
        this.tableName = tableName;
        this.scope = scope;
        this.protection = protection;
        this.families = ImmutableList.copyOf(families);
    }

    /** The table of one family, which must be registered here. */
    public TableName in(NftFamily family) {
        Preconditions.checkArgument(families.contains(family), "table %s %s is not registered", family, tableName);
        return new TableName(family, tableName);
    }

    public List<TableName> names() {
        return families.stream().map(this::in).toList();
    }

    Protection protection() {
        return protection;
    }

    /** Those of this entry's tables that the kernel has; none if it lacks nftables. */
    public List<TableName> present(NetlinkKernel kernel) throws NetlinkException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            return names().stream().filter(nft.tables()::contains).toList();
        } catch (NetlinkException e) {
            if (NftErrors.isUnsupported(e)) {
                return List.of();
            }
            throw e;
        }
    }

    /** Deletes this entry's tables; returns what was removed, for the operator. */
    public List<String> remove(NetlinkKernel kernel) throws NetlinkException {
        List<String> removed = new ArrayList<>();
        for (NftFamily family : families) {
            try (ManagedTable table = new ManagedTable(kernel, this, family)) {
                if (table.remove()) {
                    removed.add(this == REFLECTED ? "filter of the bridge" : "table " + in(family));
                }
            }
        }
        return removed;
    }

    /** Deletes all tables of these scopes; returns what was removed, for the operator. */
    public static List<String> removeAll(NetlinkKernel kernel, Scope... scopes) throws NetlinkException {
        List<String> removed = new ArrayList<>();
        for (AgentTable each : values()) {
            if (List.of(scopes).contains(each.scope)) {
                removed.addAll(each.remove(kernel));
            }
        }
        return removed;
    }
}
