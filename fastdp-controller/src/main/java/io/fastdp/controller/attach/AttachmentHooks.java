package io.fastdp.controller.attach;

import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The steps that other parts of the agent add to the work of the {@link AttachmentService}. None may block. Immutable.
 *
 * @param fixedAddresses decides the addresses of pods before the allocator is asked
 * @param releaseReservation ends the {@linkplain AttachmentService#reservationOf reservation} of an address before it is
 *     exposed
 * @param admissions run in this order once a container has its interface
 */
public record AttachmentHooks(
        Optional<FixedAddressSource> fixedAddresses,
        Function<Inet4Address, CompletionStage<?>> releaseReservation,
        List<Admission> admissions) {
    public static final AttachmentHooks NONE =
            new AttachmentHooks(Optional.empty(), CompletableFuture::completedFuture, List.of());

    /**
     * Delays a new container until it may use the network. If the check fails, the attachment is rolled back.
     *
     * @param subject what the container waits for, in the message of a timeout
     */
    public record Admission(String subject, Function<Attachment, CompletionStage<?>> check) {}

    public AttachmentHooks {
        admissions = List.copyOf(admissions);
    }

    public AttachmentHooks withFixedAddresses(FixedAddressSource source) {
        return new AttachmentHooks(Optional.of(source), releaseReservation, admissions);
    }

    public AttachmentHooks withReservations(Function<Inet4Address, CompletionStage<?>> release) {
        return new AttachmentHooks(fixedAddresses, release, admissions);
    }

    /** Adds an {@link Admission} after the present ones. */
    public AttachmentHooks withAdmission(String subject, Function<Attachment, CompletionStage<?>> check) {
        List<Admission> all = new ArrayList<>(admissions);
        all.add(new Admission(subject, check));
        return new AttachmentHooks(fixedAddresses, releaseReservation, all);
    }
}
