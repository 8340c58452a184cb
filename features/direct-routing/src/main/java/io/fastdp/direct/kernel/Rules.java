package io.fastdp.direct.kernel;

import io.fastdp.direct.path.DirectPaths;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

/** What the rules for sending and for receiving have in common. Stateless. */
final class Rules {
    /** The IP versions for which an agent is watching the paths. Without it, nothing is sent directly or refused. */
    static final NftSet LEASE = NftSet.of("lease", FieldType.ETHER_TYPE);

    private static final int LEASE_SIZE = 16;

    /** Unlike {@link PacketField#ETHER_TYPE}, this shows a VLAN tag. */
    private static final PacketField OUTER_TYPE = PacketField.link(2 * MacAddress.BYTES, 2);

    private Rules() {}

    static TableContent tableWithLease() {
        return new TableContent()
                .set(LEASE, (make, set) -> make.addExpiringSet(set, DirectPaths.SEND_LEASE, LEASE_SIZE));
    }

    /** Matches packets of one IP version. */
    static NftRule.Builder of(IpVersion version) {
        return NftRule.builder().is(PacketField.ETHER_TYPE, FieldValue.be16(version.etherType()));
    }

    /** Without this comparison, the nft program prints MAC addresses in a form that it cannot load again. */
    static NftRule.Builder ethernet() {
        return NftRule.builder().is(PacketField.INCOMING_TYPE, PacketField.ETHERNET);
    }

    /** Matches frames without a VLAN tag that hold a packet of one IP version. */
    static NftRule.Builder untagged(NftRule.Builder rule, IpVersion version) {
        return rule.is(OUTER_TYPE, FieldValue.be16(version.etherType()));
    }

    /** Unlike {@link #leased}, this allows matches on the IP header, which nft 1.1 cannot load after a lookup of {@code meta protocol}. */
    static NftRule.Builder untaggedAndLeased(NftRule.Builder rule, IpVersion version) {
        return untagged(rule.isIn(LEASE.name(), OUTER_TYPE), version);
    }

    static NftRule.Builder leased(NftRule.Builder rule) {
        return rule.isIn(LEASE.name(), PacketField.ETHER_TYPE);
    }

    /** A set whose keys are a MAC address and an IP address. */
    static NftSet pairs(String name, IpVersion version) {
        return NftSet.of(name + version.number(), FieldType.MAC_ADDRESS, FieldType.address(version));
    }

    static NftElement pair(MacAddress mac, InetAddress address) {
        return NftElement.of(FieldValue.joined(FieldValue.mac(mac), FieldValue.address(address)));
    }

    /** The MAC address with which a key or a value begins. */
    static MacAddress mac(FieldValue field) {
        return MacAddress.read(ByteBuffer.wrap(field.octets()));
    }

    /** The IP address in the key of a {@link #pair}. */
    static InetAddress address(FieldValue pair) {
        return IpAddresses.exact(Arrays.copyOfRange(pair.octets(), Long.BYTES, pair.length()));
    }

    /** Adds a map whose values are MAC addresses. */
    static void addMap(TableContent table, NftSet map, SetContent content) {
        table.set(map, (make, set) -> make.addMap(set, FieldType.MAC_ADDRESS)).fill(map, content);
    }

    static Stream<Map.Entry<InetAddress, MacAddress>> entries(
            Map<InetAddress, MacAddress> addresses, IpVersion version) {
        return addresses.entrySet().stream().filter(each -> IpVersion.of(each.getKey()) == version);
    }
}
