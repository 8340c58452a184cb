package io.fastdp.netlink;

import static io.fastdp.netlink.MessageFlags.NLM_F_DUMP_INTR;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one netlink dump request and reads all its replies. It tells the caller whether the dump must be repeated, for
 * example because the table changed while it was read. Only the holder of {@link NetlinkSocket}'s lock may use it.
 */
final class DumpAttempt {
    private final ReplyStream stream;
    private final String operation;
    private final Consumer<NetlinkMessage> objects;
    private boolean interrupted;
    private @Nullable Acknowledgement end;

    /** @param objects gets each object as it arrives */
    DumpAttempt(ReplyStream stream, String operation, Consumer<NetlinkMessage> objects) {
        this.stream = stream;
        this.operation = operation;
        this.objects = objects;
    }

    /**
     * Sends the request and reads the objects.
     *
     * @return the reason to try the dump again; null if it is complete
     * @throws NetlinkException any other failure
     */
    @Nullable
    NetlinkException run(NetlinkMessage request) throws NetlinkException {
        int sequence = stream.send(operation, List.of(request));
        Acknowledgement status;
        try {
            status = collect(sequence);
        } catch (RepliesLostException e) {
            return e;
        }
        if (status.is(Errno.EBUSY)) {
            return status.failure(operation);
        }
        stream.settled();
        status.throwIfFailed(operation);
        return interrupted ? new NetlinkException(operation + ": changed while being read", Errno.EAGAIN) : null;
    }

    private Acknowledgement collect(int sequence) throws NetlinkException {
        while (end == null) {
            // Each datagram extends the deadline: a dump may be long, but not stall.
            stream.answers(operation, sequence, 1, stream.deadline()).forEach(this::take);
        }
        return end;
    }

    private void take(NetlinkMessage message) {
        // An error has no such flag; the same bit of its flags is not used.
        interrupted |= message.has(NLM_F_DUMP_INTR);
        if (Acknowledgement.ends(message)) {
            end = Acknowledgement.of(message);
        } else {
            objects.accept(message);
        }
    }
}
