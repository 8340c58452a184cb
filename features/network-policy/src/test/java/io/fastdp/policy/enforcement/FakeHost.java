package io.fastdp.policy.enforcement;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.enforcement.ContainerBridgePort.PodId;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** A fake {@link PolicyHost} that records requests and completes them at once. Thread-safe. */
final class FakeHost implements PolicyHost.Containers, PolicyHost.Network, PolicyHost.Firewall, PolicyHost.Metrics {
    /** Recorded calls in order, including those to the tables of policies. */
    final List<String> events = new ArrayList<>();

    private final NetlinkKernel kernel;
    private final List<ContainerBridgePort> plugged = new ArrayList<>();
    private Consumer<List<ContainerBridgePort>> listener = all -> {};
    private final SortedMap<InetAddress, String> bridges =
            new TreeMap<>(Comparator.comparing(InetAddress::getHostAddress));
    private final Map<InetAddress, InetAddress> unnamedBridges = new HashMap<>();
    private volatile boolean knowsController;
    private volatile boolean isPortTaken;
    private volatile Optional<String> unfiltered = Optional.empty();

    FakeHost(NetlinkKernel kernel) {
        this.kernel = kernel;
    }

    /** Makes another controller have chains and sets here. */
    void knowController() {
        knowsController = true;
    }

    /** Makes frames between pods skip the packet filter. */
    void filterNothing(String why) {
        unfiltered = Optional.of(why);
    }

    synchronized void note(String event) {
        if (events.isEmpty() || !events.get(events.size() - 1).equals(event)) {
            events.add(event);
        }
    }

    /** A container of a pod, or without one. */
    static ContainerBridgePort container(int port, String address, Optional<PodId> pod) {
        return new ContainerBridgePort(port, Set.of(Cidr.parseAddress(address)), Set.of(), pod, pod.isEmpty());
    }

    synchronized void plug(ContainerBridgePort container) {
        plugged.add(container);
        listener.accept(List.copyOf(plugged));
    }

    synchronized void unplug(int port) {
        plugged.removeIf(each -> each.index() == port);
        listener.accept(List.copyOf(plugged));
    }

    PolicyHost asPolicyHost() {
        return new PolicyHost(kernel, this, this, this, this);
    }

    @Override
    public void clearCache() {}

    @Override
    public Optional<String> whyUnfiltered() {
        return unfiltered;
    }

    @Override
    public synchronized CompletionStage<Boolean> subscribe(Consumer<List<ContainerBridgePort>> by) {
        listener = by;
        listener.accept(List.copyOf(plugged));
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public List<IpPrefix> ownNetworks() {
        return List.of(Cidr.parse("10.32.0.0/16")).stream().map(Cidr::prefix).toList();
    }

    @Override
    public List<IpPrefix> podNetworks() {
        return Optional.of(Cidr.parse("10.32.0.0/12")).stream()
                .map(Cidr::prefix)
                .toList();
    }

    /** Makes another node have a bridge. */
    void addBridge(String address, String node) {
        bridges.put(Cidr.parseAddress(address), node);
    }

    /** Adds the bridge of a peer of which only the host's address is known. */
    void addUnnamedBridge(String address, String host) {
        unnamedBridges.put(Cidr.parseAddress(address), Cidr.parseAddress(host));
    }

    @Override
    public SortedMap<InetAddress, String> bridges(Function<InetAddress, Optional<String>> nodeAt) {
        unnamedBridges.forEach(
                (bridge, host) -> bridges.put(bridge, nodeAt.apply(host).orElse("")));
        return bridges;
    }

    @Override
    public CompletionStage<Boolean> knowsController() {
        return CompletableFuture.completedFuture(knowsController);
    }

    @Override
    public CompletionStage<Boolean> hookController(boolean isThere) {
        note(isThere ? "rules lead to another controller" : "rules lead past other controllers");
        return CompletableFuture.completedFuture(true);
    }

    /** Makes the metrics port be in use by another program. */
    void takePort() {
        isPortTaken = true;
    }

    /** Ends that program. */
    void freePort() {
        isPortTaken = false;
    }

    @Override
    public Closeable serveMetrics(int port) throws IOException {
        if (isPortTaken) {
            throw new IOException("port " + port + " is taken");
        }
        note("metrics on port " + port);
        return () -> note("no metrics on port " + port);
    }

    @Override
    public CompletionStage<Boolean> removeLeftovers() {
        note("leftovers removed");
        return CompletableFuture.completedFuture(true);
    }
}
