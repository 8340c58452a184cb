package io.fastdp.mesh.connection;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.PeerDescription;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Decides which peer addresses to dial, and when. It only keeps the state for that
 * decision: it reads no clock and opens no connection. The caller must call {@link #evaluate} whenever something has
 * changed, and when the time given by {@link #nextTry} has come. Confined to the mesh's event loop.
 */
public final class ConnectionMaker {
    /** The maximum number of concurrent dials, so that a forged topology cannot exhaust file descriptors. */
    static final int ATTEMPTS_AT_ONCE = 64;
    /** Targets learnt from others; a full mesh of the largest size the protocol can name has 4096 peers. */
    static final int LEARNT_TARGETS = 4096;

    private final Settings settings;
    private final RandomGenerator random;
    private final LearntAddresses learnt;
    private final Map<String, DirectPeer> direct = new LinkedHashMap<>();
    private final Map<InetSocketAddress, DialTarget> targets = new LinkedHashMap<>();
    /** The targets that only a hint names. */
    private final Set<InetSocketAddress> hinted = new HashSet<>();

    private Map<InetSocketAddress, Hint> hints = Map.of();
    private int port;
    private Predicate<InetAddress> hasRoute = address -> true;
    private Predicate<InetAddress> isAdmitted = address -> true;
    private Predicate<InetAddress> hasLeft = address -> false;

    public ConnectionMaker(Settings settings, RandomGenerator random) {
        this.settings = settings;
        this.random = random;
        this.port = settings.port();
        this.learnt = new LearntAddresses(settings.self());
    }

    /**
     * What does not change while the mesh runs.
     *
     * @param port completes a direct peer without port, and addresses of peers that were seen dialling
     * @param connectionLimit 0 for none
     */
    public record Settings(PeerName self, int port, boolean discovery, int connectionLimit) {}

    /** A connection to a known peer. */
    public record Live(PeerName remote, InetSocketAddress address, boolean outbound) {}

    /**
     * An address that may lead to a peer, and that neither the operator nor the topology has given. Its failures are no
     * faults, so it is never {@link Pending}.
     *
     * @param peer the address is not dialled while this peer is connected; absent for the end of a tunnel, whose
     *     connection replaces any other
     * @param acceptUnknown false if a host of another network may have the address by now
     */
    public record Hint(InetSocketAddress address, Optional<PeerName> peer, boolean acceptUnknown) {
        public Hint(InetSocketAddress address, Optional<PeerName> peer) {
            this(address, peer, true);
        }
    }

    /**
     * An address to dial.
     *
     * @param acceptUnknown accept any peer that answers, because the operator gave this address
     */
    public record Dial(InetSocketAddress address, boolean acceptUnknown) {}

    /**
     * A target that is not connected.
     *
     * @param retryAt in uptime; empty: never
     * @param attempting being dialled now
     * @param error of the last attempt, empty before it
     */
    public record Pending(InetSocketAddress address, boolean attempting, String error, Optional<Duration> retryAt) {}

    /** Sets the port that we listen on, if the kernel chose it. */
    public void listensOn(int chosen) {
        port = chosen;
    }

    /**
     * Sets the route look-up. A learnt address is not dialled if it has no route and no connection uses its family: in
     * a mixed IPv4 and IPv6 mesh, a single-stack peer reaches the others through dual-stack peers.
     */
    public void routesBy(Predicate<InetAddress> routeLookup) {
        hasRoute = routeLookup;
    }

    /** Sets which hints may be dialled. A hint is a peer's own claim, unlike an address that was learnt from a third peer. */
    public void admitsBy(Predicate<InetAddress> admission) {
        isAdmitted = admission;
    }

    /** Sets which direct peers have left for good. For as long as that holds, they count as if they had not been given. */
    public void leftBy(Predicate<InetAddress> departure) {
        hasLeft = departure;
    }

    private List<DirectPeer> remaining() {
        return direct.values().stream()
                .filter(peer -> !peer.addresses().stream().allMatch(hasLeft))
                .toList();
    }

    /** Adds direct peers, and resets the retry times of their targets. */
    public void connect(Collection<DirectPeer> peers, boolean replace) {
        if (replace) {
            direct.clear();
        }
        for (DirectPeer peer : peers) {
            direct.put(peer.given(), peer);
            InetSocketAddress address = peer.socketAddress(port);
            DialTarget target = targets.get(address);
            if (target != null && target.isIdle()) {
                targets.remove(address);
            }
        }
    }

    /**
     * Moves a direct peer whose dial has failed to its next address, which is dialled at once. After the last address,
     * the first is dialled when the backoff of the failed one expires.
     */
    public void tryNext(DirectPeer failed, List<InetAddress> all, Duration now) {
        DialTarget target = targets.get(failed.socketAddress(port));
        if (all.size() < 2 || target == null || !target.isIdle() || target.isNever()) {
            return;
        }
        // Name servers shuffle their answers.
        List<InetAddress> turns = all.stream()
                .sorted(Comparator.comparing((InetAddress each) -> each instanceof Inet6Address)
                        .thenComparing(InetAddress::getAddress, Arrays::compareUnsigned))
                .toList();
        int turn = (turns.indexOf(failed.address()) + 1) % turns.size();
        DirectPeer next = new DirectPeer(failed.given(), turns.get(turn), failed.port(), turns);
        direct.put(next.given(), next);
        targets.computeIfAbsent(next.socketAddress(port), address -> target.elsewhere(turn == 0 ? target.due() : now));
    }

    /** Replaces the hints, and returns the addresses of the new ones, whose backoff starts over. */
    public List<InetSocketAddress> hint(Collection<Hint> all, Duration now) {
        Map<InetSocketAddress, Hint> before = hints;
        hints = new LinkedHashMap<>();
        all.forEach(hint -> hints.put(hint.address(), hint));
        List<InetSocketAddress> added = hints.keySet().stream()
                .filter(each -> !before.containsKey(each))
                .toList();
        added.forEach(address -> retryNow(address, now));
        return added;
    }

    /** Makes all waiting targets due, and lets the backoff of all targets start over. */
    public void resetBackoff(Duration now) {
        targets.values().forEach(target -> target.resetBackoff(now));
    }

    /** Forgets direct peers, identified by the given texts. */
    public void forget(Collection<String> given) {
        given.forEach(direct::remove);
    }

    /** All direct peers, including those that have left. */
    public List<DirectPeer> resolvedPeers() {
        return List.copyOf(direct.values());
    }

    /** Makes a waiting target due. */
    public void retryNow(InetSocketAddress address, Duration now) {
        with(address, target -> target.resetBackoff(now));
    }

    /** The direct peers as given. */
    public List<String> directPeers() {
        return remaining().stream().map(DirectPeer::given).toList();
    }

    /** All addresses of the direct peers. */
    public Set<InetAddress> namedAddresses() {
        Set<InetAddress> all = new HashSet<>();
        direct.values().forEach(peer -> all.addAll(peer.addresses()));
        return all;
    }

    /** The addresses at which third peers see each unconnected peer, as of the last evaluation, in a new map. */
    public Map<PeerName, Set<InetAddress>> learntAddresses() {
        return learnt.byPeer();
    }

    /** The direct peers that are dialled at an address, as they were resolved last. */
    public List<DirectPeer> dialledAt(InetSocketAddress address) {
        return direct.values().stream()
                .filter(peer -> peer.socketAddress(port).equals(address))
                .toList();
    }

    /** How many direct peers are worth dialling: not those where this peer itself answers. */
    public int promising() {
        return (int) remaining().stream()
                .map(peer -> targets.get(peer.socketAddress(port)))
                .filter(target -> target == null || !target.isNever())
                .count();
    }

    /** The targets that are being dialled or wait after a failure. */
    public List<Pending> pending() {
        List<Pending> result = new ArrayList<>();
        targets.forEach((address, target) -> {
            boolean attempting = target.state() == DialTarget.State.ATTEMPTING;
            if ((attempting || target.state() == DialTarget.State.WAITING) && !hinted.contains(address)) {
                Optional<Duration> retryAt = target.isNever() ? Optional.empty() : Optional.of(target.due());
                // The check whether an own address has moved is not shown, so that its line stays the same.
                result.add(new Pending(address, attempting && !target.isNever(), target.error(), retryAt));
            }
        });
        return result;
    }

    /** The dial failed, or the connection ended before it was added. */
    public void failed(InetSocketAddress address, Duration now, ConnectionFailure failure, String text) {
        with(address, target -> target.failed(now, failure, text, random));
    }

    /**
     * Ends a dial before its handshake if the last evaluation has found its peer connected in another way. A duplicate
     * could replace that connection, which interrupts sleeve.
     *
     * @return whether the caller must reset the stream, and evaluate again
     */
    public boolean abandonIfRedundant(InetSocketAddress address) {
        DialTarget target = targets.get(address);
        return target != null && target.abandonIfRedundant();
    }

    /** A dialled connection was added. */
    public void connected(InetSocketAddress address, PeerName remote) {
        with(address, target -> target.connected(remote));
    }

    /** A dialled connection that had been added ended. */
    public void ended(InetSocketAddress address, Duration now, ConnectionFailure failure, String text) {
        with(address, target -> target.ended(now, failure, text, random));
    }

    /** A dialled connection lost against another one to the same peer. */
    public void duplicate(InetSocketAddress address, PeerName remote, Duration now, String text) {
        with(address, target -> {
            target.leadsTo(remote);
            target.failed(now, ConnectionFailure.DUPLICATE, text, random);
        });
    }

    /** The peer that answered at this address has connected from another machine, so the address is dialled again. */
    public void moved(InetSocketAddress address) {
        with(address, DialTarget::leadsToUnknown);
    }

    /** This peer, or another one with its name, answers at this address. */
    public void neverAgain(InetSocketAddress address, String text) {
        with(address, target -> target.neverAgain(text));
    }

    /** The code of a target's {@link Pending#error}; empty if it has no error. */
    public Optional<ConnectionFailure> failure(InetSocketAddress address) {
        return Optional.ofNullable(targets.get(address))
                .filter(target -> !target.error().isEmpty())
                .map(DialTarget::failure);
    }

    private void with(InetSocketAddress address, Consumer<DialTarget> change) {
        DialTarget target = targets.get(address);
        if (target != null) {
            change.accept(target);
        }
    }

    /** When the earliest waiting target is due; empty if none waits. In uptime. */
    public Optional<Duration> nextTry() {
        return targets.values().stream()
                .filter(DialTarget::isScheduled)
                .map(DialTarget::due)
                .min(Duration::compareTo);
    }

    /**
     * Adds and drops targets.
     *
     * @param now uptime
     * @param known every known peer
     * @param live every current connection whose remote is known
     * @return what to dial now; each is answered by one of {@code failed}, {@code connected}, {@code neverAgain},
     *     {@code duplicate}, unless it is abandoned
     */
    public List<Dial> evaluate(Duration now, Iterable<PeerDescription> known, Collection<Live> live) {
        // Addresses worth dialling, and whether another peer is connected to each.
        Map<InetSocketAddress, Boolean> valid = new LinkedHashMap<>();
        Snapshot snapshot = Snapshot.of(live);
        addDirect(snapshot, valid);
        addLearnt(known, snapshot, valid);
        addHinted(snapshot, valid);
        valid.forEach((address, met) -> targets.computeIfAbsent(address, _ -> new DialTarget(now, met)));
        Set<InetSocketAddress> directAddresses = directAddresses();
        suspendOrDrop(now, valid, directAddresses, snapshot);
        return dueNow(now, directAddresses, live.size());
    }

    private void addDirect(Snapshot snapshot, Map<InetSocketAddress, Boolean> valid) {
        for (DirectPeer peer : remaining()) {
            InetSocketAddress address = peer.socketAddress(port);
            boolean dialledBack = peer.port().isEmpty() && snapshot.inbound().contains(peer.address());
            if (!dialledBack && !snapshot.addresses().contains(address)) {
                valid.put(address, false);
            }
        }
    }

    private void addLearnt(Iterable<PeerDescription> known, Snapshot snapshot, Map<InetSocketAddress, Boolean> valid) {
        learnt.update(known, snapshot.peers());
        learnt.forEach(port, (address, established) -> {
            boolean another = settings.discovery() && valid.size() < LEARNT_TARGETS;
            if (!snapshot.addresses().contains(address)
                    && (valid.containsKey(address) || (another && mayReach(address.getAddress(), snapshot)))) {
                valid.merge(address, established, Boolean::logicalOr);
            }
        });
    }

    private void addHinted(Snapshot snapshot, Map<InetSocketAddress, Boolean> valid) {
        hinted.removeIf(address -> valid.containsKey(address) || !targets.containsKey(address));
        for (Hint hint : hints.values()) {
            InetSocketAddress address = hint.address();
            boolean isConnected = hint.peer()
                    .map(snapshot.peers()::contains)
                    .orElseGet(() -> snapshot.inbound().contains(address.getAddress()));
            if (!isConnected
                    && !snapshot.addresses().contains(address)
                    && isAdmitted.test(address.getAddress())
                    && valid.putIfAbsent(address, false) == null) {
                hinted.add(address);
            }
        }
    }

    private boolean isEndOfTunnel(InetSocketAddress address) {
        Hint hint = hints.get(address);
        return hint != null && hint.peer().isEmpty();
    }

    private boolean mayReach(InetAddress address, Snapshot snapshot) {
        return snapshot.families().contains(address.getClass()) || hasRoute.test(address);
    }

    private Set<InetSocketAddress> directAddresses() {
        Set<InetSocketAddress> result = new HashSet<>();
        remaining().forEach(peer -> result.add(peer.socketAddress(port)));
        return result;
    }

    private void suspendOrDrop(
            Duration now,
            Map<InetSocketAddress, Boolean> valid,
            Set<InetSocketAddress> directAddresses,
            Snapshot snapshot) {
        Iterator<Map.Entry<InetSocketAddress, DialTarget>> each =
                targets.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<InetSocketAddress, DialTarget> entry = each.next();
            DialTarget target = entry.getValue();
            PeerName leadsTo = target.leadsTo();
            boolean alreadyConnected =
                    leadsTo != null && snapshot.peers().contains(leadsTo) && !isEndOfTunnel(entry.getKey());
            Boolean met = valid.get(entry.getKey());
            if (!target.isIdle()) {
                boolean dialledBack = met == null
                        && snapshot.inbound().contains(entry.getKey().getAddress());
                target.setRedundant(alreadyConnected || dialledBack);
            } else if (met != null && !alreadyConnected) {
                target.resume(now, met);
            } else if (directAddresses.contains(entry.getKey())) {
                target.suspend();
            } else {
                each.remove();
            }
        }
    }

    private List<Dial> dueNow(Duration now, Set<InetSocketAddress> directAddresses, int allConnections) {
        List<Dial> dials = new ArrayList<>();
        long attempting = targets.values().stream()
                .filter(target -> target.state() == DialTarget.State.ATTEMPTING)
                .count();
        for (Map.Entry<InetSocketAddress, DialTarget> entry : targets.entrySet()) {
            DialTarget target = entry.getValue();
            if (!target.isScheduled() || target.due().compareTo(now) > 0) {
                continue;
            }
            if (attempting >= ATTEMPTS_AT_ONCE) {
                break;
            }
            int limit = settings.connectionLimit();
            // At the limit, addresses that no peer is connected to are still tried one at a time: they may belong to
            // another partition that is full, too.
            boolean mayJoinParts = attempting == 0 && !target.isMet();
            if (limit > 0 && allConnections + attempting >= limit && !mayJoinParts) {
                target.setError(ConnectionFailure.CONNECTION_LIMIT, "Connection limit reached (" + limit + ")");
                continue;
            }
            target.attempt(now);
            attempting++;
            Hint hint = hints.get(entry.getKey());
            boolean acceptUnknown = directAddresses.contains(entry.getKey()) || (hint != null && hint.acceptUnknown());
            dials.add(new Dial(entry.getKey(), acceptUnknown));
        }
        return dials;
    }

    private record Snapshot(
            Set<PeerName> peers, Set<InetSocketAddress> addresses, Set<InetAddress> inbound, Set<Class<?>> families) {
        static Snapshot of(Collection<Live> live) {
            Snapshot result = new Snapshot(new HashSet<>(), new HashSet<>(), new LinkedHashSet<>(), new HashSet<>());
            for (Live connection : live) {
                result.peers.add(connection.remote());
                result.addresses.add(connection.address());
                result.families.add(connection.address().getAddress().getClass());
                if (!connection.outbound()) {
                    result.inbound.add(connection.address().getAddress());
                }
            }
            return result;
        }
    }
}
