package io.fastdp.controller.gateway;

import com.google.common.collect.Sets;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.ExposeMode;
import io.fastdp.controller.attach.HostAttachment;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.BestEffort;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.gateway.AddressOrigins.Origin;
import io.fastdp.firewall.DnsAllowRules;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.firewall.RoutedAccess;
import io.fastdp.ipam.AllocatorStatus.AddressConflict;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the host the containers' gateway. It adds and removes the bridge's own IP addresses (the commands {@code
 * expose} and {@code hide}), and joins other Linux bridges of the host to the network. The addresses are saved in a
 * file, so they survive restarts of the agent and of the host. The firewall derives its masquerading rules from {@link
 * #facts}. Other hosts can route only through the addresses that the operator has exposed ({@link RoutedFilter}). A secondary network has no gateway, and refuses both. Thread-safe: changes are serialized, so that the file,
 * the bridge and the rules agree.
 */
public final class HostGateway implements HostAttachment, Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(HostGateway.class);

    private final ExposedAddressStore exposures;
    private final String bridge;
    private final NetworkRole role;
    private final GatewayIpv6Addresses ipv6;
    private final HostOnlyFilter hostOnly;
    private final AddressOrigins origins;
    private final RoutedFilter routed;
    private final JoinedBridgeTracking tracking;
    private final IsolatedSubnets isolation;
    private boolean joined;
    private Supplier<CompletionStage<?>> listener = () -> CompletableFuture.completedFuture(true);
    private Consumer<List<IpPrefix>> addressListener = addresses -> {};
    private volatile Optional<AddressConflict> clash = Optional.empty();

    private HostGateway(LaunchConfig config, NetlinkKernel kernel, RoutedFilter routed) {
        this.routed = routed;
        role = config.role();
        ipv6 = new GatewayIpv6Addresses(config.ipam().ipv6());
        exposures = new ExposedAddressStore(
                new StateFile(AgentFile.EXPOSED.path(config.identity().dbPrefix())));
        hostOnly = new HostOnlyFilter(config, kernel);
        origins = new AddressOrigins(
                new StateFile(AgentFile.EXPOSED_BY.path(config.identity().dbPrefix())));
        tracking = new JoinedBridgeTracking(kernel);
        isolation = config.ipam().isolation();
        bridge = config.datapath().bridge();
    }

    /**
     * Exposes the saved addresses again, and adopts those that the bridge has.
     *
     * @param routed is closed with the gateway
     * @param hasCniPlugin whether the CNI plugin is installed, and so may have assigned an address of unknown origin
     */
    public static HostGateway open(
            LaunchConfig config, NetlinkKernel kernel, Attacher attacher, RoutedFilter routed, boolean hasCniPlugin) {
        HostGateway gateway = new HostGateway(config, kernel, routed);
        if (config.role() == NetworkRole.PRIMARY) {
            LaunchConfig.Ipam ipam = config.ipam();
            gateway.restore(
                    attacher, ipam.range(), hasCniPlugin ? ipam.defaultSubnet().or(ipam::range) : Optional.empty());
        }
        return gateway;
    }

    /**
     * Sets the listener that runs after each change of {@link #facts}. The change completes when the listener's stage
     * does.
     */
    public synchronized void onChange(Supplier<CompletionStage<?>> listener) {
        this.listener = listener;
    }

    /** Passes the bridge's exposed IPv4 and IPv6 addresses to a listener, now and after each change. */
    public synchronized void followAddresses(Consumer<List<IpPrefix>> follower) {
        addressListener = follower;
        follower.accept(addresses());
    }

    /**
     * The current input for the host's firewall rules.
     *
     * @param owned the address ranges that this peer owns
     */
    public synchronized HostRulesReconciler.State facts(List<Cidr> owned, List<DnsAllowRules> dns) {
        return new HostRulesReconciler.State(
                exposures.all(), owned, joined, ipv6.facts(exposures.all(), owned), dns, routed.forHostRules());
    }

    /** The network's role; only in a primary network is the host a gateway. */
    public NetworkRole role() {
        return role;
    }

    /** Exposes the addresses in the file, and notes those that the bridge got while no agent ran. */
    private synchronized void restore(Attacher attacher, Optional<Cidr> range, Optional<Cidr> pluginSubnet) {
        origins.restore();
        try {
            exposures.restore();
            hostOnly.restore(exposures.all());
            joined = attacher.connector().hasJoined();
            adoptOrigins(attacher, pluginSubnet);
            filterRouted(); // After a reboot, the filter must precede the addresses.
            for (ExposedAddress each : exposures.all()) {
                isolation
                        .networkOf(each.address())
                        .ifPresent(network -> LOG.warn(
                                "The host does not reach the isolated network {}: run 'fastdp hide {}'",
                                network,
                                each.address()));
                if (attacher.bridgeAddresses().expose(each.address().prefix())) {
                    LOG.info("Re-exposing {} on bridge \"{}\"", each.address(), bridge);
                }
            }
            if (Cidr.ipv4(attacher.bridgeAddresses().all()).isEmpty()) {
                restoreFromContainers(attacher);
            }
            boolean hasAdopted = false;
            for (Cidr each : Cidr.ipv4(attacher.bridgeAddresses().all())) {
                boolean isInRange = range.isPresent() && range.get().contains(each.address());
                hasAdopted |= exposures.found(each) && isInRange;
            }
            for (ExposedAddress each : exposures.all()) {
                ipv6.adopt(attacher.bridgeAddresses(), each.address());
            }
            for (ExposedAddress each : exposures.all()) {
                exposeIpv6(attacher, each.address());
            }
            if (hasAdopted) {
                exposures.save(); // The allocator keeps such an address across a reboot, so the bridge must too.
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("Unable to restore all exposed addresses: {}", e.getMessage());
        }
        adoptOrigins(attacher, pluginSubnet);
        origins.retain(routingAddresses());
        filterRouted();
        saveInferredOrigins();
    }

    private void adoptOrigins(Attacher attacher, Optional<Cidr> pluginSubnet) {
        origins.adopt(routingAddresses(), pluginSubnet);
        try {
            findGateways(attacher);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("Cannot read the containers' gateways, so other hosts may not route to them: {}", e.getMessage());
            origins.usedAsGateways(origins.with(Origin.UNKNOWN));
        }
    }

    private List<ExposedAddress> routingAddresses() {
        return exposures.all().stream()
                .filter(each -> !hostOnly.contains(each.address()))
                .toList();
    }

    private void findGateways(Attacher attacher) throws IOException {
        if (!origins.with(Origin.UNKNOWN).isEmpty()) {
            origins.usedAsGateways(attacher.bridgeAddresses().gatewayRecords().all());
            saveInferredOrigins();
        }
    }

    private void saveInferredOrigins() {
        try {
            origins.save();
        } catch (IOException e) {
            LOG.debug("The next agent will infer the origins of the bridge's addresses again: {}", e.getMessage());
        }
    }

    /** Updates and repairs the filter of routed connections, and reports what it has refused. Call this periodically. */
    public synchronized void maintainRoutedFilter(Attacher attacher, List<Attachment> containers) throws IOException {
        if (role != NetworkRole.PRIMARY) {
            return;
        }
        try {
            if (containers.stream().anyMatch(each -> each.network().isPresent())) {
                findGateways(attacher);
            }
        } finally {
            if (filterRouted()) {
                var _ = listener.get();
            }
        }
        routed.reportRefused();
    }

    /** Returns whether that has changed the {@link #facts}. */
    private boolean filterRouted() {
        List<RoutedAccess> before = routed.forHostRules();
        routed.reconcile(
                withIpv6(origins.with(Origin.GATEWAY)), withIpv6(origins.with(Origin.OPERATOR, Origin.UNKNOWN)));
        return !routed.forHostRules().equals(before);
    }

    /** Running containers still need their gateways after the node has lost both the bridge and the file. */
    private void restoreFromContainers(Attacher attacher) throws IOException {
        for (Cidr each : attacher.bridgeAddresses().gatewayRecords().all()) {
            attacher.bridgeAddresses().expose(each.prefix());
            LOG.info("Restored {} on bridge \"{}\", because containers use it as their gateway", each, bridge);
        }
    }

    /**
     * Restores the bridge's addresses and their routes after another program removed them. Returns whether any were
     * missing.
     */
    public synchronized boolean repair(Attacher attacher, RepairBackoff backoff) throws IOException {
        hostOnly.repair(exposures.all());
        exemptJoinedBridges();
        List<String> missing = new ArrayList<>();
        try {
            BestEffort.run(addresses(), each -> {
                String what = each + " of " + bridge;
                if (backoff.isDue(what) && attacher.bridgeAddresses().restore(each)) {
                    missing.add(what);
                }
            });
        } finally {
            backoff.repaired(missing);
        }
        return !missing.isEmpty();
    }

    /** Removes addresses of former IPv6 prefixes once no container needs them. */
    public synchronized void expire(Attacher attacher, EndpointTable endpoints) throws IOException {
        if (!ipv6.former().isEmpty() && ipv6.expire(attacher.bridgeAddresses(), bridge, endpoints)) {
            var _ = changed(true);
        }
    }

    /** The networks of former IPv6 prefixes in which the bridge has an address. Does not wait for a change. */
    public List<IpPrefix> formerIpv6() {
        return ipv6.former().stream().map(IpPrefix::subnet).distinct().toList();
    }

    private void exposeIpv6(Attacher attacher, Cidr address) throws BridgeException {
        Optional<IpPrefix> derived = ipv6.current(address);
        if (derived.isPresent()) {
            attacher.bridgeAddresses().expose(derived.get());
        }
    }

    @Override
    public synchronized CompletionStage<Boolean> expose(Attacher attacher, Cidr address, ExposeMode mode)
            throws IOException {
        requirePrimary("the host cannot have an address in it");
        requirePossible(attacher, address, mode);
        boolean hasNewFacts = false;
        if (mode.isGateway()) {
            origins.assigned(address);
            hasNewFacts = filterRouted(); // The filter must precede the address.
        }
        hostOnly.set(address, mode == ExposeMode.HOST_ONLY, exposures.all());
        exposeIpv6(attacher, address); // first, since it is the one that a host may refuse
        boolean added = attacher.bridgeAddresses().expose(address.prefix());
        if (mode == ExposeMode.HOST_ONLY) {
            origins.remove(address);
        } else if (!mode.isGateway()) {
            origins.put(address, Origin.OPERATOR);
        }
        hasNewFacts |= filterRouted();
        origins.save();
        return exposures.put(new ExposedAddress(address, mode.masquerades())) || hasNewFacts
                ? changed(added)
                : CompletableFuture.completedFuture(added);
    }

    @Override
    public synchronized CompletionStage<Boolean> hide(Attacher attacher, Cidr address) throws IOException {
        boolean removed = attacher.bridgeAddresses().hide(address);
        exposures.remove(address);
        hostOnly.set(address, false, exposures.all());
        ipv6.hidden(address);
        origins.remove(address);
        filterRouted();
        origins.save();
        return changed(removed);
    }

    /** Removes all matching addresses from the bridge. */
    public synchronized void hideAll(Attacher attacher, Predicate<Cidr> which) throws IOException {
        for (ExposedAddress each : exposures.all()) {
            if (which.test(each.address())) {
                hide(attacher, each.address());
                LOG.info("Bridge \"{}\" no longer has address {}", bridge, each.address());
            }
        }
    }

    /** Replaces an address of the bridge, and moves the containers' routes to the new gateway. */
    public synchronized void replace(Attacher attacher, Cidr old, Cidr next) throws IOException {
        expose(attacher, next, modeOf(old));
        origins.of(old).ifPresent(origin -> origins.put(next, origin));
        attacher.bridgeAddresses().gatewayRecords().replace(old, Optional.of(next));
        hide(attacher, old);
        attacher.bridgeAddresses().reroute(old, next, ipv6.range());
        clash = Optional.empty();
    }

    private ExposeMode modeOf(Cidr address) {
        if (hostOnly.contains(address)) {
            return ExposeMode.HOST_ONLY;
        }
        if (exposures.all().contains(new ExposedAddress(address, false))) {
            return ExposeMode.ROUTED;
        }
        return origins.of(address).orElse(Origin.GATEWAY) == Origin.GATEWAY
                ? ExposeMode.NODE_GATEWAY
                : ExposeMode.MASQUERADED;
    }

    /** Records that another node owns and uses an address of the bridge, which must be replaced. */
    public void clashes(AddressConflict found) {
        clash = Optional.of(found);
    }

    /** The pending address conflict, if any. */
    public Optional<AddressConflict> clash() {
        return clash;
    }

    /** Why this host is not ready yet; empty if it is. */
    public Optional<String> whyNotReady() {
        return clash.map(found -> "the bridge's address " + found.address() + " is in use at " + found.owner()
                + " too, and is being replaced");
    }

    @Override
    public synchronized CompletionStage<Boolean> join(Attacher attacher, String other) throws IOException {
        requirePrimary("it cannot be joined to another bridge of the host");
        boolean added = attacher.connector().join(other);
        joined = true;
        return changed(added);
    }

    @Override
    public synchronized CompletionStage<Boolean> part(Attacher attacher, String other) throws IOException {
        boolean removed = attacher.connector().part(other);
        joined = attacher.connector().hasJoined();
        return changed(removed);
    }

    @Override
    public synchronized void close() {
        hostOnly.close();
        routed.close();
        tracking.close();
    }

    @Override
    public Set<IpPrefix> routing(Set<IpPrefix> addresses) {
        return Sets.filter(addresses, each -> Cidr.ipv4(List.of(each)).stream().noneMatch(hostOnly::contains));
    }

    private void requirePossible(Attacher attacher, Cidr address, ExposeMode mode) throws BridgeException {
        if (isolation.networkOf(address).isPresent()) {
            throw new BridgeException(address.network()
                    + " is an isolated network, so the host can have no address in it: publish a port instead");
        }
        if (mode == ExposeMode.GATEWAY && hostOnly.contains(address)) {
            throw new BridgeException("the container needs a gateway, but " + address
                    + " is only for the host: run 'fastdp expose' without --host-only");
        }
        if (mode == ExposeMode.HOST_ONLY
                && !hostOnly.contains(address)
                && attacher.list().stream()
                        .filter(each -> each.network().isPresent())
                        .flatMap(each -> each.addresses().stream())
                        .anyMatch(each -> address.contains(Ipv6Range.ipv4Of(each)))) {
            throw new BridgeException("the CNI plugin's containers in " + address.network()
                    + " need the host as their gateway: leave out --host-only");
        }
    }

    private void requirePrimary(String consequence) throws BridgeException {
        if (role != NetworkRole.PRIMARY) {
            throw new BridgeException("this is a secondary network, so " + consequence
                    + ": its containers could bypass the primary network's policies");
        }
    }

    private List<IpPrefix> addresses() {
        return addresses(any -> true);
    }

    private List<IpPrefix> addresses(Predicate<ExposedAddress> which) {
        return withIpv6(exposures.all().stream()
                .filter(which)
                .map(ExposedAddress::address)
                .toList());
    }

    private List<IpPrefix> withIpv6(List<Cidr> addresses) {
        return addresses.stream()
                .flatMap(each -> Stream.concat(Stream.of(each.prefix()), ipv6.of(each).stream()))
                .toList();
    }

    private void exemptJoinedBridges() {
        tracking.reconcile(addresses(each -> joined && each.masquerade()).stream()
                .map(IpPrefix::subnet)
                .distinct()
                .toList());
    }

    private CompletionStage<Boolean> changed(boolean result) {
        exemptJoinedBridges();
        addressListener.accept(addresses());
        return listener.get().thenApply(done -> result);
    }
}
