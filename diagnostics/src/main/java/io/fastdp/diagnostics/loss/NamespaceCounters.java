package io.fastdp.diagnostics.loss;

import io.fastdp.controller.host.ConntrackUsage;
import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.diagnostics.host.BoundSocket;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.conntrack.ConntrackDrops;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.nft.NftErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * One reading of the drop counters of a network namespace. Immutable.
 *
 * @param values without those that are zero
 */
record NamespaceCounters(Map<Key, Long> values) {
    /** @param port that of a UDP socket, or 0 for the total */
    record Key(LossCause cause, String detail, int port) {}

    /** Only the most specific counter of each cause is listed, because a drop also raises general ones such as UdpInErrors. */
    private static final Map<LossCause, List<String>> IN_CONTAINER = Map.of(
            LossCause.LISTEN_QUEUE_FULL, List.of("TcpExtListenOverflows"),
            LossCause.SYN_QUEUE_FULL, List.of("TcpExtTCPReqQFullDrop"),
            LossCause.UDP_BUFFER_FULL, List.of("UdpRcvbufErrors", "Udp6RcvbufErrors"),
            LossCause.CLOSED_UDP_PORT, List.of("UdpNoPorts", "Udp6NoPorts"),
            LossCause.REVERSE_PATH, List.of("TcpExtIPReversePathFilter"),
            // Programs try IPv6 in a container without it, so that counter is left out.
            LossCause.NO_ROUTE, List.of("IpOutNoRoutes"),
            LossCause.BAD_CHECKSUM, List.of("TcpInCsumErrors", "UdpInCsumErrors", "Udp6InCsumErrors"),
            LossCause.REASSEMBLY, List.of("IpReasmFails", "Ip6ReasmFails"));

    private static final Map<LossCause, List<String>> ON_NODE = Map.of(
            LossCause.BAD_CHECKSUM, List.of("UdpInCsumErrors", "Udp6InCsumErrors"),
            LossCause.REASSEMBLY, List.of("IpReasmFails", "Ip6ReasmFails"),
            LossCause.NEIGHBOUR_TABLE_FULL, List.of("arp_cache table_fulls", "ndisc_cache table_fulls"),
            LossCause.BACKLOG_FULL, List.of("softnet dropped"),
            LossCause.IPSEC_KEY, List.of("XfrmInNoStates"),
            LossCause.IPSEC_UNSENT, List.of("XfrmOutNoStates"),
            LossCause.IPSEC_POLICY, List.of("XfrmInTmplMismatch", "XfrmInNoPols", "XfrmInPolBlock", "XfrmOutPolBlock"),
            // With extended sequence numbers, a late packet passes for one of the next epoch, and fails authentication.
            LossCause.IPSEC_REPLAY, List.of("XfrmInStateSeqError", "XfrmInStateProtoError"));

    /** Reads the calling thread's namespace, which is a container's. */
    static NamespaceCounters ofContainer() throws IOException {
        Map<Key, Long> values = select(IN_CONTAINER, ProtocolCounters.read());
        // The kernel walks the sockets of all namespaces to list those of one.
        if (values.containsKey(total(LossCause.UDP_BUFFER_FULL))) {
            BoundSocket.read(IpProtocols.UDP)
                    .forEach(socket ->
                            add(values, new Key(LossCause.UDP_BUFFER_FULL, "", socket.port()), socket.drops()));
        }
        return new NamespaceCounters(values);
    }

    /**
     * Reads the calling thread's namespace, which is the node's.
     *
     * @param notSeen receives the name of each kind of counter that this kernel lacks, and the reason
     */
    static NamespaceCounters ofNode(NetlinkKernel kernel, BiConsumer<String, String> notSeen) throws IOException {
        Map<String, Long> all = new HashMap<>(ProtocolCounters.read());
        all.putAll(ProtocolCounters.readShared());
        if (!all.containsKey("XfrmInNoStates")) {
            notSeen.accept("drops by IPsec", "the kernel lacks CONFIG_XFRM_STATISTICS");
        }
        Map<Key, Long> values = select(ON_NODE, all);
        // Without this check, the request would load conntrack.
        if (Sysctl.read("netfilter/nf_conntrack_count").isPresent()) {
            try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
                ConntrackDrops drops = conntrack.drops();
                add(values, total(LossCause.CONNTRACK_FULL), drops.packets());
                add(values, total(LossCause.CONNTRACK_CLASH), drops.insertFailed());
            } catch (NetlinkException e) {
                if (!NftErrors.isUnsupported(e)) {
                    throw e;
                }
                notSeen.accept("drops by conntrack", "the kernel lacks nf_conntrack_netlink");
            }
        }
        return new NamespaceCounters(values);
    }

    private static Map<Key, Long> select(Map<LossCause, List<String>> wanted, Map<String, Long> all) {
        Map<Key, Long> values = new HashMap<>();
        wanted.forEach((cause, names) -> names.forEach(name ->
                add(values, new Key(cause, name.startsWith("Xfrm") ? name : "", 0), all.getOrDefault(name, 0L))));
        return values;
    }

    private static void add(Map<Key, Long> values, Key key, long packets) {
        if (packets > 0) {
            values.merge(key, packets, Long::sum);
        }
    }

    private static Key total(LossCause cause) {
        return new Key(cause, "", 0);
    }

    /** Returns what was dropped since an earlier reading. Call it in the namespace, because it may look at the sockets. */
    List<Loss> since(NamespaceCounters before, String place, boolean isNode) throws IOException {
        Map<Key, Long> grown = new HashMap<>();
        values.forEach((key, packets) -> add(grown, key, packets - before.values.getOrDefault(key, 0L)));
        if (grown.containsKey(total(LossCause.CONNTRACK_FULL)) && !isConntrackCrowded()) {
            grown.remove(total(LossCause.CONNTRACK_FULL));
        }
        List<Loss> losses = new ArrayList<>();
        for (Map.Entry<Key, Long> each : grown.entrySet()) {
            Key key = each.getKey();
            if (key.port() == 0) {
                losses.add(new Loss(
                        key.cause(), place, key.detail(), ports(key.cause(), grown.keySet()), each.getValue(), isNode));
            }
        }
        return losses;
    }

    /** Conntrack counts clashes and some invalid packets together with those for which it had no room. */
    private static boolean isConntrackCrowded() throws IOException {
        return ConntrackUsage.read().above(80) > 0;
    }

    private static List<Integer> ports(LossCause cause, Set<Key> grown) throws IOException {
        Stream<Integer> ports = cause == LossCause.LISTEN_QUEUE_FULL
                ? BoundSocket.read(IpProtocols.TCP).stream()
                        .filter(socket -> socket.queued() > 0)
                        .map(BoundSocket::port)
                : grown.stream()
                        .filter(key -> key.cause() == cause && key.port() > 0)
                        .map(Key::port);
        return ports.distinct().sorted().toList();
    }
}
