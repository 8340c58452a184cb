package io.fastdp.policy.dns;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.firewall.table.PacketChannel;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.log.LoggedPacket;
import io.fastdp.netlink.log.PacketLog;
import io.fastdp.netlink.queue.PacketQueue;
import io.fastdp.policy.names.DnsAnswer;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Passes the DNS answers that the kernel copies to a learner, and releases held packets once the learner has seen all
 * earlier answers. The kernel copies an answer before the pod gets it, so the answer that a held packet depends on is
 * always among those. The listener runs three threads, and its methods are for a fourth.
 */
public final class AnswerListener implements Closeable {
    /** The largest bursts of eight pods fit into these two buffers at once; the rules limit each pod's rate. */
    private static final int COPY_BUFFER_BYTES = 8 << 20;

    private static final int QUEUE_CAPACITY = 8192;
    /** Bounds the wait of held packets while answers arrive as fast as they are read. */
    private static final int MAX_READS_PER_BATCH = 256;

    private static final Duration IDLE = Duration.ofHours(1);

    private record Held(PacketQueue queue, int newest) {}

    private final NetlinkKernel kernel;
    private final PacketLog copies;
    private final Consumer<List<DnsAnswer>> learner;
    private final StreamTerminator terminator;
    private final AnswerDecoder decoder;
    private final AtomicReference<Optional<Held>> held = new AtomicReference<>(Optional.empty());
    private final List<Thread> threads = new ArrayList<>();
    private Optional<PacketQueue> queue = Optional.empty();

    private AnswerListener(NetlinkKernel kernel, PacketLog copies, Consumer<List<DnsAnswer>> learner) {
        this.kernel = kernel;
        this.copies = copies;
        this.learner = learner;
        this.terminator = new StreamTerminator(kernel);
        this.decoder = new AnswerDecoder(terminator::request);
    }

    /**
     * Starts to read copies.
     *
     * @param learner returns when the kernel's sets have the addresses, or when its thread is interrupted
     */
    public static AnswerListener start(NetlinkKernel kernel, Consumer<List<DnsAnswer>> learner)
            throws NetlinkException {
        AnswerListener listener = new AnswerListener(
                kernel,
                PacketLog.openUnbatched(kernel, PacketChannel.DNS_ANSWERS.number(), COPY_BUFFER_BYTES),
                learner);
        listener.run("fastdp-dns-answers", "Reading DNS answers for network policies", listener::readCopies);
        listener.run("fastdp-dns-resets", "Ending unreadable DNS connections", listener.terminator::terminateRequested);
        return listener;
    }

    /** Starts to read the queue, unless that is done already. */
    public void startHolding() throws NetlinkException {
        if (queue.isEmpty()) {
            PacketQueue opened = PacketQueue.open(kernel, PacketChannel.HELD_PACKETS.number(), QUEUE_CAPACITY);
            queue = Optional.of(opened);
            run("fastdp-held-packets", "Reading the packets that wait for DNS answers", () -> readQueue(opened));
        }
    }

    public boolean isHolding() {
        return queue.isPresent();
    }

    private void run(String thread, String activity, ReceiveLoop.Step step) {
        threads.add(Threads.start(thread, () -> ReceiveLoop.run(activity, NetlinkClosedException.class, step)));
    }

    private void readQueue(PacketQueue from) throws NetlinkException {
        OptionalInt newest = from.receive(IDLE);
        if (newest.isPresent()) {
            held.set(Optional.of(new Held(from, newest.getAsInt())));
            copies.wake();
        }
    }

    private void readCopies() throws NetlinkException {
        Optional<Held> waiting = held.getAndSet(Optional.empty());
        try {
            List<DnsAnswer> answers = new ArrayList<>();
            List<LoggedPacket> packets = copies.receive(waiting.isPresent() ? Duration.ZERO : IDLE);
            decoder.startBatch(System.nanoTime());
            for (int reads = 1; !packets.isEmpty(); reads++) {
                packets.forEach(packet -> answers.addAll(decoder.decode(packet.octets())));
                packets = reads < MAX_READS_PER_BATCH ? copies.receive(Duration.ZERO) : List.of();
            }
            if (!answers.isEmpty()) {
                learner.accept(answers);
            }
        } finally {
            if (waiting.isPresent()) {
                waiting.get().queue().repeatUpTo(waiting.get().newest());
            }
        }
    }

    @Override
    public void close() {
        copies.close();
        queue.ifPresent(PacketQueue::close);
        threads.forEach(Thread::interrupt);
    }
}
