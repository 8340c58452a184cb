package io.fastdp.diagnostics.bundle;

import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * The archive that {@code fastdp bundle} creates for a bug report. Collects its parts in parallel with timeouts, and
 * writes them with secrets removed. Used once, by one thread.
 */
public final class SupportBundle {
    /** The maximum number of bytes kept of a command's output. */
    static final int MAX_PART_SIZE = 8 * 1024 * 1024;

    private static final int THREADS = 4;
    private static final String FOLDER = "fastdp-bundle/";

    private final Duration partTimeout;
    private final Duration totalTimeout;
    private final Consumer<String> progress;
    private final SecretRedactor redactor = new SecretRedactor();
    private final List<Collected> gathered = new ArrayList<>();

    private record Collected(BundlePart part, Optional<String> text, String reason) {}

    /**
     * Creates an empty bundle.
     *
     * @param partTimeout the timeout of one part
     * @param totalTimeout the timeout of all parts together
     * @param progress receives one line for each part
     */
    public SupportBundle(Duration partTimeout, Duration totalTimeout, Consumer<String> progress) {
        this.partTimeout = partTimeout;
        this.totalTimeout = totalTimeout;
        this.progress = progress;
    }

    /** Redacts these values wherever they occur. */
    public void redact(Collection<String> values) {
        values.forEach(redactor::addSecret);
    }

    /** Redacts the secrets that occur in these settings; the settings are not added to the bundle. */
    public void redactSecretsOf(String settings) {
        redactor.learn(settings);
    }

    /** Reads all parts, several at once. */
    public void collect(List<BundlePart> parts) throws InterruptedException {
        long deadline = System.nanoTime() + totalTimeout.toNanos();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, Threads.named("fastdp-bundle"));
        List<Future<String>> texts = new ArrayList<>();
        parts.forEach(part -> texts.add(threads.submit(() -> part.source().read(partTimeout))));
        for (int i = 0; i < parts.size(); i++) {
            Collected next = gathered(parts.get(i), texts.get(i), deadline - System.nanoTime());
            gathered.add(next);
            progress.accept((i + 1) + "/" + parts.size() + " " + parts.get(i).name()
                    + (next.text().isPresent() ? "" : ": " + firstLine(next.reason())));
        }
        threads.shutdownNow();
        gathered.stream()
                .filter(it -> it.part().config())
                .forEach(it -> it.text().ifPresent(redactor::learn));
    }

    private static Collected gathered(BundlePart part, Future<String> text, long nanos) throws InterruptedException {
        try {
            return new Collected(part, Optional.of(plain(text.get(Math.max(0, nanos), TimeUnit.NANOSECONDS))), "");
        } catch (TimeoutException e) {
            return new Collected(part, Optional.empty(), "the bundle timed out before it was collected");
        } catch (ExecutionException e) {
            return new Collected(part, Optional.empty(), Futures.message(e));
        }
    }

    /** Undoes optional JSON escapes, whose digits would hide an address that follows them from the anonymizer. */
    private static String plain(String text) {
        return text.replace("\\u003e", ">").replace("\\u003c", "<").replace("\\u0026", "&");
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }

    /** The number of parts that were collected successfully. */
    public long collectedCount() {
        return gathered.stream().filter(it -> it.text().isPresent()).count();
    }

    /**
     * Writes the archive.
     *
     * @param about the header of {@code contents.txt}, above the list of parts
     * @param names if present, addresses and names are anonymized, including these names
     */
    public void write(OutputStream out, String about, Optional<List<String>> names) throws IOException {
        Optional<Anonymizer> anonymizer = names.map(Anonymizer::new);
        anonymizer.ifPresent(it -> gathered.forEach(part -> part.text().ifPresent(it::learn)));
        StringBuilder contents = new StringBuilder(about).append('\n');
        try (TarGzWriter archive = new TarGzWriter(out, Instant.now())) {
            for (Collected each : gathered) {
                String name = each.part().name();
                if (each.text().isPresent()) {
                    archive.add(
                            FOLDER + name, clean(each.text().get(), each.part().config(), anonymizer));
                    contents.append(name + "\n");
                } else {
                    contents.append(name + " is missing: " + each.reason().strip() + "\n");
                }
            }
            archive.add(FOLDER + "contents.txt", clean(contents.toString(), false, anonymizer));
        }
    }

    private String clean(String text, boolean config, Optional<Anonymizer> anonymizer) {
        String clean = redactor.redact(text, config);
        return anonymizer.map(it -> it.anonymize(clean)).orElse(clean);
    }
}
