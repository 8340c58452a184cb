package io.fastdp.controller.membership;

import static io.fastdp.netlink.IpProtocols.UDP;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.conntrack.TuplePattern;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the members of the Weave Net router that this agent replaces. The router saves only its direct
 * peers. It exchanges sleeve's heartbeats with every neighbour, however, and conntrack remembers those for two minutes.
 */
public final class WeaveNetNeighbours {
    private static final Logger LOG = LoggerFactory.getLogger(WeaveNetNeighbours.class);

    private WeaveNetNeighbours() {}

    /**
     * Returns the addresses that can still be found.
     *
     * @param targets the peers that the router has saved, as {@code host[:port]}
     */
    public static Set<InetAddress> find(NetlinkKernel kernel, int port, List<String> targets) {
        Set<InetAddress> found = new LinkedHashSet<>(Members.literals(targets));
        // The router answers only its members, so a stranger's datagram leaves no entry with a reply.
        ConnectionFilter answered = ConnectionFilter.ALL
                .withOriginal(TuplePattern.ANY.protocol(UDP))
                .withStatus(TrackedConnection.SEEN_REPLY, TrackedConnection.SEEN_REPLY);
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
            Set<InetAddress> own = NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .collect(Collectors.toSet());
            conntrack.forEach(
                    answered,
                    connection -> List.of(connection.original(), connection.reply()).stream()
                            .filter(sent -> sent.sourcePort() == port && own.contains(sent.source()))
                            .forEach(sent -> found.add(sent.destination())));
        } catch (NetlinkException | SocketException e) {
            LOG.warn(
                    "Cannot find the neighbours of Weave Net's router: {}; name them as peers, or list them in --admit",
                    e.getMessage());
        }
        return found;
    }
}
