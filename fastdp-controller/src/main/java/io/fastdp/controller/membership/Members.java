package io.fastdp.controller.membership;

import com.google.common.base.Ascii;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.state.SavedState;
import io.fastdp.mesh.Admission;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.Topology;
import java.io.Closeable;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Knows the network's members, so that the mesh finds them again (ADR 86), and admits no other host to a mesh without a
 * password (ADR 77). Thread-safe; no method blocks.
 */
public final class Members implements Admission, Closeable {
    /** How often {@link #expire} should be called. */
    public static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);

    private static final Duration SAVE_DELAY = Duration.ofMillis(500);

    private static final int MAX_REPORTED = 5;

    private final MeshOptions options;
    private final Supplier<Duration> clock;
    private final MemberTable table;
    private final Refusals refusals = new Refusals();
    private final DeferredWriter writer;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> refusalListeners = new CopyOnWriteArrayList<>();
    private Set<InetAddress> named;
    /** Until the mesh has reported its direct peers, {@link #named} has those of the launch flags. */
    private boolean isNamedByMesh;

    private Set<PeerName> rangeOwners = Set.of();
    private Set<PeerName> declaredGone = Set.of();

    /** Each declaration removes its peer once, so that one that lingers does not undo a return. */
    private final Set<PeerName> toRemove = new HashSet<>();

    private Optional<GossipChannel> channel = Optional.empty();

    /** How many dials in a row each absent member's address has refused for their password. */
    private final Multiset<InetAddress> passwordFailures = HashMultiset.create();

    private volatile View view;

    /** What the mesh asks for many times between two changes. */
    private record View(
            Set<InetAddress> addresses,
            Set<String> leftHosts,
            Map<InetAddress, PeerName> absent,
            Set<InetAddress> vacated) {
        static View of(MemberTable table, Set<InetAddress> named) {
            Set<String> left = table.leftHosts();
            Set<InetAddress> remaining = Sets.filter(named, each -> !left.contains(each.getHostAddress()));
            return new View(
                    ImmutableSet.copyOf(Sets.union(table.addresses(), remaining)),
                    left,
                    table.absent(),
                    table.vacated());
        }
    }

    /**
     * Reads the saved list.
     *
     * @param previous the previous agent's forwarding state. It names the members of a release that kept no list
     */
    public Members(
            PeerName self,
            MeshOptions options,
            StateFile file,
            Optional<SavedState> previous,
            Supplier<Duration> clock,
            OpenProblems problems) {
        this.options = options;
        this.clock = clock;
        Optional<MemberTable> saved = file.read(json -> MemberTable.decode(json, self, InstantSource.system()));
        table = saved.orElseGet(() -> new MemberTable(self, InstantSource.system()));
        named = literals(options.targets().peers());
        view = View.of(table, named);
        writer = new DeferredWriter(
                file, "fastdp-members", problems, "after a restart, newer members could be refused", () ->
                        new byte[][] {encode()});
        previous.ifPresent(state -> adopt(state, saved.isPresent()));
        problems.watch(this::problems);
    }

    /** Connects the list to a mesh that has not started yet. */
    public void follow(Mesh mesh) {
        mesh.restrictTo(this);
        GossipChannel opened = mesh.channel(MemberGossip.CHANNEL, new MemberGossip(this));
        synchronized (this) {
            channel = Optional.of(opened);
        }
        mesh.addListener(event -> {
            if (event instanceof MeshEvent.ViewChanged changed) {
                onTopology(changed.view().topology());
            }
        });
    }

    private void onTopology(Topology topology) {
        change(() -> {
            boolean hasChanged = false;
            for (PeerDescription peer : topology.peers()) {
                hasChanged |= table.rename(peer.name(), peer.summary().nickName());
            }
            return hasChanged;
        });
    }

    /** Selects the peers, each given as {@code host[:port]}, that need no name lookup. */
    static Set<InetAddress> literals(List<String> peers) {
        return peers.stream()
                .map(Mesh::hostOf)
                .filter(InetAddresses::isInetAddress)
                .map(InetAddresses::forString)
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Beside a list, only the peers that were reachable count, because the state may still name a removed member. */
    private void adopt(SavedState state, boolean hasList) {
        Set<PeerName> reachable = state.routingTable().peers().keySet();
        state.knownPeers().forEach((peer, known) -> {
            if (known.address().isPresent() && (!hasList || reachable.contains(peer))) {
                change(() -> table.add(peer, Set.of(known.address().get())));
                change(() -> table.rename(peer, known.nickName()));
            }
        });
    }

    private synchronized byte[] encode() {
        return table.encode();
    }

    /** The addresses of the members, of the peers that the operator has named, and of Kubernetes' Nodes. */
    public Set<InetAddress> addresses() {
        return view.addresses();
    }

    /** All entries, including those of this node and of the removed members. */
    public synchronized List<KnownMember> entries() {
        return table.all();
    }

    synchronized List<KnownMember> entries(Set<PeerName> names) {
        return names.stream().flatMap(name -> table.get(name).stream()).toList();
    }

    synchronized Map<PeerName, Long> digests() {
        return new HashMap<>(Maps.transformValues(table.epochs(), epoch -> epoch + 1L));
    }

    /** Returns the members whose removal or return was news. */
    Set<PeerName> merge(List<KnownMember> received) {
        Set<PeerName> news = new HashSet<>();
        change(() -> {
            boolean hasChanged = false;
            for (KnownMember each : received) {
                boolean isNew = table.merge(each);
                hasChanged |= isNew;
                if (isNew && each.epoch() > 0) {
                    news.add(each.name());
                }
            }
            return hasChanged;
        });
        return news;
    }

    public synchronized Set<PeerName> removed() {
        return Set.copyOf(
                Maps.filterValues(table.epochs(), epoch -> epoch % 2 != 0).keySet());
    }

    /** Removes a member from the lists of all nodes. It may be this node. */
    public void remove(PeerName member) {
        change(() -> table.remove(member));
    }

    /** Reports all peers that are known to be gone in another way. Each is removed as soon as it is absent. */
    public void onDeclaredGone(Set<PeerName> peers) {
        change(() -> {
            toRemove.addAll(Sets.difference(peers, declaredGone));
            toRemove.retainAll(peers);
            declaredGone = Set.copyOf(peers);
            return removeDeclared();
        });
    }

    private boolean removeDeclared() {
        boolean hasChanged = false;
        for (PeerName peer : List.copyOf(toRemove)) {
            if (!table.isPresent(peer)) {
                toRemove.remove(peer);
                hasChanged |= table.remove(peer);
            }
        }
        return hasChanged;
    }

    /** The addresses of Kubernetes' Nodes, with or without an agent, as the API server listed them last. */
    public synchronized Set<InetAddress> nodeAddresses() {
        return table.nodes();
    }

    /** The listener runs on any thread after {@link #addresses} or {@link #nodeAddresses} may have changed. It must not block. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** The listener runs on the mesh loop when this node has refused a host, or seems to have been refused by one. */
    public void addRefusalListener(Runnable listener) {
        refusalListeners.add(listener);
    }

    /** Whether a host needs a known address to connect. */
    public boolean isByAddress() {
        return options.password().isEmpty();
    }

    public void setNodeAddresses(Set<InetAddress> all) {
        change(() -> table.setNodes(all));
    }

    /** Adds members whose names are not known. An address at which no member appears within a day is removed again. */
    public void inherit(Collection<InetAddress> all) {
        change(() -> table.addUnnamed(all));
    }

    /** Reports the peers that own an address range; none while there is no ring. */
    public void onRing(Set<PeerName> owners) {
        change(() -> {
            rangeOwners = owners;
            return table.onRing(owners);
        });
    }

    public void expire() {
        change(() -> table.expire(clock.get()));
    }

    @Override
    public boolean admits(InetAddress address) {
        return !isByAddress()
                || addresses().contains(address)
                || options.admitted().stream().anyMatch(subnet -> subnet.contains(address))
                // A dial to any loopback address comes from 127.0.0.1, and many hosts' own names resolve to 127.0.1.1.
                || (address.isLoopbackAddress() && addresses().stream().anyMatch(InetAddress::isLoopbackAddress));
    }

    @Override
    public void onAddresses(Set<InetAddress> namedNow, Map<PeerName, Set<InetAddress>> seen) {
        change(() -> {
            isNamedByMesh |= !namedNow.isEmpty();
            boolean hasChanged = isNamedByMesh && !named.equals(namedNow);
            if (hasChanged) {
                named = namedNow;
            }
            if (table.observe(seen)) {
                // A new entry may already own a range.
                table.onRing(rangeOwners);
                removeDeclared();
                return true;
            }
            return hasChanged;
        });
    }

    @Override
    public Map<InetAddress, PeerName> absentMembers() {
        return view.absent();
    }

    @Override
    public synchronized boolean isMember(PeerName peer) {
        return table.get(peer).filter(member -> !member.hasLeft()).isPresent();
    }

    @Override
    public boolean hasLeft(String host) {
        Set<String> left = view.leftHosts();
        String name = Ascii.toLowerCase(host);
        // A nickname is usually the first label of the host's name.
        return left.contains(name)
                || (!left.isEmpty() && !InetAddresses.isInetAddress(host) && left.contains(name.split("\\.", 2)[0]));
    }

    @Override
    public boolean hasMoved(InetAddress address) {
        return view.vacated().contains(address);
    }

    @Override
    public void onConnect(InetAddress address) {
        change(() -> table.readmit(address));
    }

    @Override
    public boolean onForget(String host) {
        String canonical = InetAddresses.isInetAddress(host)
                ? InetAddresses.forString(host).getHostAddress()
                : host;
        return change(() -> table.forget(canonical));
    }

    @Override
    public synchronized void onDialFailed(InetAddress address, ConnectionFailure failure) {
        if (failure == ConnectionFailure.PASSWORD && view.absent().containsKey(address)) {
            passwordFailures.add(address);
        } else {
            passwordFailures.setCount(address, 0);
        }
    }

    @Override
    public void onRefused(InetAddress address) {
        synchronized (this) {
            refusals.record(address, clock.get());
        }
        refusalListeners.forEach(Runnable::run);
    }

    @Override
    public void onRefusedByPeer() {
        refusalListeners.forEach(Runnable::run);
    }

    private synchronized List<Problem> problems() {
        List<Problem> all = new ArrayList<>(refusals.problems(this::admits, clock.get()));
        // An agent that is shutting down ends one handshake like an agent with another password.
        passwordFailures.elementSet().stream()
                .filter(each -> passwordFailures.count(each) > 1)
                .flatMap(each -> table.get(view.absent().getOrDefault(each, PeerName.UNKNOWN)).stream()
                        .map(member -> new Problem(
                                ProblemCode.MEMBER_PASSWORD,
                                member.label() + " at " + InetAddresses.toAddrString(each)
                                        + " has another password, so it has probably missed a change",
                                Optional.of(member.name().toString()))))
                .limit(MAX_REPORTED)
                .forEach(all::add);
        return all;
    }

    private boolean change(BooleanSupplier change) {
        Optional<GossipData> news;
        Optional<GossipChannel> open;
        synchronized (this) {
            if (!change.getAsBoolean()) {
                return false;
            }
            view = View.of(table, named);
            passwordFailures.retainAll(view.absent().keySet());
            open = channel;
            news = MemberGossip.of(entries(table.takeNews()));
        }
        news.ifPresent(data -> open.ifPresent(it -> it.broadcast(data)));
        writer.saveWithin(SAVE_DELAY);
        listeners.forEach(Runnable::run);
        return true;
    }

    @Override
    public void close() {
        writer.close();
    }
}
