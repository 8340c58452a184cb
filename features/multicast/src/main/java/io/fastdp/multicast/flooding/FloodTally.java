package io.fastdp.multicast.flooding;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import io.fastdp.multicast.group.Group;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.MacAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Adds up the multicast frames of one sample, and derives the {@link FloodedTraffic} from them. Not thread-safe. */
final class FloodTally {

    private static final int ETHER_TYPE = 12;

    /** The devices by which traffic enters and leaves the containers' bridge, other than the containers' own. */
    enum Edge {
        /** The bridge itself, through which the host routes. */
        HOST,
        /** The port towards openvswitch or sleeve, which carries a flooded frame once for all neighbours. */
        SHARED_PORT,
        /** A VXLAN device, which carries the copies for one neighbour. */
        TUNNEL
    }

    private final Map<MacAddress, Long> received = new HashMap<>();
    private long sentShared;
    private long sentByTunnels;
    private long multicast;
    private long frames;

    /**
     * Adds a captured frame.
     *
     * @param header its first octets, from the Ethernet header on
     * @param length its whole length
     */
    void add(Edge edge, boolean outgoing, byte[] header, int length) {
        frames++;
        if (header.length < ETHERNET_HEADER) {
            return;
        }
        ByteBuffer octets = ByteBuffer.wrap(header);
        short type = octets.getShort(ETHER_TYPE);
        MacAddress destination = MacAddress.read(octets);
        if ((type != (short) EtherTypes.IPV4 && type != (short) EtherTypes.IPV6) || !Group.isFilterable(destination)) {
            return;
        }
        multicast += length;
        if (edge == Edge.HOST) {
            return;
        }
        if (!outgoing) {
            received.merge(destination, (long) length, Long::sum);
        } else if (edge == Edge.TUNNEL) {
            sentByTunnels += length;
        } else {
            sentShared += length;
        }
    }

    boolean hasReceived() {
        return !received.isEmpty();
    }

    /**
     * Returns the rates.
     *
     * @param missed the frames that the capture had no room for; they are assumed to resemble the others
     * @param edgeBytes all bytes that the edge devices counted meanwhile
     * @param neighbours the nodes that each get a copy of a frame on the shared port
     * @param isJoined whether something on this node receives the frames to a MAC address
     */
    FloodedTraffic rates(
            Duration elapsed, long missed, long edgeBytes, int neighbours, Predicate<MacAddress> isJoined) {
        double scale = frames == 0 ? 0 : (double) (frames + missed) / frames;
        long wanted = 0;
        long unwanted = 0;
        for (Map.Entry<MacAddress, Long> group : received.entrySet()) {
            if (isJoined.test(group.getKey())) {
                wanted += group.getValue();
            } else {
                unwanted += group.getValue();
            }
        }
        // Beside VXLAN devices, the shared port sees the same frames again for the neighbours that use sleeve.
        long sent = Math.max(sentByTunnels, sentShared * neighbours);
        double other = Math.max(0, edgeBytes - multicast * scale) + wanted * scale;
        double toRate = Byte.SIZE * 1e9 / Math.max(1, elapsed.toNanos());
        return new FloodedTraffic(
                Math.round(sent * scale * toRate), Math.round(unwanted * scale * toRate), Math.round(other * toRate));
    }
}
