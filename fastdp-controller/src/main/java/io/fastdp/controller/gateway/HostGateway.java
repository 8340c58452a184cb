package io.fastdp.controller.gateway;

import com.google.common.collect.Sets;
import io.fastdp.base.file.AgentFile;
import io.fastdp.controller.attach.Attacher;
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
import io.fastdp.controller.state.StateFile;
import io.fastdp.firewall.DnsAllowRules;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.firewall.HostRulesReconciler;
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
 * #facts}. A secondary network has no gateway, and refuses both. Thread-safe: changes are serialized, so that the file,
 * the bridge and the rules agree.
 */
public final class HostGateway implements HostAttachment, Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(HostGateway.class);

    private final ExposedAddressStore exposures;
    private final String bridge;
    private final NetworkRole role;
    private final GatewayIpv6Addresses ipv6;
    private final HostOnlyFilter hostOnly;
    private final JoinedBridgeTracking tracking;
    private final IsolatedSubnets isolation;
    private boolean joined;
    private Supplier<CompletionStage<?>> listener = () -> CompletableFuture.completedFuture(true);
    private Consumer<List<IpPrefix>> addressListener = addresses -> {};
    private volatile Optional<AddressConflict> clash = Optional.empty();

    private HostGateway(LaunchConfig config, NetlinkKernel kernel) {
        role = config.role();
        ipv6 = new GatewayIpv6Addresses(config.ipam().ipv6());
        exposures = new ExposedAddressStore(
                new StateFile(AgentFile.EXPOSED.path(config.identity().dbPrefix())));
        hostOnly = new HostOnlyFilter(config, kernel);
        tracking = new JoinedBridgeTracking(kernel);
        isolation = config.ipam().isolation();
        bridge = config.datapath().bridge();
    }

    /** Exposes the saved addresses again, and adopts those that the bridge has. */
    public static HostGateway open(LaunchConfig config, NetlinkKernel kernel, Attacher attacher) {
        HostGateway gateway = new HostGateway(config, kernel);
        if (config.role() == NetworkRole.PRIMARY) {
            gateway.restore(attacher, config.ipam().range());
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
        return new HostRulesReconciler.State(exposures.all(), owned, joined, ipv6.facts(exposures.all(), owned), dns);
    }

    /** The network's role; only in a primary network is the host a gateway. */
    public NetworkRole role() {
        return role;
    }

    /** Exposes the addresses in the file, and notes those that the bridge got while no agent ran. */
    private synchronized void restore(Attacher attacher, Optional<Cidr> range) {
        try {
            exposures.restore();
            hostOnly.restore(exposures.all());
            joined = attacher.hasJoined();
            for (ExposedAddress each : exposures.all()) {
                isolation
                        .networkOf(each.address())
                        .ifPresent(network -> LOG.warn(
                                "The host does not reach the isolated network {}: run 'fastdp hide {}'",
                                network,
                                each.address()));
                if (attacher.expose(each.address())) {
                    LOG.info("Re-exposing {} on bridge \"{}\"", each.address(), bridge);
                }
            }
            if (Cidr.ipv4(attacher.bridgeAddresses()).isEmpty()) {
                restoreFromContainers(attacher);
            }
            boolean hasAdopted = false;
            for (Cidr each : Cidr.ipv4(attacher.bridgeAddresses())) {
                boolean isInRange = range.isPresent() && range.get().contains(each.address());
                hasAdopted |= exposures.found(each) && isInRange;
            }
            for (ExposedAddress each : exposures.all()) {
                ipv6.adopt(attacher, each.address());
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
    }

    /** Running containers still need their gateways after the node has lost both the bridge and the file. */
    private void restoreFromContainers(Attacher attacher) throws IOException {
        for (Cidr each : attacher.gatewayRecords().all()) {
            attacher.expose(each);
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
                if (backoff.isDue(what) && attacher.restore(each)) {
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
        if (!ipv6.former().isEmpty() && ipv6.expire(attacher, bridge, endpoints)) {
            var unused = changed(true);
        }
    }

    /** The networks of former IPv6 prefixes in which the bridge has an address. Does not wait for a change. */
    public List<IpPrefix> formerIpv6() {
        return ipv6.former().stream().map(IpPrefix::subnet).distinct().toList();
    }

    private void exposeIpv6(Attacher attacher, Cidr address) throws BridgeException {
        Optional<IpPrefix> derived = ipv6.current(address);
        if (derived.isPresent()) {
            attacher.expose(derived.get());
        }
    }

    @Override
    public synchronized CompletionStage<Boolean> expose(Attacher attacher, Cidr address, ExposeMode mode)
            throws IOException {
        requirePrimary("the host cannot have an address in it");
        requirePossible(attacher, address, mode);
        hostOnly.set(address, mode == ExposeMode.HOST_ONLY, exposures.all());
        exposeIpv6(attacher, address); // first, since it is the one that a host may refuse
        boolean added = attacher.expose(address);
        return exposures.put(new ExposedAddress(address, mode.masquerades()))
                ? changed(added)
                : CompletableFuture.completedFuture(added);
    }

    @Override
    public synchronized CompletionStage<Boolean> hide(Attacher attacher, Cidr address) throws IOException {
        boolean removed = attacher.hide(address);
        exposures.remove(address);
        hostOnly.set(address, false, exposures.all());
        ipv6.hidden(address);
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
        boolean masquerade =
                exposures.all().stream().noneMatch(each -> each.address().equals(old) && !each.masquerade());
        ExposeMode routed = masquerade ? ExposeMode.MASQUERADED : ExposeMode.ROUTED;
        expose(attacher, next, hostOnly.contains(old) ? ExposeMode.HOST_ONLY : routed);
        attacher.gatewayRecords().replace(old, Optional.of(next));
        hide(attacher, old);
        attacher.reroute(old.address(), next.address());
        Optional<IpPrefix> derived = ipv6.current(old);
        if (derived.isPresent()) {
            attacher.reroute(
                    derived.get().address(), ipv6.current(next).orElseThrow().address());
        }
        clash = Optional.empty();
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
        boolean added = attacher.join(other);
        joined = true;
        return changed(added);
    }

    @Override
    public synchronized CompletionStage<Boolean> part(Attacher attacher, String other) throws IOException {
        boolean removed = attacher.part(other);
        joined = attacher.hasJoined();
        return changed(removed);
    }

    @Override
    public synchronized void close() {
        hostOnly.close();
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
        return exposures.all().stream()
                .filter(which)
                .flatMap(each -> Stream.concat(Stream.of(each.address().prefix()), ipv6.of(each.address()).stream()))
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
