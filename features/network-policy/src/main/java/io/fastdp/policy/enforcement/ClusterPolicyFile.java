package io.fastdp.policy.enforcement;

import io.fastdp.base.file.AtomicFile;
import io.fastdp.base.retry.RetryTimer;
import io.fastdp.netlink.IoReason;
import io.fastdp.policy.ClusterPolicySources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the cluster policies for an agent that cannot list them. The file has a header with the format version and the
 * policies' stamp, which serves as a checksum, and then one line for each policy. It exists only while the cluster has such
 * policies. Confined to one thread, which never waits for a write.
 */
final class ClusterPolicyFile {
    private static final String FORMAT = "version 1 ";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterPolicyFile.class);

    private final Path path;
    private final Executor background;
    private final LongSupplier nanoClock;
    private final RetryTimer retry = new RetryTimer(Duration.ofSeconds(10), Duration.ofMinutes(5));
    /** The content of the last write, which is in the file if that has succeeded. */
    private ClusterPolicySources written = ClusterPolicySources.NONE;
    /** Completes with whether the last write has succeeded. */
    private CompletableFuture<Boolean> writing = CompletableFuture.completedFuture(true);

    ClusterPolicyFile(Path path, Executor background, LongSupplier nanoClock) {
        this.path = path;
        this.background = background;
        this.nanoClock = nanoClock;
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
            written = found;
        } catch (NoSuchFileException e) {
            LOG.debug("No cluster policies are saved in {}", path);
        } catch (IOException e) {
            LOG.warn("Cannot read {}: {}; starting without it", path, IoReason.of(e));
        }
        return written;
    }

    /** Starts a write if these policies are not saved and no write is under way; to be called regularly. */
    void save(ClusterPolicySources policies) {
        if (!writing.isDone()) {
            return;
        }
        long now = nanoClock.getAsLong();
        boolean wasWritten = writing.join();
        if (wasWritten) {
            retry.succeeded();
        }
        if (wasWritten ? !policies.equals(written) : retry.isDue(now)) {
            retry.attempted(now);
            writing = CompletableFuture.supplyAsync(() -> write(policies, wasWritten), background);
            written = policies;
        }
    }

    private boolean write(ClusterPolicySources policies, boolean logsFailure) {
        try {
            if (policies.lines().isEmpty()) {
                Files.deleteIfExists(path);
            } else {
                AtomicFile.write(path, FORMAT + policies.stamp() + "\n" + String.join("\n", policies.lines()) + "\n");
            }
            return true;
        } catch (IOException e) {
            if (logsFailure) {
                LOG.warn(
                        "Cannot save the cluster policies in {} for an agent that cannot list them; retrying: {}",
                        path,
                        IoReason.of(e));
            }
            return false;
        }
    }
}
