package io.fastdp.direct.path;

import io.fastdp.base.retry.Backoff;
import io.fastdp.direct.path.Probe.Digests;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The protocol of direct routing, for all peers of one node. Two agents first exchange {@linkplain Offer offers}, and
 * then each sends {@linkplain Probe probes} to decide whether it may send directly. An agreement ends with the mesh
 * connection on which it was made. The caller sends the messages that the methods return. Not thread-safe.
 */
public final class DirectPaths {
    /** How often the caller must call {@link #probes}, and so how often a path in use is probed. */
    public static final Duration TICK = Duration.ofMillis(250);

    /** The time until the next call while the paths are {@linkplain #isIdle idle}. */
    public static final Duration IDLE_TICK = TICK.multipliedBy(2);

    /** How long the kernel sends directly after the agent has last renewed its lease. */
    public static final Duration SEND_LEASE = Duration.ofSeconds(5);

    /**
     * How long the kernel accepts a peer's packets after that peer's last probe. The peer notices a failure at its next
     * probe, within 11 s. If its agent dies just then, its kernel goes on for {@link #SEND_LEASE}.
     */
    public static final Duration ACCEPT_LEASE = Duration.ofSeconds(30);

    private static final Backoff OFFERS = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(2));

    /**
     * A peer with a mesh connection.
     *
     * @param connection identifies the connection within this agent
     * @param hostIpsec whether another program's IPsec policy covers the tunnel to the peer
     * @param segment the interface on the peer's segment, if there is one
     */
    public record Neighbour(long connection, boolean encrypted, boolean hostIpsec, Optional<Segment> segment) {
        private Optional<Segment> usableSegment() {
            return encrypted || hostIpsec ? Optional.empty() : segment;
        }
    }

    /** The state of one path. */
    public record State(PathId id, Optional<String> link, Optional<TunnelReason> tunnelled) {}

    private static final class Peer {
        private final Neighbour neighbour;
        private Optional<Offer> offer = Optional.empty();
        private int requests;
        private Duration nextRequest = Duration.ZERO;

        Peer(Neighbour neighbour) {
            this.neighbour = neighbour;
        }
    }

    private static final class Path {
        private final Agreement agreement;
        private final Offer offer;
        private final FilterCheck filter = new FilterCheck();
        private final PathMonitor monitor = new PathMonitor();
        /** From the peer's latest probe or reply. */
        private Digests digests = new Digests(0, 0);

        Path(Agreement agreement, Offer offer) {
            this.agreement = agreement;
            this.offer = offer;
        }

        boolean isDirect() {
            return monitor.isDirect() && filter.isClear();
        }

        Optional<TunnelReason> whyNot() {
            if (!monitor.isDirect() || filter.isClear()) {
                return monitor.whyNot();
            }
            return Optional.of(filter.isFiltered() ? TunnelReason.STATEFUL_FILTER : TunnelReason.PROBING);
        }
    }

    private final ContainerRanges ranges;
    private final List<Boolean> versions;
    private final Inet4Address probeAddress;
    private final long token;
    private final Map<PeerName, Peer> peers = new TreeMap<>();
    private final Map<PathId, Path> paths = new HashMap<>();
    private final Map<InetAddress, PathId> byProbeAddress = new HashMap<>();
    private final Set<PeerName> owedReplies = new HashSet<>();

    private long revision;

    /** @param token a random number for this node's offers */
    public DirectPaths(ContainerRanges ranges, Inet4Address probeAddress, long token) {
        this.ranges = ranges;
        this.versions = ranges.prefixes().stream().map(IpPrefix::isIpv6).toList();
        this.probeAddress = probeAddress;
        this.token = token;
    }

    /** Replaces the connected peers. A peer whose connection or segment has changed must agree again. */
    public void connected(Map<PeerName, Neighbour> neighbours) {
        for (PeerName name : List.copyOf(peers.keySet())) {
            Peer peer = peers.get(name);
            if (peer != null && !peer.neighbour.equals(neighbours.get(name))) {
                peers.remove(name);
                endPaths(name);
            }
        }
        if (peers.size() < neighbours.size()) {
            neighbours.forEach((name, neighbour) -> peers.computeIfAbsent(name, key -> new Peer(neighbour)));
            revision++;
        }
    }

    private void endPaths(PeerName peer) {
        revision++;
        for (boolean ipv6 : versions) {
            PathId id = new PathId(peer, ipv6);
            Path path = paths.remove(id);
            if (path != null && byProbeAddress.remove(path.agreement.probeAddress(), id)) {
                // Two peers have one address if a removed peer still runs after its addresses were given away.
                paths.forEach((otherId, other) -> byProbeAddress.putIfAbsent(other.agreement.probeAddress(), otherId));
            }
        }
    }

    /** Handles an offer. It is ignored unless this node would make one to that peer, too. */
    public void offered(PeerName from, Offer offer) {
        Peer peer = peers.get(from);
        Optional<Segment> segment = peer == null ? Optional.empty() : peer.neighbour.usableSegment();
        if (peer == null
                || segment.isEmpty()
                || !ranges.ipv4().contains(offer.probeAddress())
                || offer.probeAddress().equals(probeAddress)) {
            return;
        }
        if (offer.wantsReply()) {
            owedReplies.add(from);
        }
        Optional<Offer> terms = Optional.of(offer.wantingReply(false));
        if (terms.equals(peer.offer)) {
            return;
        }
        peer.offer = terms;
        endPaths(from);
        for (boolean ipv6 : versions) {
            if (offer.has(ipv6)) {
                InetAddress address = ranges.address(offer.probeAddress(), ipv6);
                PathId id = new PathId(from, ipv6);
                paths.put(id, new Path(new Agreement(segment.get(), offer.mac(), address), offer));
                byProbeAddress.put(address, id);
            }
        }
    }

    /**
     * Returns the offers to send now: replies, and retries to peers whose paths are not all proven. Offers can be lost or
     * outdated, and only answered probes show that both agents have the current ones.
     */
    public Map<PeerName, Offer> offers(Duration now) {
        Map<PeerName, Offer> due = new HashMap<>();
        peers.forEach((name, peer) -> peer.neighbour.usableSegment().ifPresent(segment -> {
            if (isSettled(name)) {
                peer.requests = 0;
                peer.nextRequest = now.plus(OFFERS.initial());
            }
            boolean asks = now.compareTo(peer.nextRequest) >= 0;
            if (asks) {
                peer.nextRequest = now.plus(OFFERS.delay(peer.requests++));
            }
            if (asks || owedReplies.contains(name)) {
                boolean hasIpv4 = versions.contains(false);
                boolean hasIpv6 = versions.contains(true);
                due.put(name, new Offer(token, segment.mac(), probeAddress, hasIpv4, hasIpv6, asks));
            }
        }));
        owedReplies.clear();
        return due;
    }

    /** Whether a peer has agreed paths, and answers the probes of all of them. */
    private boolean isSettled(PeerName peer) {
        boolean agreed = false;
        for (boolean ipv6 : versions) {
            Path path = paths.get(new PathId(peer, ipv6));
            if (path != null && !path.monitor.isDirect()) {
                return false;
            }
            agreed |= path != null;
        }
        return agreed;
    }

    /** Whether all paths are direct and unused, and no offer or probe is due within {@link #IDLE_TICK}. */
    public boolean isIdle(Duration now) {
        Duration end = now.plus(IDLE_TICK);
        for (Path path : paths.values()) {
            if (!path.isDirect() || path.filter.isUndecided() || path.monitor.isDue(now) || path.monitor.isDue(end)) {
                return false;
            }
        }
        for (Map.Entry<PeerName, Peer> each : peers.entrySet()) {
            if (each.getValue().neighbour.usableSegment().isPresent() && !isSettled(each.getKey())) {
                return false;
            }
        }
        return true;
    }

    /** Records that the kernel has sent packets on a path. */
    public void used(PathId id, Duration now) {
        Path path = paths.get(id);
        if (path != null) {
            path.monitor.used(now);
        }
    }

    /** Makes a probe of a direct path due soon, to exchange the digests. */
    public void refresh(PathId id) {
        Path path = paths.get(id);
        if (path != null && path.isDirect()) {
            path.monitor.refresh();
        }
    }

    /**
     * Gives up the paths that lack recent replies, and returns those that were direct. Call this once per tick.
     *
     * @param tunnelLosses how often the tunnel to each peer has been found to lose packets, if ever
     */
    public List<PathId> expire(Duration now, Map<PeerName, Integer> tunnelLosses) {
        List<PathId> lost = new ArrayList<>();
        paths.forEach((id, path) -> {
            boolean wasDirect = path.isDirect();
            path.monitor.expire(now, tunnelLosses.getOrDefault(id.peer(), 0));
            revision += wasDirect == path.isDirect() ? 0 : 1;
            if (wasDirect && !path.isDirect()) {
                lost.add(id);
            }
        });
        return lost;
    }

    /**
     * Returns the probes to send in this tick.
     *
     * @param digests what to tell each peer about the addresses that the kernel expects
     */
    public List<Probe> probes(Duration now, Function<PeerName, Digests> digests) {
        List<Probe> due = new ArrayList<>();
        paths.forEach((id, path) -> {
            if (path.monitor.isDue(now) || (path.monitor.isDirect() && path.filter.isUndecided())) {
                Digests current = digests.apply(id.peer());
                due.add(probe(id, path, Probe.Kind.ORDINARY, false, path.monitor.probe(now), current));
                path.filter
                        .probes(now)
                        .forEach(kind -> due.add(probe(id, path, kind, false, Probe.UNNUMBERED, current)));
            }
        });
        return due;
    }

    private Probe probe(PathId id, Path path, Probe.Kind kind, boolean reply, long sequence, Digests digests) {
        InetAddress source = ranges.address(probeAddress, id.ipv6());
        return new Probe(source, path.agreement.probeAddress(), reply, path.offer.token(), sequence, digests, kind);
    }

    /** Handles a probe or a reply that has arrived, and returns the reply to send. */
    public Optional<Probe> received(Probe probe, Function<PeerName, Digests> digests) {
        PathId id = byProbeAddress.get(probe.source());
        Path path = id == null ? null : paths.get(id);
        if (id == null || path == null || probe.token() != token) {
            return Optional.empty();
        }
        Optional<TunnelReason> before = path.whyNot();
        if (probe.reply()) {
            path.filter.reply(probe.kind());
        }
        if (probe.kind() == Probe.Kind.ORDINARY) {
            if (probe.reply()) {
                path.monitor.reply(probe.sequence());
            }
            revision += path.digests.equals(probe.digests()) ? 0 : 1;
            path.digests = probe.digests();
        }
        revision += before.equals(path.whyNot()) ? 0 : 1;
        return probe.reply()
                ? Optional.empty()
                : Optional.of(probe(id, path, probe.kind(), true, probe.sequence(), digests.apply(id.peer())));
    }

    /** The agreement with the peer that has this probe address. */
    public Optional<Agreement> agreementOf(InetAddress peer) {
        return Optional.ofNullable(byProbeAddress.get(peer)).map(paths::get).map(path -> path.agreement);
    }

    /** A number that grows whenever {@link #segments}, {@link #agreed} or {@link #direct} may have changed. */
    public long revision() {
        return revision;
    }

    /** This host's interfaces towards the connected peers on its segments, whether or not those peers are agreed. */
    public Set<Segment> segments() {
        Set<Segment> segments = new HashSet<>();
        peers.values().forEach(peer -> peer.neighbour.segment().ifPresent(segments::add));
        return segments;
    }

    /** The paths that both ends have offered. */
    public Map<PathId, Agreement> agreed() {
        Map<PathId, Agreement> agreed = new HashMap<>();
        paths.forEach((id, path) -> agreed.put(id, path.agreement));
        return agreed;
    }

    /** The paths that probes have proven, each with the digests that its peer has last sent. */
    public Map<PathId, Digests> direct() {
        Map<PathId, Digests> direct = new HashMap<>();
        paths.forEach((id, path) -> {
            if (path.isDirect()) {
                direct.put(id, path.digests);
            }
        });
        return direct;
    }

    /** The state of the paths to all connected peers, in the order of their names. */
    public List<State> states() {
        List<State> states = new ArrayList<>();
        peers.forEach((name, peer) -> versions.forEach(ipv6 -> {
            PathId id = new PathId(name, ipv6);
            states.add(new State(id, peer.neighbour.segment().map(Segment::name), whyNot(id, peer.neighbour)));
        }));
        return states;
    }

    private Optional<TunnelReason> whyNot(PathId id, Neighbour neighbour) {
        Path path = paths.get(id);
        if (path != null) {
            return path.whyNot();
        }
        if (neighbour.encrypted()) {
            return Optional.of(TunnelReason.ENCRYPTED);
        }
        if (neighbour.segment().isEmpty()) {
            return Optional.of(TunnelReason.OTHER_SEGMENT);
        }
        return Optional.of(neighbour.hostIpsec() ? TunnelReason.HOST_IPSEC : TunnelReason.NOT_OFFERED);
    }
}
