package io.fastdp.cni;

import com.google.common.base.Stopwatch;
import io.fastdp.base.concurrent.Transaction;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.AttachmentService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The arguments and the deadline of one CNI ADD, DEL or CHECK. Thread-safe. */
final class ContainerCall {
    final AttachmentService attachments;
    final RuntimeIdentifiers identifiers;
    final CniRequest request;
    final NetworkConfig config;

    /** The IPAM identifier under which this interface's addresses are allocated. */
    final String identifier;

    /** The call may be queued behind others for its container. */
    private final Stopwatch sinceArrival = Stopwatch.createStarted();

    private volatile CompletionStage<Void> finished = CompletableFuture.completedFuture(null);

    ContainerCall(
            AttachmentService attachments, RuntimeIdentifiers identifiers, CniRequest request, NetworkConfig config)
            throws CniException {
        this.attachments = attachments;
        this.identifiers = identifiers;
        this.request = request;
        this.config = config;
        this.identifier =
                request.isIpamOnly() ? CniRequest.identifier(request.identifier(), config) : request.identifier();
    }

    /** Answers with the transaction's result, or with its failure. */
    <T> CompletionStage<CniResponse> respond(Transaction<T> transaction, Function<T, CniResponse> onSuccess) {
        return track(transaction)
                .handle((result, failure) -> failure == null ? onSuccess.apply(result) : failed(failure));
    }

    /** Gives a transaction the call's deadline. */
    <T> CompletableFuture<T> track(Transaction<T> transaction) {
        finished = transaction.finished();
        return CniFutures.limit(transaction, request.timeout().minus(sinceArrival.elapsed()));
    }

    /** Completes when the transaction has finished, including any rollback. */
    CompletionStage<Void> finished() {
        return finished;
    }

    List<String> requestedAddresses() {
        return config.requestedAddresses().isEmpty() ? request.requestedAddresses() : config.requestedAddresses();
    }

    /** What the ADD has returned for this interface. */
    CniResult resultOfAdd() throws CniException {
        return config.previous()
                .orElseThrow(() -> new CniException(
                        Code.INVALID_CONFIGURATION, "CHECK requires the prevResult of the corresponding ADD"))
                .ofInterface(request.uncheckedInterfaceName());
    }

    /** Forgets that a runtime has attached the container. */
    void forget() throws CniException {
        identifiers.remove(request.identifier());
    }

    CniResponse failed(Throwable failure) {
        return CniResponse.failed(config.version(), CniFutures.toCniException(failure));
    }
}
