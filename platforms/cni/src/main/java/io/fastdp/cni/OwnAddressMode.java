package io.fastdp.cni;

import io.fastdp.controller.attach.AttachRequest;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.controller.attach.RequestedAddress;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The usual mode: an interface with an address from the agent's allocator. */
record OwnAddressMode(ContainerCall call, ContainerInterface device, AllocatedAddress address) implements CniMode {
    @Override
    public CompletionStage<CniResponse> add() throws CniException {
        device.validateAdd();
        List<RequestedAddress> wanted = List.of(address.prepare());
        List<PodRoute> routes = device.routes()
                .inContainer(address.routes(), call.attachments.ipv6().isPresent());
        InterfaceRequest link = device.link(List.of(), routes, device.mac());
        Optional<Inet4Address> gateway = call.config.ipam().gateway();
        AttachRequest attach = gateway.isPresent() || call.attachments.isSecondary()
                ? AttachRequest.unrouted(call.identifier, wanted, link)
                : AttachRequest.viaBridge(call.identifier, wanted, link);
        return call.respond(
                call.attachments.attach(attach),
                created -> device.response(
                        link, created, address.result(created.addresses().get(0), gateway.or(created::gateway))));
    }

    @Override
    public CniResponse delete() throws CniException {
        device.detach();
        address.release(List.of(call.identifier));
        call.forget();
        return CniResponse.EMPTY;
    }

    @Override
    public CniResponse check() throws CniException {
        device.validate();
        CniResult created = call.resultOfAdd();
        address.check(created, List.of(call.identifier));
        device.check(created);
        return CniResponse.EMPTY;
    }
}
