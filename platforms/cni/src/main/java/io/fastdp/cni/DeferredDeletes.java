package io.fastdp.cni;

import io.fastdp.base.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the CNI DEL calls that arrived while no agent was running. In that case {@code fastdp-cni} removes the
 * interface itself and saves the request as a file, so that the next agent can release the addresses. Thread-safe.
 *
 * @param folder the directory of the saved requests; it may not exist
 */
record DeferredDeletes(Path folder) {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredDeletes.class);

    /** Replays the saved requests. Those that fail are kept for the next start. */
    void replay(CniPlugin plugin) {
        for (Path file : files()) {
            try {
                CompletionStage<Void> done = plugin.handle(System.nanoTime(), Files.readAllBytes(file), answer -> {
                    if (answer.equals(CniResponse.EMPTY)) {
                        Files.deleteIfExists(file);
                    } else {
                        LOG.warn(
                                "CNI: the DEL saved in {} failed and will be retried at the next start: {}",
                                file,
                                answer.text());
                    }
                });
                done.toCompletableFuture().join();
            } catch (IOException | CompletionException e) {
                LOG.warn("CNI: cannot replay the DEL saved in {}: {}", file, e.toString());
            }
        }
    }

    private List<Path> files() {
        try {
            // Files that begin with a dot are incomplete.
            return Directories.matching(folder, "[!.]*");
        } catch (IOException e) {
            LOG.warn("CNI: cannot read {}: {}", folder, e.toString());
            return List.of();
        }
    }

    /** Deletes the saved DEL of an interface that was added again. */
    void discard(CniRequest added) throws CniException {
        String file = added.container() + ":" + added.variables().getOrDefault("CNI_IFNAME", "") + ":"
                + added.variables().getOrDefault("PROGRAM", "");
        try {
            Files.deleteIfExists(folder.resolve(file));
        } catch (IOException e) {
            LOG.warn("CNI: cannot remove {} in {}: {}", file, folder, e.toString());
        }
    }
}
