package io.fastdp.dns;

import io.fastdp.base.file.AtomicFile;
import io.fastdp.base.file.IoReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists what the agent answers for outside its domain: short names and reverse lookups. The standby forwarder ({@code
 * forwarder.c}) and an agent that still waits for its peers' names read the list, to keep such queries from the upstream
 * servers. Not thread-safe.
 *
 * <p>Each entry stands between two line feeds. It is an IPv4 address, or a canonical name without the domain, such as
 * {@code db.prod.}.
 */
final class KnownNamesFile {
    static final Path DEFAULT = Path.of("/run/fastdp/known-names");

    private static final Logger LOG = LoggerFactory.getLogger(KnownNamesFile.class);

    private final Path file;
    private final String domain;
    private long writtenChanges = -1;
    private boolean isFailing;

    KnownNamesFile(Path file, String domain) {
        this.file = file;
        this.domain = domain;
    }

    /** Returns the entries that the previous agent has left, if any. */
    Set<String> read() {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> !line.isEmpty())
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            LOG.debug("Cannot read {}: {}", file, IoReason.of(e));
            return Set.of();
        }
    }

    /** Replaces the file atomically if the table has changed. A failure is logged once, and the next call retries. */
    void update(NameTable table) {
        long changes = table.changes();
        if (changes == writtenChanges) {
            return;
        }
        String suffix = "." + domain;
        StringBuilder text = new StringBuilder("\n");
        for (String name : table.liveNames()) {
            if (name.endsWith(suffix) && name.indexOf('\n') < 0) {
                text.append(name, 0, name.length() - domain.length()).append('\n');
            }
        }
        table.liveAddresses().forEach(each -> text.append(each.getHostAddress()).append('\n'));
        try {
            AtomicFile.write(file, text);
            writtenChanges = changes;
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn(
                        "Cannot write {}, so short names may be sent upstream while the agent is down: {}",
                        file,
                        IoReason.of(e));
            }
            isFailing = true;
        }
    }
}
