package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads the call stacks that {@code scripts/lab --profile} samples from outside user-mode Linux. They show the guest kernel's
 * CPU time without the host's, which is most of a system call there. The kernel's modules must have been loaded before.
 */
final class KernelProfile {
    /** As in {@code scripts/lab}. */
    static final long NANOS_PER_SAMPLE = 250_000;

    /** How long a sample may take to reach the file. */
    private static final Duration DELAY = Duration.ofMillis(20);

    /** The entry points of AES-GCM and ChaCha20-Poly1305, with all that they call. */
    private static final Pattern CIPHER = Pattern.compile(
            "crypto_aead_..crypt|rfc4106|crypto_gcm|seqiv|authenc|echainiv|aes_|ghash|gf128|chacha20|poly1305");

    /** Where a node's work on packets begins: system calls, software interrupts, work queues, and WireGuard's NAPI thread. */
    private static final Pattern NETWORK = Pattern.compile(
            "^sock_|sys_.*mmsg|net_[rt]x_action|tasklet_action|process_scheduled_works|wg_packet|ip_list_rcv|ip_rcv");

    // From linux/perf_event.h
    private static final int RECORD_LOST = 2;
    private static final int RECORD_SAMPLE = 9;
    private static final long CONTEXT_USER = -512;
    private static final int HEADER_BYTES = 8;
    private static final int FILE_HEADER_BYTES = 16;

    private final Path file = Environment.results().resolve("profile");
    private final NavigableMap<Long, String> symbols = new TreeMap<>();
    private final Set<String> cipher = new HashSet<>();
    private final Set<String> network = new HashSet<>();
    private long position = FILE_HEADER_BYTES;

    KernelProfile() throws IOException {
        Need.PROFILER.assertDeclared();
        assertThat(file)
                .as("the output of perf, whose errors are in profile.log")
                .isNotEmptyFile();
        for (String line : Files.readAllLines(Path.of("/proc/kallsyms"))) {
            List<String> fields = Splitter.on(' ').limit(3).splitToList(line);
            symbols.put(Long.parseUnsignedLong(fields.get(0), 16), fields.get(2));
        }
        symbols.values().stream().filter(CIPHER.asPredicate()).forEach(cipher::add);
        symbols.values().stream().filter(NETWORK.asPredicate()).forEach(network::add);
    }

    /** Discards the samples so far. */
    void skip() throws IOException {
        read(sample -> {});
    }

    /** Counts the new samples of network code by the function that was running, without those in a cipher. */
    Multiset<String> take() throws IOException {
        Multiset<String> running = HashMultiset.create();
        int losses = read(sample -> function(sample.asLongBuffer()).ifPresent(running::add));
        assertThat(losses).as("times that perf has lost samples").isZero();
        return running;
    }

    /** Returns the number of gaps among the samples. */
    private int read(Consumer<ByteBuffer> samples) throws IOException {
        Await.pause(DELAY);
        ByteBuffer records;
        // The guest's page cache would keep the file's last page incomplete, unless the file is opened anew.
        try (FileChannel channel = FileChannel.open(file)) {
            records = ByteBuffer.wrap(Channels.newInputStream(channel.position(position))
                            .readNBytes(Math.toIntExact(channel.size() - position)))
                    .order(ByteOrder.nativeOrder());
        }
        int losses = 0;
        while (records.remaining() >= HEADER_BYTES) {
            int start = records.position();
            int size = Short.toUnsignedInt(records.getShort(start + HEADER_BYTES - Short.BYTES));
            if (size < HEADER_BYTES || size > records.remaining()) {
                break;
            }
            int type = records.getInt(start);
            if (type == RECORD_SAMPLE) {
                samples.accept(records.slice(start, size).order(ByteOrder.nativeOrder()));
            }
            losses += type == RECORD_LOST ? 1 : 0;
            records.position(start + size);
        }
        position += records.position();
        return losses;
    }

    private Optional<String> function(LongBuffer sample) {
        List<String> stack = new ArrayList<>();
        boolean isInStack = false;
        while (sample.hasRemaining()) {
            long address = sample.get();
            if (isInStack) {
                stack.add(
                        address < symbols.firstKey() || address > symbols.lastKey()
                                ? ""
                                : symbols.floorEntry(address).getValue());
            }
            isInStack |= address == CONTEXT_USER;
        }
        // An address without a symbol is in the host's C library, through which the guest makes system calls.
        return stack.stream()
                .findFirst()
                .filter(name -> !name.isEmpty()
                        && Collections.disjoint(cipher, stack)
                        && !Collections.disjoint(network, stack));
    }
}
