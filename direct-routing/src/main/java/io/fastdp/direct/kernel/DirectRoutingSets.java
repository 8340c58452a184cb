package io.fastdp.direct.kernel;

import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot of the nftables sets with which the kernel decides, for one IP version, which packets it routes directly
 * and which direct packets it accepts (ADR 52). Immutable.
 */
public final class DirectRoutingSets {
    private final IpVersion version;
    private final boolean tracked;
    /** The keys of the sets in the bridge table and in the table of the IP version, by the name of the set. */
    private final Map<String, Set<FieldValue>> sets;

    private DirectRoutingSets(IpVersion version, boolean tracked, Map<String, Set<FieldValue>> sets) {
        this.version = version;
        this.tracked = tracked;
        this.sets = sets;
    }

    /** Reads the sets. Returns empty if the kernel has no tables of direct routing for this IP version. */
    public static Optional<DirectRoutingSets> read(NetlinkKernel kernel, IpVersion version) throws NetlinkException {
        TableName host = AgentTable.DIRECT.in(NftFamily.of(version));
        Map<String, Set<FieldValue>> sets = new HashMap<>();
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            for (TableName table : new TableName[] {host, AgentTable.DIRECT.in(NftFamily.BRIDGE)}) {
                for (NftSet set : nft.sets(table)) {
                    sets.put(set.name(), DirectTables.read(nft, table.family(), set));
                }
            }
            return sets.containsKey(HostTable.ACCEPTED.name())
                    ? Optional.of(new DirectRoutingSets(
                            version,
                            nft.chains(host).stream()
                                    .anyMatch(chain -> chain.name().equals(HostTable.OUTBOUND)),
                            sets))
                    : Optional.empty();
        } catch (NetlinkException e) {
            if (NftErrors.isAbsent(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Whether conntrack sees direct packets, without which connections to Services stay in the tunnel. */
    public boolean isTracked() {
        return tracked;
    }

    /** Whether the agent's probes have lately renewed the permission to send directly. */
    public boolean isLeased() {
        return keys(BridgeTable.LEASE).contains(FieldValue.be16(version.etherType()));
    }

    /** Whether a local container may send directly from this address. */
    public boolean isSender(InetAddress address) {
        byte[] wanted = address.getAddress();
        // A key is the index of the container's port, followed by its address.
        return keys(BridgeTable.senders(version)).stream()
                .map(FieldValue::octets)
                .anyMatch(key -> key.length > Integer.BYTES
                        && Arrays.equals(key, Integer.BYTES, key.length, wanted, 0, wanted.length));
    }

    /** Whether this is the address of a container on a direct path. */
    public boolean isReceiver(InetAddress address) {
        return keys(HostTable.receivers(version)).contains(FieldValue.address(address));
    }

    /** Whether frames for this MAC and IP address are diverted from the bridge. */
    public boolean isReceiver(MacAddress mac, InetAddress address) {
        return keys(BridgeTable.receivers(version))
                .contains(FieldValue.joined(FieldValue.mac(mac), FieldValue.address(address)));
    }

    /** Whether containers' packets are accepted from this MAC address on an underlay interface. */
    public boolean accepts(LinkIndex link, MacAddress peer) {
        return keys(HostTable.ACCEPTED).contains(DirectTables.key(link, peer));
    }

    /** Whether containers' packets from other senders are dropped on the interface that has this MAC address. */
    public boolean guards(LinkIndex link, MacAddress own) {
        return keys(HostTable.LINKS).contains(DirectTables.key(link, own));
    }

    private Set<FieldValue> keys(NftSet set) {
        return sets.getOrDefault(set.name(), Set.of());
    }
}
