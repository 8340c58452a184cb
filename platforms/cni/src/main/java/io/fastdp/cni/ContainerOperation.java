package io.fastdp.cni;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import io.fastdp.base.concurrent.Transaction;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.AttachRequest;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.AttachmentService.Attached;
import io.fastdp.controller.attach.InterfaceOptions;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.controller.attach.RequestedMacValidator;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one CNI ADD, DEL or CHECK for a container: it allocates addresses and attaches the interface to the bridge,
 * removes both, or verifies them. An instance is used once. DEL and CHECK block, whereas ADD is asynchronous.
 */
final class ContainerOperation {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerOperation.class);

    private final AttachmentService attachments;
    private final RuntimeIdentifiers identifiers;
    private final CniRequest request;
    private final NetworkConfig config;
    private final RouteSelector selector;

    /** The IPAM identifier under which this interface's addresses are allocated. */
    private final String identifier;

    /** False for {@code weave-ipam}, which only allocates an address. */
    private final boolean managesInterface;

    /** The delegated IPAM plugin, such as {@code host-local}; empty if the agent allocates the addresses. */
    private final Optional<String> delegate;

    /** The call may be queued behind others for its container. */
    private final Stopwatch sinceArrival = Stopwatch.createStarted();

    private volatile CompletionStage<Void> finished = CompletableFuture.completedFuture(null);

    ContainerOperation(
            AttachmentService attachments, RuntimeIdentifiers identifiers, CniRequest request, NetworkConfig config)
            throws CniException {
        this.attachments = attachments;
        this.identifiers = identifiers;
        this.request = request;
        this.config = config;
        selector = new RouteSelector(config, attachments.isSecondary());
        managesInterface = !request.isIpamOnly();
        identifier = managesInterface ? request.identifier() : CniRequest.identifier(request.identifier(), config);
        delegate = managesInterface ? config.ipam().delegate() : Optional.empty();
    }

    /** Runs the command. Failures are reported in the response; the stage only fails on an internal error. */
    CompletionStage<CniResponse> run(String command) {
        try {
            return runOrThrow(command);
        } catch (CniException e) {
            return CompletableFuture.completedFuture(failed(e));
        }
    }

    /** Completes when the operation has finished, including any rollback. */
    CompletionStage<Void> finished() {
        return finished;
    }

    private CompletionStage<CniResponse> runOrThrow(String command) throws CniException {
        if (managesInterface && !command.equals("DEL")) {
            // Validate before the agent or a delegated IPAM plugin allocates an address.
            config.requireBridge(attachments.bridge());
            request.interfaceName();
            request.requiredNamespace();
        }
        if (managesInterface && command.equals("ADD")) {
            mac();
        }
        if (delegate.isPresent() && !request.hasIpamResult()) {
            return delegateTo(delegate.get(), command);
        }
        if (command.equals("ADD") && isWithoutAddress()) {
            return addWithoutAddress();
        }
        if (command.equals("ADD")) {
            return delegate.isPresent() ? add(delegate.get()) : add();
        }
        if (command.equals("DEL")) {
            delete();
        }
        request.ipamResult(); // throws if the delegated IPAM plugin failed
        if (command.equals("CHECK")) {
            check();
        }
        return CompletableFuture.completedFuture(CniResponse.EMPTY);
    }

    /**
     * Has {@code fastdp-cni} run the IPAM plugin on the host, where its files are, and then repeat the request. The
     * repeated ADD adds the addresses and waits for their network policies.
     */
    private CompletionStage<CniResponse> delegateTo(String plugin, String command) throws CniException {
        CniResponse execute = CniResponse.execute(plugin, request.input());
        if (command.equals("ADD") && config.ipam().needsInterface()) {
            InterfaceRequest link = link(List.of(), List.of(), Optional.of(lastingMac()));
            return track(attachments.attach(new AttachRequest(identifier, List.of(), false, link, false)))
                    .handle((created, failure) -> failure == null ? execute : failed(failure));
        }
        if (command.equals("DEL") && !config.ipam().needsInterface()) {
            detach(); // the address is out of use before the plugin can reassign it
        }
        return CompletableFuture.completedFuture(execute);
    }

    /** The MAC address of an interface that precedes its IP address. It never changes, as a lease is bound to it. */
    private MacAddress lastingMac() throws CniException {
        Optional<MacAddress> present =
                find(request.requiredNamespace(), request.interfaceName()).map(Attachment::mac);
        return mac().or(() -> present).orElseGet(Attachment::randomMac);
    }

    private boolean isWithoutAddress() {
        return managesInterface && config.ipam().isOff();
    }

    /** Whether the agent's allocator holds this interface's addresses. */
    private boolean usesAllocator() {
        return delegate.isEmpty() && !isWithoutAddress();
    }

    /** Adds an interface without addresses and routes, for a virtual machine or a program that configures its own. */
    private CompletionStage<CniResponse> addWithoutAddress() throws CniException {
        if (!requestedAddresses().isEmpty()) {
            throw new CniException(
                    Code.INVALID_CONFIGURATION,
                    "cannot assign " + requestedAddresses() + ": the ipam.type of network \"" + config.name()
                            + "\" is \"none\"; request no address, or use another network");
        }
        InterfaceRequest link = link(List.of(), List.of(), mac());
        CniResult nothing = new CniResult(ImmutableList.of(), ImmutableList.of(), ImmutableList.of(), config.dns());
        return track(attachments.attach(new AttachRequest(identifier, List.of(), false, link, false)))
                .handle((created, failure) ->
                        failure == null ? CniResponse.of(result(link, created, nothing)) : failed(failure));
    }

    private CompletionStage<CniResponse> add() throws CniException {
        AddressControl allocator = attachments.addresses().orElseThrow(IpamClient::unavailable);
        RequestedAddress wanted = requestedAddress(allocator);
        identifiers.add(request.identifier());
        Optional<Inet4Address> configured = config.ipam().gateway();
        if (!managesInterface) {
            return track(attachments.assign(
                            identifier,
                            wanted,
                            request.pod(),
                            request.variables().getOrDefault("CNI_IFNAME", "")))
                    .handle((address, failure) -> failure == null
                            ? CniResponse.of(
                                    allocationResult(address, configured).toJson(config.version()))
                            : failed(failure));
        }
        List<PodRoute> routes =
                config.ipam().routes().orElse(ImmutableList.of(PodRoute.DEFAULT, PodRoute.DEFAULT_IPV6)).stream()
                        .filter(this::hasFamily)
                        .map(route -> route.via(gateway(configured, route.isIpv6())))
                        .toList();
        InterfaceRequest link =
                link(List.of(), selector.inContainer(routes, attachments.ipv6().isPresent()), mac());
        boolean routed = configured.isEmpty() && !attachments.isSecondary();
        return track(attachments.attach(new AttachRequest(identifier, List.of(wanted), routed, link)))
                .handle((created, failure) -> failure == null
                        ? CniResponse.of(result(
                                link,
                                created,
                                allocationResult(created.addresses().get(0), configured.or(created::gateway))))
                        : failed(failure));
    }

    /**
     * Adds an interface with addresses from a delegated IPAM plugin. After a failure, {@code fastdp-cni} calls that
     * plugin with DEL to release them, so the interface must be removed first.
     */
    private CompletionStage<CniResponse> add(String ipamPlugin) throws CniException {
        CniResult ipamResult;
        Optional<MacAddress> mac;
        try {
            ipamResult = NetworkConfig.result(request.ipamResult().orElseThrow());
            if (ipamResult.ipv4().isEmpty()) {
                throw new CniException(
                        Code.OTHER, "Received no usable result from IPAM plugin", "a pod needs an IPv4 address");
            }
            if (config.ipam().needsInterface() && ipamResult.ipv4().stream().anyMatch(attachments::isIsolated)) {
                throw new CniException(
                        Code.INVALID_CONFIGURATION,
                        "cannot assign " + ipamResult.ipv4() + " from the IPAM plugin " + ipamPlugin
                                + ": with --isolate-subnets, an address in a subnet of the agent's range must be known"
                                + " before the interface exists; give the plugin addresses outside that range, or use host-local");
            }
            mac = config.ipam().needsInterface() ? Optional.of(lastingMac()) : mac();
        } catch (CniException e) {
            detach();
            return CompletableFuture.completedFuture(failed(e).withIpamRollback(ipamPlugin, request.input()));
        }
        List<RequestedAddress> addresses = ipamResult.ipv4().stream()
                .<RequestedAddress>map(RequestedAddress.Given::new)
                .toList();
        InterfaceRequest link = link(
                ipamResult.ipv6(),
                selector.inContainer(
                        selector.delegated(ipamResult), !ipamResult.ipv6().isEmpty()),
                mac);
        return track(attachments.attach(new AttachRequest(identifier, addresses, false, link, false)))
                .handle((created, failure) -> failure == null
                        ? CompletableFuture.completedFuture(CniResponse.of(result(link, created, ipamResult)))
                        : finished.thenCompose(ended -> detachAsync())
                                .handle((removed, removalFailure) ->
                                        failed(failure).withIpamRollback(ipamPlugin, request.input())))
                .thenCompose(Function.identity());
    }

    private InterfaceRequest link(List<IpPrefix> ipv6, List<PodRoute> routes, Optional<MacAddress> mac)
            throws CniException {
        return new InterfaceRequest(
                request.container(),
                request.requiredNamespace(),
                List.of(),
                request.interfaceName(),
                Optional.of(identifier),
                Optional.of(config.name()),
                new InterfaceOptions(
                        config.hairpin(), config.mtu(), ipv6, routes, true, mac, attachments.isSecondary()),
                request.pod());
    }

    private Optional<MacAddress> mac() throws CniException {
        try {
            return config.mac().or(request::mac).map(RequestedMacValidator::parse);
        } catch (IllegalArgumentException e) {
            throw config.mac().isPresent()
                    ? new CniException(
                            Code.INVALID_CONFIGURATION, "invalid mac in the configuration: " + e.getMessage(), e)
                    : new CniException(Code.INVALID_ENVIRONMENT, "invalid MAC in CNI_ARGS: " + e.getMessage(), e);
        }
    }

    private <T> CompletableFuture<T> track(Transaction<T> transaction) {
        finished = transaction.finished();
        return CniFutures.limit(transaction, request.timeout().minus(sinceArrival.elapsed()));
    }

    private List<String> requestedAddresses() {
        return config.requestedAddresses().isEmpty() ? request.requestedAddresses() : config.requestedAddresses();
    }

    /** Returns the address that the runtime or the configuration requests, or else a request for any free one. */
    private RequestedAddress requestedAddress(AddressControl allocator) throws CniException {
        List<String> requested = requestedAddresses();
        if (requested.isEmpty()) {
            return new RequestedAddress.Free(config.ipam().subnet());
        }
        try {
            List<String> assigned = requested.stream().map(this::toIpv4).toList();
            if (assigned.stream()
                            .map(each -> each.replaceAll("/.*", ""))
                            .distinct()
                            .count()
                    > 1) {
                throw new IllegalArgumentException("a pod can have only one address"
                        + (attachments.ipv6().isPresent() ? ", from which its IPv6 address is derived" : ""));
            }
            String text = assigned.get(0);
            return new RequestedAddress.Fixed(
                    text.contains("/")
                            ? Cidr.parse(text)
                            : new Cidr(
                                    Cidr.parseAddress(text),
                                    allocator.status().defaultSubnet().prefixLength()),
                    false);
        } catch (IllegalArgumentException e) {
            throw new CniException(Code.INVALID_CONFIGURATION, "cannot assign " + requested + ": " + e.getMessage(), e);
        }
    }

    /** Maps a requested IPv6 address to the IPv4 address from which it is derived. IPv4 addresses are unchanged. */
    private String toIpv4(String requested) {
        if (!requested.contains(":") || attachments.ipv6().isEmpty()) {
            return requested;
        }
        InetAddress address = CniResult.Ip.address(requested.replaceAll("/.*", ""));
        if (!attachments.ipv6().get().isDerived(address)) {
            throw new IllegalArgumentException("an IPv6 address must be in "
                    + attachments.ipv6().get().prefix() + " and end with an IPv4 address");
        }
        return Ipv6Range.ipv4Of(address).getHostAddress();
    }

    private boolean hasFamily(PodRoute route) {
        return route.isIpv6()
                ? attachments.ipv6().isPresent()
                : attachments.ipv6().filter(Ipv6Range::only).isEmpty();
    }

    private Optional<InetAddress> gateway(Optional<Inet4Address> ipv4Gateway, boolean ipv6) {
        return ipv6
                ? attachments.ipv6().flatMap(range -> ipv4Gateway.map(range::derive))
                : ipv4Gateway.map(InetAddress.class::cast);
    }

    private CniResult allocationResult(Cidr address, Optional<Inet4Address> gateway) {
        return new CniResult(
                ImmutableList.of(),
                attachments.ofContainer(address).stream()
                        .map(each -> new CniResult.Ip(each, gateway(gateway, each.isIpv6())))
                        .collect(ImmutableList.toImmutableList()),
                config.ipam().routes().orElse(ImmutableList.of()).stream()
                        .filter(this::hasFamily)
                        .collect(ImmutableList.toImmutableList()),
                config.dns());
    }

    private JsonRecord result(InterfaceRequest pod, Attached created, CniResult ipamResult) {
        Attachment link = created.attachment();
        return new CniResult(
                        ImmutableList.of(
                                new CniResult.Interface(link.hostLink(), "", ""),
                                new CniResult.Interface(
                                        pod.interfaceName(),
                                        link.mac().toString(),
                                        pod.namespace().toString())),
                        ipamResult.ips(),
                        selector.permitted(ipamResult.routes()),
                        ipamResult.dns().isEmpty() ? config.dns() : ipamResult.dns())
                .toJson(config.version(), config.previous().orElse(PreviousResult.NONE));
    }

    /** Rolls back an ADD whose caller disconnected before it received the response. */
    void rollBack() {
        try {
            delete();
            LOG.info("CNI: rolled back the ADD for {} because its caller disconnected", identifier);
        } catch (CniException e) {
            LOG.warn("CNI: cannot roll back the abandoned ADD for {}: {}", identifier, e.text());
        }
    }

    private void delete() throws CniException {
        if (managesInterface) {
            detach();
        }
        if (usesAllocator()) {
            IpamClient addresses = IpamClient.of(attachments);
            for (String each : ipamIdentifiers(addresses)) {
                addresses.release(each);
            }
        }
        identifiers.remove(request.identifier());
    }

    /**
     * Returns the IPAM identifiers that may own this interface's addresses. Those of {@code weave-ipam} include the
     * network's name, which earlier releases omitted.
     */
    private List<String> ipamIdentifiers(IpamClient addresses) throws CniException {
        if (managesInterface) {
            return List.of(identifier);
        }
        List<String> all = new ArrayList<>(List.of(request.identifier()));
        if (config.equals(NetworkConfig.UNREADABLE)) {
            // Without a configuration the network is unknown, so this includes all of them.
            addresses.owners().stream()
                    .filter(each -> each.startsWith(identifier))
                    .forEach(all::add);
        } else {
            all.add(identifier);
        }
        return all;
    }

    /** Removes the interface. Failures are only logged, since the runtime would repeat the call forever. */
    private void detach() throws CniException {
        try {
            CniFutures.await(detachAsync());
        } catch (CniException e) {
            if (e.code() == Code.TRY_AGAIN_LATER) {
                throw e; // the interface may still exist, so its address must not be reassigned
            }
            String name = request.variables().getOrDefault("CNI_IFNAME", "");
            LOG.warn("weave-cni: error removing interface \"{}\": {}", name, e.text());
        }
    }

    private CompletionStage<Boolean> detachAsync() {
        try {
            Optional<NamespaceRef> namespace =
                    request.namespace().filter(path -> Files.exists(Path.of(path.toString())));
            CompletionStage<Boolean> byName = namespace.isPresent()
                    ? attachments.ports().removeInterface(namespace.get(), request.interfaceName(), identifier)
                    : CompletableFuture.completedFuture(false);
            // The interface may have been renamed, or a remaining process may hold a namespace that has no path.
            return byName.thenCompose(removed -> removed
                    ? CompletableFuture.completedFuture(true)
                    : attachments.ports().removeInterfaces(identifier));
        } catch (CniException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Checks only those results of the ADD that nothing but a DEL may remove, because some runtimes recreate a pod
     * after an error. Chained plugins may change the MTU, the routes and the link's alias.
     */
    private void check() throws CniException {
        CniResult created = config.previous()
                .orElseThrow(() -> new CniException(
                        Code.INVALID_CONFIGURATION, "CHECK requires the prevResult of the corresponding ADD"))
                .ofInterface(request.variables().getOrDefault("CNI_IFNAME", ""));
        if (usesAllocator()) {
            requireAllocated(Ipv6Range.assigned(Lists.transform(created.ips(), CniResult.Ip::address)));
        }
        if (managesInterface) {
            NamespaceRef namespace = request.requiredNamespace();
            String name = request.interfaceName();
            PodInterfaceChecker checker = new PodInterfaceChecker(namespace, name);
            for (String bridged : checker.bridgedVeths()) {
                // KubeVirt renames the interface, makes it a bridge's port, and gives its addresses to the guest.
                if (find(namespace, bridged).flatMap(Attachment::identifier).equals(Optional.of(identifier))) {
                    return;
                }
            }
            checker.check(created);
            if (find(namespace, name).filter(this::isOurs).isEmpty()) {
                throw new CniException(
                        Code.OTHER,
                        "container " + identifier + " is not attached to bridge \"" + attachments.bridge() + "\"");
            }
        }
    }

    private Optional<Attachment> find(NamespaceRef namespace, String interfaceName) throws CniException {
        return CniFutures.await(attachments.ports().find(namespace, interfaceName));
    }

    private void requireAllocated(List<Cidr> created) throws CniException {
        IpamClient addresses = IpamClient.of(attachments);
        for (Cidr address : created) {
            List<Cidr> held = new ArrayList<>();
            for (String each : ipamIdentifiers(addresses)) {
                held.addAll(addresses.lookup(each, Optional.of(address.network())));
            }
            if (!held.contains(address) && !(request.pod().isPresent() && attachments.isFixed(address.address()))) {
                throw new CniException(Code.OTHER, address + " is not allocated to container " + identifier);
            }
        }
    }

    private boolean isOurs(Attachment attachment) {
        return attachment.identifier().orElse(identifier).equals(identifier);
    }

    private CniResponse failed(Throwable failure) {
        return CniResponse.failed(config.version(), CniFutures.toCniException(failure));
    }
}
