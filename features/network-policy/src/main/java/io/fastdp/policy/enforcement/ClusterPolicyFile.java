package io.fastdp.policy.enforcement;

import io.fastdp.base.file.AtomicFile;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.retry.Backoff;
import io.fastdp.policy.ClusterPolicySources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the cluster policies for an agent that cannot list them. The file has a header with the format version and the
 * policies' stamp, which serves as a checksum, and then one line for each policy. It exists only while the cluster has such
 * policies. Called by one thread; it writes on the thread {@code fastdp-policy-file}.
 */
final class ClusterPolicyFile implements AutoCloseable {
    private static final String FORMAT = "version 1 ";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterPolicyFile.class);

    private final Path path;
    private final DeferredWriter writer = new DeferredWriter(
            DeferredWriter.thread("fastdp-policy-file"),
            new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(5)),
            this::write);

    /** The policies that are in the file, or will be after the next write. */
    private volatile ClusterPolicySources newest = ClusterPolicySources.NONE;

    /** Confined to the writer's thread. */
    private boolean isFailing;

    ClusterPolicyFile(Path path) {
        this.path = path;
    }

    /** Returns what the previous agent has saved; no policies if the file is missing or unusable. Blocks. */
    ClusterPolicySources read() {
        try {
            List<String> lines = Files.readAllLines(path);
            ClusterPolicySources found =
                    new ClusterPolicySources(lines.stream().skip(1).toList());
            if (lines.indexOf(FORMAT + found.stamp()) != 0) {
                throw new IOException("it is damaged, or has an unknown format");
            }
            newest = found;
        } catch (NoSuchFileException e) {
            LOG.debug("No cluster policies are saved in {}", path);
        } catch (IOException e) {
            LOG.warn("Cannot read {}: {}; starting without it", path, IoReason.of(e));
        }
        return newest;
    }

    /** Schedules a write if the policies have changed. */
    void save(ClusterPolicySources policies) {
        if (!policies.equals(newest)) {
            newest = policies;
            writer.saveWithin(Duration.ZERO);
        }
    }

    private boolean write() {
        ClusterPolicySources policies = newest;
        try {
            if (policies.lines().isEmpty()) {
                Files.deleteIfExists(path);
            } else {
                AtomicFile.write(path, FORMAT + policies.stamp() + "\n" + String.join("\n", policies.lines()) + "\n");
            }
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn(
                        "Cannot save the cluster policies in {} for an agent that cannot list them; retrying: {}",
                        path,
                        IoReason.of(e));
            }
            isFailing = true;
        }
        return !isFailing;
    }

    @Override
    public void close() {
        writer.close();
    }
}
