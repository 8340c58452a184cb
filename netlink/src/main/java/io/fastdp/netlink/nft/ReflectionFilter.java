package io.fastdp.netlink.nft;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSocket;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Keeps Linux bridges in hairpin mode from reflecting broadcasts and multicasts to the port that they came from;
 * unicast frames are still reflected. It uses an nftables table of the family {@code bridge} with a set of the filtered
 * ports. Thread-safe.
 *
 * @deprecated This class does not notice changes by other programs. Build the table with {@link TableChanges}.
 */
@Deprecated
public final class ReflectionFilter implements Closeable {
    /** Pairs of ingress and egress port in which both are the same. */
    private static final NftSet PORTS = NftSet.of("ports", FieldType.INTERFACE_INDEX, FieldType.INTERFACE_INDEX);

    private static final int NF_BR_PRI_FILTER_BRIDGED = -200;
    private static final NftChain CHAIN = NftChain.accepting(NftHook.FORWARD, NF_BR_PRI_FILTER_BRIDGED, "forward");

    private static final NftRule RULE = NftRule.builder()
            // The lowest bit of the first octet is set for multicast and broadcast.
            .hasAnyBit(PacketField.link(0, 1), FieldValue.u8(1))
            .isIn(PORTS.name(), PacketField.INCOMING_INDEX, PacketField.OUTGOING_INDEX)
            .drop();

    private static final TableChanges TABLE = new TableChanges(new TableName(NftFamily.BRIDGE, "fastdp-reflected"));

    private final NetlinkSocket socket;

    private ReflectionFilter(NetlinkSocket socket) {
        this.socket = socket;
    }

    /** Opens a socket; changes nothing yet. */
    public static ReflectionFilter open(NetlinkKernel kernel) throws NetlinkException {
        return new ReflectionFilter(NetlinkSocket.open(kernel, NetlinkProtocol.NETFILTER));
    }

    /**
     * Creates the table, or changes it in place, for these ports only.
     *
     * @throws NetlinkException among others where the kernel has no nftables for bridges
     */
    public void replace(Collection<LinkIndex> ports) throws NetlinkException {
        try {
            write(List.of(TABLE.addTable()), ports);
        } catch (NetlinkException e) {
            // A frame in flight can miss a table that is replaced, so this is only for parts of another type.
            write(TABLE.emptyTable(), ports);
        }
    }

    private void write(List<NftChange> table, Collection<LinkIndex> ports) throws NetlinkException {
        List<NftChange> changes = new ArrayList<>(table);
        changes.add(TABLE.addSet(PORTS));
        changes.add(TABLE.flushSet(PORTS.name()));
        changes.add(TABLE.addChain(CHAIN));
        changes.add(TABLE.flushChain(CHAIN.name()));
        changes.add(TABLE.appendRule(CHAIN.name(), RULE));
        changes.add(TABLE.addElements(PORTS, elements(ports)));
        transact("install the hairpin filter", changes);
    }

    /**
     * Adds ports, and takes others out.
     *
     * @throws NetlinkException ENOENT if the table is gone
     */
    public void change(Collection<LinkIndex> added, Collection<LinkIndex> removed) throws NetlinkException {
        if (!added.isEmpty() || !removed.isEmpty()) {
            transact(
                    "change the ports of the hairpin filter",
                    List.of(TABLE.addElements(PORTS, elements(added)), TABLE.deleteElements(PORTS, elements(removed))));
        }
    }

    /** Removes the table; false if there is none. */
    public boolean delete() throws NetlinkException {
        try {
            transact("delete the hairpin filter", List.of(TABLE.deleteTable()));
            return true;
        } catch (NetlinkException e) {
            if (NftErrors.isAbsent(e)) {
                return false;
            }
            throw e;
        }
    }

    private void transact(String operation, List<NftChange> changes) throws NetlinkException {
        socket.transaction(operation, NftCodec.transaction(NftChange.messages(changes)));
    }

    private static List<NftElement> elements(Collection<LinkIndex> ports) {
        return ports.stream()
                .map(port -> FieldValue.u32(port.value()))
                .map(port -> NftElement.of(FieldValue.joined(port, port)))
                .toList();
    }

    @Override
    public void close() {
        socket.close();
    }
}
