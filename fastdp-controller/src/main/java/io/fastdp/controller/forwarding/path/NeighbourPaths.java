package io.fastdp.controller.forwarding.path;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.path.NeighbourConnection.Carrier;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects the path, VXLAN or sleeve (the user-space fallback), that frames take to each neighbour (directly connected
 * peer). For this it holds the data plane state of all connections. It also keeps the last path of each disconnected
 * peer that stays routable for a grace period, because that peer's kernel may still forward.
 *
 * <p>A path on which this node stops sending becomes <i>receive-only</i>, because the other end decides for itself when
 * to leave it (ADR 7). Immutable.
 *
 * @param connections the mesh connections, by our handle
 * @param kept paths whose connection the other end closed or that timed out, while a held peer needs them
 * @param left paths that have ended recently, with the time
 */
public record NeighbourPaths(
        ConnectionTable connections,
        ImmutableMap<PeerName, Kept> kept,
        ImmutableMap<PeerName, ReceiveOnly> receiveOnly,
        ImmutableMap<VxlanPath, Duration> left) {
    /**
     * The grace period in which frames are still accepted on a path that has ended here: until the other end has
     * noticed and switched (ADR 7, 20), but no longer than the kernel still drops unencrypted ones.
     */
    public static final Duration GRACE_PERIOD = Duration.ofSeconds(25);

    /**
     * A path that is kept for a held peer after its connection has ended.
     *
     * @param link the path
     * @param encrypted whether its frames are encrypted, with keys that the kernel has
     */
    public record Kept(VxlanPath link, boolean encrypted) {
        /** The same path, but encrypted if that is required. */
        public Kept encryptedIf(boolean demanded) {
            return encrypted || !demanded ? this : new Kept(link, true);
        }
    }

    /** How long a peer may go on sending on a path without a connection. */
    public static final Duration HOLD_TIME = Duration.ofMinutes(5);

    record ReceiveOnly(Kept path, Duration until) {}

    /** No paths. */
    public static final NeighbourPaths NONE =
            new NeighbourPaths(ConnectionTable.NONE, ImmutableMap.of(), ImmutableMap.of(), ImmutableMap.of());

    /** The paths without a connection on which frames are accepted: the kept and the receive-only ones. */
    public Stream<Kept> disconnected() {
        return Stream.concat(
                kept.values().stream(), receiveOnly.values().stream().map(ReceiveOnly::path));
    }

    private Optional<Kept> disconnected(PeerName peer) {
        return Optional.ofNullable(kept.get(peer))
                .or(() -> Optional.ofNullable(receiveOnly.get(peer)).map(ReceiveOnly::path));
    }

    /** The paths of all connections that may use VXLAN, and those without a connection. */
    public Stream<VxlanPath> vxlanPaths() {
        return Stream.concat(
                connections.values().stream()
                        .filter(each -> each.excluded().isEmpty())
                        .map(NeighbourConnection::link),
                disconnected().map(Kept::link));
    }

    /**
     * The VXLAN path to a neighbour, whether it is used or not: that of a connection that has verified it, else the
     * kept one, else that of a new connection, else the receive-only one.
     */
    public Optional<VxlanPath> path(PeerName neighbour) {
        return sendingPath(neighbour).or(() -> disconnected(neighbour).map(Kept::link));
    }

    private Optional<VxlanPath> sendingPath(PeerName neighbour) {
        return first(neighbour, n -> n.carrier() == Carrier.FASTDP)
                .or(() -> first(neighbour, n -> n.established() && n.excluded().isEmpty()))
                .map(NeighbourConnection::link)
                .or(() -> Optional.ofNullable(kept.get(neighbour)).map(Kept::link))
                .or(() -> first(neighbour, n -> n.excluded().isEmpty()).map(NeighbourConnection::link));
    }

    /**
     * The next hop to a neighbour, in order of preference: a verified VXLAN path; the kept path, unless a connection
     * has found it broken; sleeve; an unverified VXLAN path.
     */
    public Optional<NextHop> nextHop(PeerName neighbour) {
        boolean proved = first(neighbour, n -> n.carrier() == Carrier.FASTDP).isPresent();
        if (proved || usesKeptPath(neighbour)) {
            return sendingPath(neighbour).map(NextHop.Tunnel::new);
        }
        return first(neighbour, n -> n.carrier() == Carrier.SLEEVE)
                .<NextHop>map(n -> new NextHop.OverSleeve(n.connection()))
                .or(() -> sendingPath(neighbour).map(NextHop.Tunnel::new));
    }

    /** Whether the kept path of an earlier connection is still used, as no other connection has found it broken. */
    private boolean usesKeptPath(PeerName neighbour) {
        return kept.containsKey(neighbour)
                && first(neighbour, n -> !n.mayUseFastdp()).isEmpty();
    }

    /**
     * The overlay that carries frames to the other end of a connection, which may be the kept path of an earlier one.
     */
    public Carrier carrier(NeighbourConnection neighbour) {
        return usesKeptPath(neighbour.link().peer()) ? Carrier.FASTDP : neighbour.carrier();
    }

    /** Why frames to the other end of a connection do not use the fast datapath; empty if they do. */
    public Optional<FallbackReason> whyNotFastdp(NeighbourConnection neighbour) {
        return carrier(neighbour) == Carrier.FASTDP ? Optional.empty() : neighbour.whyNotFastdp();
    }

    /** Whether any connection may send or receive frames over sleeve. */
    public boolean mayUseSleeve() {
        return connections.values().stream().anyMatch(n -> !n.sleeve().failed());
    }

    /**
     * Whether plain VXLAN packets from an address must be dropped: the connection is encrypted, and its fast datapath
     * was given up.
     */
    public boolean isRefused(InetAddress from) {
        return connections.at(from).stream()
                .anyMatch(n -> n.encryption().isPresent()
                        && n.excluded().isPresent()
                        && n.link().remote().equals(from));
    }

    /**
     * Whether VXLAN packets from an address may be a peer's: only neighbours send or relay frames to this node, or
     * those that were neighbours until recently.
     */
    public boolean mayComeFrom(InetAddress from, Duration now) {
        return leadTo(from)
                || left.entrySet().stream()
                        .anyMatch(path -> path.getKey().remote().equals(from) && isFresh(path.getValue(), now));
    }

    /** Whether a path leads to an address. */
    public boolean leadTo(InetAddress remote) {
        return !connections.at(remote).isEmpty()
                || disconnected().anyMatch(path -> path.link().remote().equals(remote));
    }

    /** The UDP ports on which VXLAN packets are sent or may still arrive. */
    public ImmutableSet<Integer> udpPorts(Duration now) {
        ImmutableSet.Builder<Integer> all = ImmutableSet.builder();
        connections.values().forEach(neighbour -> all.add(neighbour.link().udpPort()));
        disconnected().forEach(path -> all.add(path.link().udpPort()));
        Maps.filterValues(left, ended -> isFresh(ended, now)).keySet().forEach(link -> all.add(link.udpPort()));
        return all.build();
    }

    private static boolean isFresh(Duration ended, Duration now) {
        return now.minus(ended).compareTo(GRACE_PERIOD) < 0;
    }

    /** Whether frames on the path to a neighbour are encrypted. */
    public boolean isEncrypted(PeerName neighbour) {
        return first(neighbour, NeighbourConnection::established)
                .map(NeighbourConnection::encryptsVxlan)
                .orElseGet(() -> disconnected(neighbour).filter(Kept::encrypted).isPresent());
    }

    /** Whether a connection to a neighbour carries frames. */
    public boolean isEstablished(PeerName neighbour) {
        return first(neighbour, n -> n.carrier() != Carrier.NONE).isPresent();
    }

    /**
     * Whether a connection to a neighbour has replaced the kept path. Sleeve does so only once the path is known to be
     * broken: it is often established first, and a short change to it would lose frames.
     */
    public boolean isTakenOver(PeerName neighbour) {
        boolean bySleeve = !usesKeptPath(neighbour);
        return first(neighbour, n -> n.carrier() == Carrier.FASTDP || (bySleeve && n.carrier() == Carrier.SLEEVE))
                .isPresent();
    }

    /** All neighbours to which a path exists. */
    public ImmutableSet<PeerName> neighbours() {
        ImmutableSet.Builder<PeerName> all = ImmutableSet.builder();
        connections.values().forEach(neighbour -> all.add(neighbour.link().peer()));
        return all.addAll(kept.keySet()).addAll(receiveOnly.keySet()).build();
    }

    /** The connection with a handle, if it still exists. */
    public Optional<NeighbourConnection> connection(long handle) {
        return Optional.ofNullable(connections.get(handle));
    }

    /** The connection whose heartbeats carry this UID. */
    public Optional<NeighbourConnection> withUid(long connectionUid) {
        return connections.withUid(connectionUid);
    }

    /** The connection to a peer, one that carries frames first. */
    public Optional<NeighbourConnection> to(PeerName peer) {
        return first(peer, n -> n.carrier() != Carrier.NONE).or(() -> first(peer, n -> true));
    }

    /** The first connection to a peer that meets a condition. */
    public Optional<NeighbourConnection> first(PeerName peer, Predicate<NeighbourConnection> given) {
        for (NeighbourConnection neighbour : connections.to(peer)) {
            if (given.test(neighbour)) {
                return Optional.of(neighbour);
            }
        }
        return Optional.empty();
    }

    /** The neighbour that sent this short id in its handshake; needed before its connection is established. */
    public Optional<PeerName> ownerAmongNeighbours(ShortId shortId) {
        return connections.values().stream()
                .filter(n -> n.shortId().filter(shortId::equals).isPresent())
                .map(n -> n.peer().name())
                .min(Comparator.naturalOrder());
    }

    /** Whether both need the same flows; the progress of heartbeats does not matter. */
    public boolean forwardsLike(NeighbourPaths other) {
        if (!kept.equals(other.kept)
                || !receiveOnly.equals(other.receiveOnly)
                || connections.size() != other.connections.size()) {
            return false;
        }
        for (NeighbourConnection now : connections.changedSince(other.connections)) {
            NeighbourConnection was = other.connections.get(now.connection());
            if (was == null || !was.forwardsLike(now)) {
                return false;
            }
        }
        return true;
    }

    /** The connections whose overlay may have changed since {@code before}, which depends on all paths to their peer. */
    public Collection<NeighbourConnection> changedSince(NeighbourPaths before) {
        if (!kept.equals(before.kept)) {
            return connections.values();
        }
        List<NeighbourConnection> changed = connections.changedSince(before.connections);
        // Nearly every event is a heartbeat or a tick, which changes one connection or none.
        if (changed.size() <= 1) {
            return changed.isEmpty()
                    ? changed
                    : connections.to(changed.get(0).link().peer());
        }
        return changed.stream()
                .map(neighbour -> neighbour.link().peer())
                .distinct()
                .flatMap(peer -> connections.to(peer).stream())
                .toList();
    }

    /** The neighbours whose paths may differ from those of {@code before}, or that only one of the two has. */
    public Set<PeerName> neighboursChangedSince(NeighbourPaths before) {
        Optional<List<NeighbourConnection>> updated = connections.updatedSince(before.connections);
        return updated.isPresent() && kept.equals(before.kept) && receiveOnly.equals(before.receiveOnly)
                ? updated.get().stream().map(each -> each.link().peer()).collect(ImmutableSet.toImmutableSet())
                : Sets.union(neighbours(), before.neighbours());
    }

    /** When the first connection needs a tick, or the first receive-only path expires. */
    public Optional<Duration> nextWake() {
        return receiveOnly.isEmpty()
                ? connections.nextWake()
                : Stream.concat(
                                connections.nextWake().stream(),
                                receiveOnly.values().stream().map(ReceiveOnly::until))
                        .min(Duration::compareTo);
    }

    /** The connections that need a tick. */
    public List<NeighbourConnection> due(Duration now) {
        return connections.due(now);
    }

    public NeighbourPaths with(NeighbourConnection next) {
        return new NeighbourPaths(connections.with(next), kept, receiveOnly, left);
    }

    /** Removes a connection that has ended. Its path becomes receive-only if the other end may have used it. */
    public NeighbourPaths without(NeighbourConnection gone, Duration now) {
        boolean used = gone.excluded().isEmpty() && (gone.heard() || gone.established());
        List<Kept> paths = used ? List.of(new Kept(gone.link(), gone.encryptsVxlan())) : List.of();
        return new NeighbourPaths(
                connections.without(gone.connection()),
                kept,
                receiving(paths, now),
                leaving(List.of(gone.link()), now));
    }

    /**
     * Whether the VXLAN path of a connection has worked, and is not known to be broken. A new connection may still be
     * verifying a receive-only path, on which the other end has never stopped sending.
     */
    public boolean hasWorkingPath(NeighbourConnection neighbour) {
        ReceiveOnly earlier = receiveOnly.get(neighbour.link().peer());
        return neighbour.carrier() == Carrier.FASTDP
                || (neighbour.awaitsFastdpOnSleeve()
                        && earlier != null
                        && earlier.path().equals(new Kept(neighbour.link(), neighbour.encryptsVxlan())));
    }

    public NeighbourPaths keeping(Kept path) {
        PeerName peer = path.link().peer();
        Map<PeerName, Kept> all = new LinkedHashMap<>(kept);
        all.put(peer, path);
        return new NeighbourPaths(
                connections,
                ImmutableMap.copyOf(all),
                ImmutableMap.copyOf(Maps.filterKeys(receiveOnly, other -> !other.equals(peer))),
                left);
    }

    /** Makes the kept paths to all other peers receive-only. */
    public NeighbourPaths keepingOnly(Collection<PeerName> peers, Duration now) {
        if (peers.containsAll(kept.keySet())) {
            return this;
        }
        List<Kept> gone = kept.values().stream()
                .filter(path -> !peers.contains(path.link().peer()))
                .toList();
        return new NeighbourPaths(
                connections,
                ImmutableMap.copyOf(Maps.filterKeys(kept, peers::contains)),
                receiving(gone, now),
                leaving(Lists.transform(gone, Kept::link), now));
    }

    /** Removes the receive-only paths of all other peers, and those that have expired or have been replaced. */
    public NeighbourPaths receivingOnlyFrom(Set<PeerName> peers, Duration now) {
        ImmutableMap<PeerName, ReceiveOnly> rest = ImmutableMap.copyOf(Maps.filterValues(
                receiveOnly,
                it -> peers.contains(it.path().link().peer())
                        && now.compareTo(it.until()) < 0
                        && !isReplaced(it.path().link())));
        return rest.size() == receiveOnly.size() ? this : new NeighbourPaths(connections, kept, rest, left);
    }

    /** Whether a new connection to the peer has taken the place of a path, or another peer has its address and port. */
    private boolean isReplaced(VxlanPath path) {
        Predicate<NeighbourConnection> replaces =
                n -> n.excluded().isPresent() || (n.carrier() != Carrier.NONE && !n.awaitsFastdpOnSleeve());
        return first(path.peer(), replaces).isPresent()
                || connections.at(path.remote()).stream()
                        .anyMatch(n ->
                                !n.link().peer().equals(path.peer()) && n.link().udpPort() == path.udpPort());
    }

    /** Removes the encrypted paths to an address that have no connection, because the kernel cannot encrypt. */
    public NeighbourPaths withoutKeys(InetAddress remote) {
        Predicate<Kept> stays =
                path -> !(path.encrypted() && path.link().remote().equals(remote));
        return new NeighbourPaths(
                connections,
                ImmutableMap.copyOf(Maps.filterValues(kept, stays::test)),
                ImmutableMap.copyOf(Maps.filterValues(receiveOnly, it -> stays.test(it.path()))),
                left);
    }

    /** Removes the paths to these peers that have no connection, without a grace period. */
    public NeighbourPaths revoking(Set<PeerName> peers) {
        return new NeighbourPaths(
                connections,
                ImmutableMap.copyOf(Maps.filterKeys(kept, peer -> !peers.contains(peer))),
                ImmutableMap.copyOf(Maps.filterKeys(receiveOnly, peer -> !peers.contains(peer))),
                ImmutableMap.copyOf(Maps.filterKeys(left, path -> !peers.contains(path.peer()))));
    }

    private ImmutableMap<PeerName, ReceiveOnly> receiving(List<Kept> paths, Duration now) {
        Map<PeerName, ReceiveOnly> all = new LinkedHashMap<>(receiveOnly);
        paths.forEach(path -> all.put(path.link().peer(), new ReceiveOnly(path, now.plus(HOLD_TIME))));
        return ImmutableMap.copyOf(all);
    }

    private ImmutableMap<VxlanPath, Duration> leaving(List<VxlanPath> gone, Duration now) {
        Map<VxlanPath, Duration> all = new LinkedHashMap<>(left);
        all.values().removeIf(ended -> !isFresh(ended, now));
        gone.forEach(link -> all.put(link, now));
        return ImmutableMap.copyOf(all);
    }
}
