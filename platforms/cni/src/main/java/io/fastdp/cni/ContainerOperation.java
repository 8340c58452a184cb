package io.fastdp.cni;

import io.fastdp.controller.attach.AttachmentService;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes one CNI ADD, DEL or CHECK for a container, in the {@link CniMode} that its network has. Used once. */
final class ContainerOperation {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerOperation.class);

    private final ContainerCall call;
    private final CniMode mode;

    ContainerOperation(
            AttachmentService attachments, RuntimeIdentifiers identifiers, CniRequest request, NetworkConfig config)
            throws CniException {
        call = new ContainerCall(attachments, identifiers, request, config);
        mode = modeOf(call);
    }

    private static CniMode modeOf(ContainerCall call) {
        if (call.request.isIpamOnly()) {
            return new AllocationOnlyMode(call, new AllocatedAddress(call));
        }
        ContainerInterface device = new ContainerInterface(call);
        Optional<String> plugin = call.config.ipam().delegate();
        if (plugin.isPresent()) {
            return new DelegatedMode(call, device, plugin.get());
        }
        return call.config.ipam().isOff()
                ? new NoAddressMode(call, device)
                : new OwnAddressMode(call, device, new AllocatedAddress(call));
    }

    /** Runs the command. Failures are reported in the response; the stage only fails on an internal error. */
    CompletionStage<CniResponse> run(CniCommand command) {
        try {
            return switch (command) {
                case ADD -> mode.add();
                case DEL -> CompletableFuture.completedFuture(mode.delete());
                case CHECK -> CompletableFuture.completedFuture(mode.check());
                case STATUS, GC, VERSION -> throw new IllegalArgumentException(command + " concerns no container");
            };
        } catch (CniException e) {
            return CompletableFuture.completedFuture(call.failed(e));
        }
    }

    /** Completes when the operation has finished, including any rollback. */
    CompletionStage<Void> finished() {
        return call.finished();
    }

    /** Rolls back an ADD whose caller disconnected before it received the response. */
    void rollBack() {
        try {
            mode.rollBack();
            LOG.info("CNI: rolled back the ADD for {} because its caller disconnected", call.identifier);
        } catch (CniException e) {
            LOG.warn("CNI: cannot roll back the abandoned ADD for {}: {}", call.identifier, e.text());
        }
    }
}
