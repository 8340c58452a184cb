package io.fastdp.direct.kernel;

import io.fastdp.diagnostics.trace.DirectRouteSource;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A snapshot of the nftables sets with which the kernel decides, for one IP version, which packets it sends directly and
 * which direct packets it accepts (ADR 60). Immutable.
 */
public final class DirectRoutingSets implements DirectRouteSource.Sets {
    private final IpVersion version;
    /** The elements of each set, by its name. */
    private final Map<String, List<NftElement>> sets;

    private DirectRoutingSets(IpVersion version, Map<String, List<NftElement>> sets) {
        this.version = version;
        this.sets = sets;
    }

    /** Reads the sets. Returns empty if the kernel has no tables of direct routing for this IP version. */
    public static Optional<DirectRoutingSets> read(NetlinkKernel kernel, IpVersion version) throws NetlinkException {
        Map<String, List<NftElement>> sets = new HashMap<>();
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            for (TableName table : List.of(DirectTables.DEVICES, DirectTables.BRIDGE)) {
                for (NftSet set : nft.sets(table)) {
                    sets.put(set.name(), nft.elements(table, set));
                }
            }
            return sets.containsKey(ReceiveRules.sources(version).name())
                    ? Optional.of(new DirectRoutingSets(version, sets))
                    : Optional.empty();
        } catch (NetlinkException e) {
            if (NftErrors.isAbsent(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public boolean sendsMasqueraded() {
        return sets.containsKey(SendRules.EXITS.name());
    }

    @Override
    public boolean isLeased() {
        return keys(Rules.LEASE).anyMatch(FieldValue.be16(version.etherType())::equals);
    }

    @Override
    public boolean isSender(InetAddress address) {
        return keys(SendRules.senders(version)).map(Rules::address).anyMatch(address::equals);
    }

    @Override
    public Optional<MacAddress> nodeOf(InetAddress address, Optional<MacAddress> container) {
        return sets.getOrDefault(SendRules.receivers(version).name(), List.of()).stream()
                .filter(each -> Rules.address(each.first()).equals(address))
                .filter(each -> container.map(Rules.mac(each.first())::equals).orElse(true))
                .flatMap(each -> each.value().map(Rules::mac).stream())
                .findFirst();
    }

    @Override
    public boolean accepts(LinkIndex card, MacAddress peer, InetAddress source) {
        return keys(ReceiveRules.ACCEPTED).anyMatch(ReceiveRules.key(card, peer)::equals)
                && keys(ReceiveRules.sources(version))
                        .anyMatch(Rules.pair(peer, source).first()::equals);
    }

    private Stream<FieldValue> keys(NftSet set) {
        return sets.getOrDefault(set.name(), List.of()).stream().map(NftElement::first);
    }
}
