package io.fastdp.netlink;

import static io.fastdp.netlink.MessageFlags.NLM_F_ACK;
import static io.fastdp.netlink.MessageFlags.NLM_F_DUMP;
import static io.fastdp.netlink.MessageFlags.NLM_F_REQUEST;

import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A netlink socket that sends requests to the kernel and reads their replies. Thread-safe: one lock, held from sending
 * a request until its last reply, serialises requests and guards the sequence number. {@link #close} does not take the
 * lock, and aborts a waiting request.
 *
 * <p>Every request asks for an acknowledgement and is read to its end, and an answer counts only if it carries the
 * request's sequence number and our port id. So a late answer, or one to an abandoned request, is never mistaken for
 * that of another request: it is discarded and counted. Each request has a timeout.
 *
 * <p>Replies own their memory and may be kept.
 */
public final class NetlinkSocket implements Closeable {
    /**
     * The kernel answers within the send itself; a longer wait happens only if it holds a lock for long, as when it
     * loads a module.
     */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    /** The errors of a whole batch fit a receive buffer of this size with room to spare. */
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

    private static final int BATCH_MESSAGES = 200;
    /** Fits the send buffer with room to spare, also of a process that may not exceed the system's limit (212992 bytes). */
    private static final int BATCH_BYTES = 128 * 1024;

    private static final int ATTEMPTS = 8;

    /** The pauses before further attempts of a dump, which outlast a burst of changes such as many new links. */
    private static final List<Integer> DUMP_BACKOFF_MILLIS = List.of(0, 0, 0, 0, 10, 20, 40, 80, 160, 320, 640, 1280);

    private final NetlinkTransport transport;
    private final ReplyStream stream;
    /** Held from a request to its last answer; guards {@link #stream} and the transport's send and receive. */
    private final ReentrantLock lock = new ReentrantLock();

    NetlinkSocket(NetlinkTransport transport, Duration timeout, NetlinkObserver observer) {
        this.transport = transport;
        this.stream = new ReplyStream(transport, observer, timeout);
    }

    /** Opens a socket with the default timeout. */
    public static NetlinkSocket open(NetlinkKernel kernel, NetlinkProtocol protocol) throws NetlinkException {
        return open(kernel, protocol, DEFAULT_TIMEOUT, NetlinkObserver.NONE);
    }

    /** Opens a socket with another timeout for each request, or with an observer of its datagrams. */
    public static NetlinkSocket open(
            NetlinkKernel kernel, NetlinkProtocol protocol, Duration timeout, NetlinkObserver observer)
            throws NetlinkException {
        NetlinkTransport transport = kernel.open(protocol);
        return NetlinkCalls.closingOnFailure(transport::close, () -> {
            transport.setReceiveBuffer(RECEIVE_BUFFER_BYTES);
            return new NetlinkSocket(transport, timeout, observer);
        });
    }

    /** The socket's netlink address, which identifies notifications of changes made through it. */
    public int portId() {
        return transport.portId();
    }

    /** How many received messages belonged to no waiting request. */
    public long discarded() {
        return stream.discarded();
    }

    /**
     * Makes a change, or asks for one object.
     *
     * @param operation the operation and its object, for the error message
     * @param request the ACK flag is added here
     * @return the messages before the acknowledgement: the requested object or, with {@code NLM_F_ECHO}, the created
     *     one
     * @throws NetlinkException the kernel's refusal; ETIMEDOUT if no answer came; {@link RepliesLostException} if the outcome
     *     is unknown
     */
    public List<NetlinkMessage> request(String operation, NetlinkMessage request) throws NetlinkException {
        NetlinkMessage asked = request.withFlags(request.flags() | NLM_F_REQUEST | NLM_F_ACK);
        return locked(operation, () -> exchange(operation, asked));
    }

    /** As {@link #request} for a request that changes nothing: it is repeated if its answer was lost. */
    public List<NetlinkMessage> query(String operation, NetlinkMessage request) throws NetlinkException {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                return request(operation, request);
            } catch (RepliesLostException e) {
                // Reading is idempotent; the last attempt below reports the failure.
            }
        }
        return request(operation, request);
    }

    /**
     * Dumps all objects of a kind. The dump is retried with backoff, for about 2.5 s, if the kernel marks it
     * inconsistent, if it was lost, or if it collided with an abandoned one.
     *
     * @param request the DUMP flags are added here
     * @throws NetlinkException the kernel's refusal; ETIMEDOUT if it stopped sending; EAGAIN if the objects changed
     *     during each try
     */
    public List<NetlinkMessage> dump(String operation, NetlinkMessage request) throws NetlinkException {
        NetlinkMessage asked = forDump(request);
        for (int retries = 0; ; retries++) {
            List<NetlinkMessage> objects = new ArrayList<>();
            Optional<NetlinkException> flaw = locked(
                    operation, () -> Optional.ofNullable(new DumpAttempt(stream, operation, objects::add).run(asked)));
            if (flaw.isEmpty()) {
                return objects;
            }
            if (retries == DUMP_BACKOFF_MILLIS.size() || Thread.currentThread().isInterrupted()) {
                throw flaw.get();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(DUMP_BACKOFF_MILLIS.get(retries)));
        }
    }

    /**
     * Like {@link #dump}, for very large tables: no object is kept, and the dump is not retried.
     *
     * @param objects gets each as it arrives, and must not use this socket
     * @throws NetlinkException also if some are missing, or the kernel says that the dump is inconsistent
     */
    public void stream(String operation, NetlinkMessage request, Consumer<NetlinkMessage> objects)
            throws NetlinkException {
        locked(operation, () -> {
            @Nullable NetlinkException flaw = new DumpAttempt(stream, operation, objects).run(forDump(request));
            if (flaw != null) {
                throw flaw;
            }
            return true;
        });
    }

    private static NetlinkMessage forDump(NetlinkMessage request) {
        return request.withFlags((request.flags() & ~NLM_F_ACK) | NLM_F_REQUEST | NLM_F_DUMP);
    }

    /**
     * Makes many changes with few system calls: up to 200 messages a datagram, of which only the last asks for an
     * acknowledgement. Any number of messages may be given; the lock is held throughout.
     *
     * @return which of them failed
     * @throws NetlinkException if the outcome of some is unknown: ETIMEDOUT or {@link RepliesLostException}; those of earlier
     *     datagrams took effect
     */
    public BatchResult batch(String operation, List<NetlinkMessage> requests) throws NetlinkException {
        List<BatchResult.Failure> failures = new ArrayList<>();
        return locked(operation, () -> {
            int from = 0;
            while (from < requests.size()) {
                int to = chunkEnd(requests, from);
                runChunk(operation, requests, from, to, failures);
                from = to;
            }
            return new BatchResult(failures);
        });
    }

    /**
     * Makes changes that take effect all together or not at all, by a protocol with transactions (nfnetlink): the first
     * and the last message frame the others. All go in one datagram.
     *
     * @return empty if all took effect; otherwise the first refusal, of which later ones may be consequences
     * @throws NetlinkException if the outcome is unknown
     */
    public Optional<BatchResult.Failure> attempt(String operation, List<NetlinkMessage> messages)
            throws NetlinkException {
        int last = messages.size() - 2; // only kernels from 6.10 on acknowledge the end of the batch
        return locked(operation, () -> transact(operation, acknowledging(messages, last), last));
    }

    /** Returns the messages as requests, of which only the one at this index asks for an acknowledgement. */
    private static List<NetlinkMessage> acknowledging(List<NetlinkMessage> messages, int index) {
        List<NetlinkMessage> asked = new ArrayList<>(messages.size());
        for (int i = 0; i < messages.size(); i++) {
            int flags = (messages.get(i).flags() & ~NLM_F_ACK) | NLM_F_REQUEST;
            asked.add(messages.get(i).withFlags(i == index ? flags | NLM_F_ACK : flags));
        }
        return asked;
    }

    private Optional<BatchResult.Failure> transact(String operation, List<NetlinkMessage> messages, int last)
            throws NetlinkException {
        int first = stream.send(operation, messages);
        long deadline = stream.deadline();
        while (true) {
            for (NetlinkMessage message : answersToMany(operation, first, messages.size(), deadline)) {
                if (!Acknowledgement.ends(message)) {
                    continue;
                }
                Acknowledgement end = Acknowledgement.of(message);
                int place = message.sequence() - first;
                if (!end.success()) {
                    // The next request discards the answers that follow.
                    return Optional.of(new BatchResult.Failure(place, end.failure(operation)));
                }
                if (place == last) {
                    stream.settled();
                    return Optional.empty();
                }
            }
        }
    }

    /**
     * Reads answers when there may be more refusals than the queue holds. The kernel reports the loss before the queued
     * answers, which include the first refusal.
     */
    private List<NetlinkMessage> answersToMany(String operation, int first, int count, long deadline)
            throws NetlinkException {
        try {
            return stream.answers(operation, first, count, deadline);
        } catch (RepliesLostException lost) {
            try {
                return stream.answers(operation, first, count, System.nanoTime());
            } catch (NetlinkException e) {
                throw e.is(Errno.ETIMEDOUT) ? lost : e;
            }
        }
    }

    private List<NetlinkMessage> exchange(String operation, NetlinkMessage request) throws NetlinkException {
        int sequence = stream.send(operation, List.of(request));
        long deadline = stream.deadline();
        List<NetlinkMessage> replies = new ArrayList<>();
        while (true) {
            for (NetlinkMessage message : stream.answers(operation, sequence, 1, deadline)) {
                if (Acknowledgement.ends(message)) {
                    stream.settled();
                    Acknowledgement.of(message).throwIfFailed(operation);
                    return replies;
                }
                replies.add(message);
            }
        }
    }

    private static int chunkEnd(List<NetlinkMessage> requests, int from) {
        int bytes = 0;
        int to = from;
        while (to < requests.size() && to - from < BATCH_MESSAGES) {
            bytes += requests.get(to).alignedLength();
            if (bytes > BATCH_BYTES && to > from) {
                break;
            }
            to++;
        }
        return to;
    }

    /** One datagram of a batch: {@code from} inclusive to {@code to} exclusive. */
    private void runChunk(
            String operation, List<NetlinkMessage> requests, int from, int to, List<BatchResult.Failure> failures)
            throws NetlinkException {
        List<NetlinkMessage> chunk = acknowledging(requests.subList(from, to), to - from - 1);
        int first = stream.send(operation, chunk);
        long deadline = stream.deadline();
        boolean done = false;
        while (!done) {
            for (NetlinkMessage message : stream.answers(operation, first, chunk.size(), deadline)) {
                int place = message.sequence() - first;
                if (Acknowledgement.ends(message)) {
                    done |= place == chunk.size() - 1;
                    note(operation, from + place, requests.size(), Acknowledgement.of(message), failures);
                }
            }
        }
        stream.settled();
    }

    private static void note(
            String operation, int index, int size, Acknowledgement end, List<BatchResult.Failure> failures) {
        if (!end.success()) {
            String item = operation + " (" + (index + 1) + " of " + size + ")";
            failures.add(new BatchResult.Failure(index, end.failure(item)));
        }
    }

    private <T> T locked(String operation, NetlinkCalls.Call<T> exchange) throws NetlinkException {
        if (lock.isHeldByCurrentThread()) {
            throw new IllegalStateException(operation + ": the answers to another request are being read");
        }
        lock.lock();
        try {
            return NetlinkCalls.decoding(operation, exchange);
        } finally {
            lock.unlock();
        }
    }

    /** Ends a request that is waiting, with {@link NetlinkClosedException}. Idempotent. */
    @Override
    public void close() {
        transport.close();
    }
}
