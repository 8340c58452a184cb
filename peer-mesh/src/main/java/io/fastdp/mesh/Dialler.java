package io.fastdp.mesh;

import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.ByteStream;
import io.fastdp.mesh.connection.ConnectionMaker;
import io.fastdp.mesh.connection.DirectPeer;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.MeshTransport;
import io.fastdp.mesh.connection.RateLimit;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Password;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens outbound connections to the addresses that {@link ConnectionMaker} selects, reports the outcomes to it, and
 * resolves host names again after a failure. Confined to the mesh loop.
 */
final class Dialler {
    /** Targets that are due but held back by a limit are evaluated again after this time at the latest. */
    private static final Duration HELD_BACK = Duration.ofSeconds(1);

    /** How long the result of a route look-up is cached. */
    private static final Duration ROUTE_CACHE_TTL = Duration.ofMinutes(1);

    /** The events of one change of the network, such as carrier, address and routes, come within this time. */
    private static final Duration CHANGE_DELAY = Duration.ofMillis(200);

    /** The number of consecutive network changes that reset the backoff at once; after that, one per refill time. */
    private static final int CHANGES_IN_A_BURST = 5;

    private static final Duration CHANGE_REFILL = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(Dialler.class);

    private final InetSocketAddress local;
    private final MeshTransport transport;
    private final MeshScheduler scheduler;
    private final ConnectionMaker maker;
    private final DirectPeerResolver names;
    private final UnresolvedPeers unknown;
    private final Dependencies dependencies;
    private final Map<InetAddress, Boolean> routes = new HashMap<>();
    /** The newest attempt for each address whose TCP connection is not open yet. */
    private final Map<InetSocketAddress, Attempt> connecting = new LinkedHashMap<>();

    private final RateLimit changes;
    private final boolean discovers;
    private final MemberRotation rotation;
    private List<ConnectionMaker.Hint> lanHints = List.of();
    private List<ConnectionMaker.Hint> tunnelHints = List.of();
    private List<ConnectionMaker.Hint> memberHints = List.of();
    private boolean changePending;
    private Duration routesSince = Duration.ZERO;
    private MeshScheduler.@Nullable Timer wakeUp;
    private MeshEvent.TargetsChanged lastReported = new MeshEvent.TargetsChanged(List.of(), 0);
    private int listening;
    private boolean evaluating;
    private boolean stopped;

    /** The parts of the mesh that this class uses; {@code changed} runs when the status changes. */
    record Dependencies(
            TopologyManager peers,
            Supplier<ConnectionManager> links,
            Supplier<Admission> admission,
            Runnable changed,
            Consumer<MeshEvent> events) {}

    Dialler(MeshConfig config, MeshTransport transport, MeshEnvironment environment, Dependencies dependencies) {
        this.local = new InetSocketAddress(config.hostOrAny(), 0);
        this.transport = transport;
        this.scheduler = transport.scheduler();
        this.dependencies = dependencies;
        this.names = new DirectPeerResolver(environment.resolver());
        this.unknown = new UnresolvedPeers(scheduler, this::lookUp);
        this.changes = new RateLimit(CHANGES_IN_A_BURST, CHANGE_REFILL, scheduler.uptime());
        this.discovers = config.discovery();
        this.rotation = new MemberRotation(environment.random());
        this.maker = new ConnectionMaker(
                new ConnectionMaker.Settings(
                        config.identity().name(), config.port(), config.discovery(), config.connectionLimit()),
                environment.random());
        maker.routesBy(address -> routes.computeIfAbsent(address, transport::hasRoute));
        maker.admitsBy(address -> admission().admits(address));
        maker.leftBy(address -> admission().hasLeft(address.getHostAddress()));
    }

    Admission admission() {
        return dependencies.admission().get();
    }

    /** Sets the port that we listen on, which completes addresses without one. */
    void listensOn(int port) {
        listening = port;
        maker.listensOn(port);
    }

    void connect(Collection<DirectPeer> peers, boolean replace) {
        if (replace) {
            unknown.remove(unknown.given());
        }
        unknown.remove(peers.stream().map(DirectPeer::given).toList());
        maker.connect(peers, replace);
        evaluateSoon();
    }

    /** Connects to direct peers whose names have no address yet, once they have one. */
    void connectWhenKnown(Map<String, String> given) {
        given.forEach(unknown::add);
        evaluateSoon();
    }

    private void lookUp(String given) {
        names.resolve(List.of(given))
                .thenAccept(found -> scheduler.execute(() -> {
                    if (!stopped && unknown.contains(given)) {
                        found.unknown().forEach(unknown::add);
                        if (!found.peers().isEmpty()) {
                            log.info(
                                    "Peer {} is known: {}",
                                    given,
                                    found.peers().get(0).address().getHostAddress());
                            connect(found.peers(), false);
                        }
                        dependencies.changed().run();
                    }
                }));
    }

    /** Resolves a name again after a failure: it may have further addresses, or its address may have changed. */
    private void lookUpAgain(InetSocketAddress address) {
        for (DirectPeer before : maker.dialledAt(address)) {
            names.addresses(before)
                    .thenAccept(found -> scheduler.execute(() -> {
                        if (stopped
                                || found.isEmpty()
                                || !maker.dialledAt(address).contains(before)) {
                            return;
                        }
                        if (found.contains(before.address())) {
                            maker.tryNext(before, found, scheduler.uptime());
                            evaluateSoon();
                        } else {
                            connect(List.of(new DirectPeer(before.given(), found.get(0), before.port(), found)), false);
                        }
                    }));
        }
    }

    /** Adds direct peers at the operator's request, which outweighs an earlier departure. */
    void connectOnRequest(Collection<DirectPeer> peers, boolean replace) {
        if (replace) {
            maker.resolvedPeers().forEach(this::forgetMember);
        }
        peers.forEach(peer -> peer.addresses().forEach(admission()::onConnect));
        connect(peers, replace);
    }

    /** Returns those of the texts that match neither a direct peer nor a member. */
    List<String> forget(Collection<String> given) {
        List<String> unmatched = new ArrayList<>();
        for (String text : given) {
            List<DirectPeer> resolved = maker.resolvedPeers().stream()
                    .filter(peer -> matches(text, peer.given(), peer.addresses()))
                    .toList();
            List<String> unresolved = unknown.given().stream()
                    .filter(peer -> matches(text, peer, List.of()))
                    .toList();
            maker.forget(resolved.stream().map(DirectPeer::given).toList());
            unknown.remove(unresolved);
            resolved.forEach(this::forgetMember);
            DirectPeerResolver.HostPort typed = DirectPeerResolver.HostPort.of(text);
            boolean isMember = portOf(typed).equals(Integer.toString(listening))
                    && admission().onForget(typed.host());
            if (!isMember && resolved.isEmpty() && unresolved.isEmpty()) {
                unmatched.add(text);
            }
        }
        evaluateSoon();
        return unmatched;
    }

    private void forgetMember(DirectPeer peer) {
        peer.addresses().forEach(address -> admission().onForget(address.getHostAddress()));
    }

    /** A text without a port matches every port, and an address matches the names that have it. */
    private boolean matches(String text, String peer, List<InetAddress> addresses) {
        DirectPeerResolver.HostPort wanted = DirectPeerResolver.HostPort.of(text);
        DirectPeerResolver.HostPort known = DirectPeerResolver.HostPort.of(peer);
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(wanted.host());
        boolean isHost = wanted.host().equalsIgnoreCase(known.host())
                || addresses.stream().anyMatch(each -> Arrays.equals(each.getAddress(), literal));
        return isHost && (wanted.port().isEmpty() || portOf(wanted).equals(portOf(known)));
    }

    private String portOf(DirectPeerResolver.HostPort peer) {
        return peer.port().orElse(Integer.toString(listening));
    }

    void setLanAddresses(List<ConnectionMaker.Hint> addresses) {
        lanHints = addresses;
        updateHints();
    }

    void setTunnels(Collection<MeshTunnel> tunnels) {
        tunnelHints = tunnels.stream()
                .filter(MeshTunnel::isDialled)
                .map(tunnel -> new InetSocketAddress(tunnel.address(), listening))
                .map(address -> new ConnectionMaker.Hint(address, Optional.empty()))
                .toList();
        updateHints();
    }

    private void recallMembers(Duration now) {
        List<ConnectionMaker.Hint> absent = new ArrayList<>();
        admission()
                .absentMembers()
                .forEach((address, peer) -> absent.add(
                        new ConnectionMaker.Hint(new InetSocketAddress(address, listening), Optional.of(peer), false)));
        List<ConnectionMaker.Hint> selected = new ArrayList<>(
                rotation.select(absent, dependencies.peers().topology().peers().size(), now));
        // A host that was installed anew has the address of the member that it was.
        selected.removeIf(
                hint -> !memberHints.contains(hint) && isOwn(hint.address().getAddress()));
        if (!selected.equals(memberHints)) {
            memberHints = selected;
            updateHints();
        }
    }

    private boolean isOwn(InetAddress address) {
        return transport.sourceFor(address).equals(Optional.of(address));
    }

    private void updateHints() {
        List<ConnectionMaker.Hint> all = Stream.of(memberHints, lanHints, tunnelHints)
                .flatMap(List::stream)
                .toList();
        for (InetSocketAddress added : maker.hint(all, scheduler.uptime())) {
            // A connect from the time of an earlier hint would wait for the kernel's next SYN.
            Optional.ofNullable(connecting.get(added)).ifPresent(attempt -> dial(attempt.dial));
        }
        evaluateSoon();
    }

    /** Ends all backoff soon. A change that exceeds the rate limit is delayed, never dropped. */
    void networkChanged() {
        if (!changePending) {
            changePending = true;
            var _ = scheduler.schedule(CHANGE_DELAY, this::retryAll);
        }
    }

    private void retryAll() {
        if (stopped) {
            return;
        }
        Duration wait = changes.acquire(scheduler.uptime());
        if (!wait.isZero()) {
            var _ = scheduler.schedule(wait, this::retryAll);
            return;
        }
        changePending = false;
        routes.clear();
        unknown.retryNow();
        maker.resetBackoff(scheduler.uptime());
        // Restart pending connects: they may use the old source address, and the kernel retransmits their SYN with
        // exponential backoff.
        List.copyOf(connecting.values()).forEach(attempt -> dial(attempt.dial));
        evaluateSoon();
    }

    List<String> directPeers() {
        return Stream.concat(maker.directPeers().stream(), unresolvedPeers().stream())
                .toList();
    }

    private List<String> unresolvedPeers() {
        return unknown.given().stream()
                .filter(peer -> !admission().hasLeft(Mesh.hostOf(peer)))
                .toList();
    }

    List<ConnectionMaker.Pending> pending() {
        return Stream.concat(
                        maker.pending().stream()
                                .filter(each ->
                                        !admission().hasMoved(each.address().getAddress())),
                        unknown.pending(listening).stream()
                                .filter(each ->
                                        !admission().hasLeft(each.address().getHostString())))
                .toList();
    }

    /** The failure code of one of the {@link #pending} targets. */
    Optional<ConnectionFailure> failure(InetSocketAddress address) {
        return address.isUnresolved() ? Optional.of(ConnectionFailure.NAME_UNRESOLVED) : maker.failure(address);
    }

    void stop() {
        stopped = true;
        if (wakeUp != null) {
            wakeUp.cancel();
        }
    }

    /** Schedules an evaluation for the end of this loop iteration, so that one covers all of its events. */
    void evaluateSoon() {
        if (!evaluating) {
            evaluating = true;
            scheduler.execute(this::evaluate);
        }
    }

    private void evaluate() {
        evaluating = false;
        if (stopped) {
            return;
        }
        Duration now = scheduler.uptime();
        if (now.minus(routesSince).compareTo(ROUTE_CACHE_TTL) > 0) {
            routes.clear();
            routesSince = now;
        }
        List<ConnectionMaker.Dial> dials = maker.evaluate(
                now,
                dependencies.peers().topology().peers(),
                dependencies.links().get().live());
        admission().onAddresses(maker.namedAddresses(), seenAddresses());
        dials.forEach(this::dial);
        if (discovers) {
            recallMembers(now);
        }
        sleep(now);
        dependencies.changed().run();
        reportTargets(new MeshEvent.TargetsChanged(
                directPeers(), maker.promising() + unresolvedPeers().size()));
    }

    private Map<PeerName, Set<InetAddress>> seenAddresses() {
        Map<PeerName, Set<InetAddress>> seen = maker.learntAddresses();
        for (MeshLink link : dependencies.links().get().added()) {
            InetAddress address = link.connection().remoteAddress().getAddress();
            seen.put(link.remote().name(), link.isTunnelled() ? Set.of() : Set.of(address));
        }
        return seen;
    }

    private void reportTargets(MeshEvent.TargetsChanged targets) {
        if (!targets.equals(lastReported)) {
            lastReported = targets;
            dependencies.events().accept(targets);
        }
    }

    private void sleep(Duration now) {
        if (wakeUp != null) {
            wakeUp.cancel();
        }
        Optional<Duration> next = Stream.concat(maker.nextTry().stream(), rotation.nextTurn().stream())
                .min(Duration::compareTo);
        if (next.isPresent()) {
            Duration delay = next.get().minus(now);
            wakeUp = scheduler.schedule(delay.isPositive() ? delay : HELD_BACK, this::evaluateSoon);
        }
    }

    private void dial(ConnectionMaker.Dial dial) {
        dial(dial, dependencies.links().get().passwords().newestFirst());
    }

    /** Dials with the first of these passwords, and at once with the next if the remote refuses it. */
    private void dial(ConnectionMaker.Dial dial, List<Password> passwords) {
        log.info("->[{}] attempting connection", Addresses.text(dial.address()));
        Attempt attempt = new Attempt(dial, passwords);
        connecting.put(dial.address(), attempt);
        transport.dial(local, dial.address(), attempt);
    }

    /** One dial. Its outcome is discarded if a newer one has replaced it. */
    private final class Attempt implements MeshTransport.DialListener {
        private final ConnectionMaker.Dial dial;
        private final List<Password> passwords;

        Attempt(ConnectionMaker.Dial dial, List<Password> passwords) {
            this.passwords = passwords;
            this.dial = dial;
        }

        @Override
        public void onConnected(ByteStream stream) {
            if (!connecting.remove(dial.address(), this)) {
                stream.reset();
            } else if (maker.abandonIfRedundant(dial.address())) {
                log.info(
                        "->[{}] connection attempt abandoned: the peer is already connected",
                        Addresses.text(dial.address()));
                stream.reset();
                evaluateSoon();
            } else {
                List<Password> first = passwords.stream().limit(1).toList();
                var attempt = new ConnectionAttempt(
                        true, dial.acceptUnknown(), first, Optional.empty(), this::onHandshakeFailed);
                dependencies.links().get().open(stream, attempt);
            }
        }

        private void onHandshakeFailed(ConnectionFailure failure, String text) {
            if (failure == ConnectionFailure.PASSWORD && passwords.size() > 1) {
                dial(dial, passwords.subList(1, passwords.size()));
            } else {
                failed(dial.address(), failure, text);
            }
        }

        @Override
        public void onDialFailed(String text) {
            onDialFailed(ConnectionFailure.DIAL_ERROR, text);
        }

        @Override
        public void onDialFailed(ConnectionFailure failure, String text) {
            if (connecting.remove(dial.address(), this)) {
                log.info("->[{}] error during connection attempt: {}", Addresses.text(dial.address()), text);
                failed(dial.address(), failure, text);
            }
        }
    }

    void connected(InetSocketAddress address, PeerName remote) {
        maker.connected(address, remote);
        evaluateSoon();
    }

    void failed(InetSocketAddress address, ConnectionFailure failure, String text) {
        if (failure == ConnectionFailure.NOT_ADMITTED) {
            admission().onRefusedByPeer();
        }
        admission().onDialFailed(address.getAddress(), failure);
        lookUpAgain(address);
        maker.failed(address, scheduler.uptime(), failure, text);
        evaluateSoon();
    }

    void ended(InetSocketAddress address, ConnectionFailure failure, String text) {
        maker.ended(address, scheduler.uptime(), failure, text);
        evaluateSoon();
    }

    void duplicate(InetSocketAddress address, PeerName remote, String text) {
        maker.duplicate(address, remote, scheduler.uptime(), text);
        evaluateSoon();
    }

    /**
     * An accepted connection has failed because of its password. Only a dial shows which host has the other password,
     * and the next one may be minutes away.
     */
    void refusedPassword(InetAddress source) {
        InetSocketAddress address = new InetSocketAddress(source, listening);
        if (memberHints.stream().anyMatch(hint -> hint.address().equals(address))
                && !maker.failure(address).equals(Optional.of(ConnectionFailure.PASSWORD))) {
            maker.retryNow(address, scheduler.uptime());
            evaluateSoon();
        }
    }

    /** The peer that answered at this address has connected from another machine. */
    void moved(InetSocketAddress address) {
        maker.moved(address);
    }

    void neverAgain(InetSocketAddress address, String text) {
        maker.neverAgain(address, text);
        evaluateSoon();
    }
}
