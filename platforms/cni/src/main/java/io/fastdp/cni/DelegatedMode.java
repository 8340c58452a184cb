package io.fastdp.cni;

import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.AttachRequest;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.netlink.MacAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An interface with addresses from another IPAM plugin, such as {@code host-local}. Each call arrives twice. The first answer
 * has {@code fastdp-cni} run that plugin on the host, where its files are, and repeat the call with the plugin's result.
 */
record DelegatedMode(ContainerCall call, ContainerInterface device, String plugin) implements CniMode {
    @Override
    public CompletionStage<CniResponse> add() throws CniException {
        device.validateAdd();
        if (call.request.hasIpamResult()) {
            return addAddresses();
        }
        if (!call.config.ipam().needsInterface()) {
            return CompletableFuture.completedFuture(runPlugin());
        }
        InterfaceRequest link = device.link(List.of(), List.of(), Optional.of(device.lastingMac()));
        return call.respond(
                call.attachments.attach(AttachRequest.withoutAddress(call.identifier, link)), created -> runPlugin());
    }

    @Override
    public CniResponse delete() throws CniException {
        if (!call.request.hasIpamResult()) {
            if (!call.config.ipam().needsInterface()) {
                device.detach(); // the address is out of use before the plugin can reassign it
            }
            return runPlugin();
        }
        rollBack();
        call.request.ipamResult(); // throws if the plugin failed
        return CniResponse.EMPTY;
    }

    @Override
    public CniResponse check() throws CniException {
        device.validate();
        if (!call.request.hasIpamResult()) {
            return runPlugin();
        }
        call.request.ipamResult(); // throws if the plugin failed
        device.check(call.resultOfAdd());
        return CniResponse.EMPTY;
    }

    @Override
    public void rollBack() throws CniException {
        device.detach();
        call.forget();
    }

    private CniResponse runPlugin() {
        return CniResponse.execute(plugin, call.request.input());
    }

    /**
     * Adds an interface with addresses from a delegated IPAM plugin. After a failure, {@code fastdp-cni} calls that
     * plugin with DEL to release them, so the interface must be removed first.
     */
    private CompletionStage<CniResponse> addAddresses() throws CniException {
        CniResult ipamResult;
        Optional<MacAddress> mac;
        try {
            ipamResult = NetworkConfig.result(call.request.ipamResult().orElseThrow());
            if (ipamResult.ipv4().isEmpty()) {
                throw new CniException(
                        Code.OTHER, "Received no usable result from IPAM plugin", "a pod needs an IPv4 address");
            }
            if (call.config.ipam().needsInterface()
                    && ipamResult.ipv4().stream().anyMatch(call.attachments::isIsolated)) {
                throw new CniException(
                        Code.INVALID_CONFIGURATION,
                        "cannot assign " + ipamResult.ipv4() + " from the IPAM plugin " + plugin
                                + ": with --isolate-subnets, an address in a subnet of the agent's range must be known"
                                + " before the interface exists; give the plugin addresses outside that range, or use host-local");
            }
            mac = call.config.ipam().needsInterface() ? Optional.of(device.lastingMac()) : device.mac();
        } catch (CniException e) {
            device.detach();
            return CompletableFuture.completedFuture(call.failed(e).withIpamRollback(plugin, call.request.input()));
        }
        List<RequestedAddress> addresses = ipamResult.ipv4().stream()
                .<RequestedAddress>map(RequestedAddress.Given::new)
                .toList();
        InterfaceRequest link = device.link(
                ipamResult.ipv6(),
                device.routes()
                        .inContainer(
                                device.routes().delegated(ipamResult),
                                !ipamResult.ipv6().isEmpty()),
                mac);
        return call.track(call.attachments.attach(AttachRequest.asGiven(call.identifier, addresses, link)))
                .handle((created, failure) -> failure == null
                        ? CompletableFuture.completedFuture(device.response(link, created, ipamResult))
                        : call.finished()
                                .thenCompose(ended -> device.detachAsync())
                                .handle((removed, removalFailure) ->
                                        call.failed(failure).withIpamRollback(plugin, call.request.input())))
                .thenCompose(Function.identity());
    }
}
