package io.fastdp.fixed;

import com.google.common.cache.CacheBuilder;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import java.io.Closeable;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the table {@code ip fastdp-fixed}, with which packets from the fixed range leave the cluster unmasqueraded.
 *
 * <p>A reply may enter through any node. A node that does not have the pod sees only one direction, which conntrack would
 * call invalid and kube-proxy would drop, so it does not track these packets. Packets to other nodes stay masqueraded,
 * because their reverse path filters expect the range on the bridge. Thread-safe; blocks on the kernel.
 *
 * <pre>
 * chain prerouting   from outside the cluster to a fixed address that is not local → do not track
 * chain postrouting  from a fixed address, to neither the bridge nor a node → keep the source
 * </pre>
 */
public final class RoutedRange implements AttachedContainers.Listener, Closeable {
    private static final NftChain BEFORE_CONNTRACK = HookPriority.ROUTED_RANGE_TRANSIT.chain(NftHook.PREROUTING);
    private static final NftChain BEFORE_MASQUERADING = HookPriority.ROUTED_RANGE_NAT.chain(NftHook.POSTROUTING);
    private static final NftSet LOCAL = NftSet.of("local", FieldType.IPV4_ADDRESS);
    private static final NftSet NODES = NftSet.of("nodes", FieldType.IPV4_ADDRESS);

    /** A node stays in the set while its agent or this one restarts. */
    private static final Duration NODE_LIFETIME = Duration.ofHours(1);

    private static final int MAX_NODES = 8192;
    private static final Logger LOG = LoggerFactory.getLogger(RoutedRange.class);

    private final ManagedTable table;
    private final Cidr fixed;
    private final TableContent rules;
    private final Set<FieldValue> nodes = Collections.newSetFromMap(CacheBuilder.newBuilder()
            .expireAfterWrite(NODE_LIFETIME)
            .maximumSize(MAX_NODES)
            .<FieldValue, Boolean>build()
            .asMap());

    private Set<FieldValue> local;
    private boolean hasAdopted;

    /** Changes nothing yet. */
    public RoutedRange(NetlinkKernel kernel, String bridge, Cidr range, Cidr fixed, List<Attachment> containers) {
        this.table = new ManagedTable(kernel, AgentTable.ROUTED_RANGE, NftFamily.IP);
        this.fixed = fixed;
        this.local = addressesOf(containers);
        NftRule transit = NftRule.builder()
                .destinationIn(fixed.prefix())
                .sourceNotIn(range.prefix())
                .incomingIsNot(bridge)
                .isNotIn(LOCAL.name(), PacketField.IPV4_DESTINATION)
                .isNotIn(NODES.name(), PacketField.IPV4_SOURCE)
                .untracked()
                .goOn();
        NftRule outbound = NftRule.builder()
                .sourceIn(fixed.prefix())
                .outgoingIsNot(bridge)
                .isNotIn(NODES.name(), PacketField.IPV4_DESTINATION)
                .keepSource(IpVersion.IPV4);
        rules = new TableContent()
                .chain(BEFORE_CONNTRACK, List.of(transit))
                .natChain(BEFORE_MASQUERADING, List.of(outbound));
    }

    private Set<FieldValue> addressesOf(List<Attachment> containers) {
        return containers.stream()
                .flatMap(each -> each.addressesWithGuest().stream())
                .filter(fixed.prefix()::contains)
                .map(FieldValue::address)
                .collect(Collectors.toSet());
    }

    /** Replies to a new pod must be tracked before it sends its first packet. */
    @Override
    public synchronized void listed(List<Attachment> all) {
        Set<FieldValue> before = local;
        local = addressesOf(all);
        try {
            if (!local.equals(before)) {
                write();
            }
        } catch (NetlinkException e) {
            LOG.debug(
                    "Cannot update the table of the fixed range; the next reconciliation retries: {}", e.getMessage());
        }
    }

    /** Adds the addresses of the connected nodes, and repairs the table. Call this periodically. */
    public synchronized void reconcile(List<ConnectionSummary> connections) throws NetlinkException {
        connections.stream()
                .map(each -> each.address().replaceFirst(":.*", ""))
                .filter(InetAddresses::isInetAddress)
                .forEach(each -> nodes.add(FieldValue.address(InetAddresses.forString(each))));
        write();
        table.repair();
    }

    private void write() throws NetlinkException {
        if (!hasAdopted) {
            try {
                nodes.addAll(table.keys(NODES));
            } catch (NetlinkException e) {
                if (!NftErrors.isAbsent(e)) {
                    throw e;
                }
            }
            hasAdopted = true;
        }
        table.write(rules.copy().fill(LOCAL, content(local)).fill(NODES, content(nodes)));
    }

    private static SetContent content(Set<FieldValue> addresses) {
        return addresses.stream().map(NftElement::of).toList()::stream;
    }

    @Override
    public synchronized void close() {
        table.close();
    }
}
