package io.fastdp.cni;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The mode of {@code weave-ipam}: an address for an interface that another plugin makes. */
record AllocationOnlyMode(ContainerCall call, AllocatedAddress address) implements CniMode {
    @Override
    public CompletionStage<CniResponse> add() throws CniException {
        return call.respond(
                call.attachments.assign(
                        call.identifier, address.prepare(), call.request.pod(), call.request.uncheckedInterfaceName()),
                assigned -> CniResponse.of(
                        address.result(assigned, call.config.ipam().gateway()).toJson(call.config.version())));
    }

    @Override
    public CniResponse delete() throws CniException {
        address.release(owners());
        call.forget();
        return CniResponse.EMPTY;
    }

    @Override
    public CniResponse check() throws CniException {
        address.check(call.resultOfAdd(), owners());
        return CniResponse.EMPTY;
    }

    /** The IPAM identifiers that may have the address. Earlier releases omitted the network's name. */
    private List<String> owners() throws CniException {
        List<String> all = new ArrayList<>(List.of(call.request.identifier()));
        if (call.config.equals(NetworkConfig.UNREADABLE)) {
            // Without a configuration the network is unknown, so this includes all of them.
            IpamClient.of(call.attachments).owners().stream()
                    .filter(each -> each.startsWith(call.identifier))
                    .forEach(all::add);
        } else {
            all.add(call.identifier);
        }
        return all;
    }
}
