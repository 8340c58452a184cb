package io.fastdp.dns;

import static java.nio.file.StandardOpenOption.APPEND;

import com.google.common.collect.Lists;
import io.fastdp.base.file.AtomicFile;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.text.DomainNames;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
    private boolean isCurrent;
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

    /**
     * Appends the names that were added to the table. After any other change, it replaces the file atomically. A failure is
     * logged once, and the next call retries.
     */
    void update(NameTable table) {
        Optional<List<NameEntry>> added = table.takeAdditions().filter(any -> isCurrent);
        try {
            isCurrent = false;
            if (added.isEmpty()) {
                AtomicFile.write(file, "\n" + lines(table.liveNames(), table.liveAddresses()));
            } else if (!added.get().isEmpty()) {
                List<String> names = Lists.transform(added.get(), each -> DomainNames.canonical(each.hostname()));
                Files.writeString(file, lines(names, Lists.transform(added.get(), NameEntry::address)), APPEND);
            }
            isCurrent = true;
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

    private StringBuilder lines(List<String> names, List<Inet4Address> addresses) {
        String suffix = "." + domain;
        StringBuilder text = new StringBuilder();
        for (String name : names) {
            if (name.endsWith(suffix) && name.indexOf('\n') < 0) {
                text.append(name, 0, name.length() - domain.length()).append('\n');
            }
        }
        addresses.forEach(each -> text.append(each.getHostAddress()).append('\n'));
        return text;
    }
}
