package io.fastdp.cni;

import com.google.common.collect.ImmutableList;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.AttachRequest;
import io.fastdp.controller.attach.GuestPort;
import io.fastdp.controller.attach.InterfaceRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** An interface without addresses and routes, for a virtual machine or a program that configures its own. */
record NoAddressMode(ContainerCall call, ContainerInterface device) implements CniMode {
    @Override
    public CompletionStage<CniResponse> add() throws CniException {
        device.validateAdd();
        if (!call.requestedAddresses().isEmpty()) {
            throw new CniException(
                    Code.INVALID_CONFIGURATION,
                    "cannot assign " + call.requestedAddresses() + ": the ipam.type of network \"" + call.config.name()
                            + "\" is \"none\"; request no address, or use another network");
        }
        InterfaceRequest plain = device.link(List.of(), List.of(), device.mac());
        InterfaceRequest link = device.mac().isPresent() ? plain.forGuest(GuestPort.Role.MAC_ONLY) : plain;
        CniResult nothing =
                new CniResult(ImmutableList.of(), ImmutableList.of(), ImmutableList.of(), call.config.dns());
        return call.respond(
                call.attachments.attach(AttachRequest.withoutAddress(call.identifier, link)),
                created -> device.response(link, created, nothing));
    }

    @Override
    public CniResponse delete() throws CniException {
        device.detach();
        call.forget();
        return CniResponse.EMPTY;
    }

    @Override
    public CniResponse check() throws CniException {
        device.validate();
        device.check(call.resultOfAdd());
        return CniResponse.EMPTY;
    }
}
