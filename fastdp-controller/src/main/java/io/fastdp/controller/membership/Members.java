package io.fastdp.controller.membership;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.state.SavedState;
import io.fastdp.mesh.Admission;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.peer.PeerName;
import java.io.Closeable;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Knows the addresses of the network's members, and admits no other host to a mesh without a password (ADR 77). The list is
 * kept with a password too. Thread-safe; no method blocks.
 */
public final class Members implements Admission, Closeable {
    /** How often {@link #expire} should be called. */
    public static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);

    private static final Duration SAVE_DELAY = Duration.ofMillis(500);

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
    private volatile Set<InetAddress> addresses;

    /**
     * Reads the saved list.
     *
     * @param previous the previous agent's forwarding state. It names the members of a release that kept no list
     */
    public Members(
            MeshOptions options,
            StateFile file,
            Optional<SavedState> previous,
            Supplier<Duration> clock,
            OpenProblems problems) {
        this.options = options;
        this.clock = clock;
        Optional<MemberTable> saved = file.read(MemberTable::decode);
        table = saved.orElseGet(MemberTable::new);
        named = literals(options.targets().peers());
        addresses = ImmutableSet.copyOf(Sets.union(table.addresses(), named));
        writer = new DeferredWriter(
                file, "fastdp-members", problems, "after a restart, newer members could be refused", () ->
                        new byte[][] {encode()});
        previous.ifPresent(state -> adopt(state, saved.isPresent()));
        problems.watch(this::problems);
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
            }
        });
    }

    private synchronized byte[] encode() {
        return table.encode();
    }

    /** The addresses of the members, of the peers that the operator has named, and of Kubernetes' Nodes. */
    public Set<InetAddress> addresses() {
        return addresses;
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
                || addresses.contains(address)
                || options.admitted().stream().anyMatch(subnet -> subnet.contains(address))
                // A dial to any loopback address comes from 127.0.0.1, and many hosts' own names resolve to 127.0.1.1.
                || (address.isLoopbackAddress() && addresses.stream().anyMatch(InetAddress::isLoopbackAddress));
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
                return true;
            }
            return hasChanged;
        });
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
        return refusals.problems(this::admits, clock.get());
    }

    private void change(BooleanSupplier change) {
        synchronized (this) {
            if (!change.getAsBoolean()) {
                return;
            }
            addresses = ImmutableSet.copyOf(Sets.union(table.addresses(), named));
        }
        writer.saveWithin(SAVE_DELAY);
        listeners.forEach(Runnable::run);
    }

    @Override
    public void close() {
        writer.close();
    }
}
