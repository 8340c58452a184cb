package io.fastdp.dns;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.AtomicFile;
import io.fastdp.base.file.IoReason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the DNS listen addresses that the agent could not bind because another program had the port first. The
 * running agent does not retry these addresses: a retry could succeed while that program restarts, and take its port
 * away. Used by one thread at a time.
 *
 * <p>The conflicts are saved to a file and still apply after a reboot, when the agent may start before that program. To
 * make the agent try an address again, the operator restarts the agent without rebooting the host.
 */
final class PortConflicts {
    /** How long a restarted agent waits for the other program, which may be restarting with it. */
    static final Duration GRACE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(PortConflicts.class);

    /** Holds the boot id, then one address per line. */
    private final Path file;

    private final String boot;
    private final Supplier<Duration> clock;
    private final Duration graceEnd;
    private final Set<String> taken = new HashSet<>();
    private final Set<String> toRetry = new HashSet<>();

    PortConflicts(String dbPrefix, String boot, Supplier<Duration> clock) {
        this.file = AgentFile.DNS_PORT_CONFLICTS.path(dbPrefix);
        this.boot = boot;
        this.clock = clock;
        this.graceEnd = clock.get().plus(GRACE);
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            if (!lines.isEmpty()) {
                (lines.get(0).equals(boot) ? toRetry : taken).addAll(lines.subList(1, lines.size()));
                save();
            }
        } catch (IOException e) {
            LOG.warn("Cannot read {}: {}", file, IoReason.of(e));
        }
    }

    /** The reason why the agent must not bind this address now; empty if it may. */
    Optional<String> conflict(InetSocketAddress address) {
        if (taken.contains(key(address))) {
            return Optional.of("another program had this port first ('ss -lunp' shows it); if that program no longer"
                    + " needs the port, restart the agent");
        }
        if (toRetry.contains(key(address)) && clock.get().compareTo(graceEnd) < 0) {
            return Optional.of("another program had this port before the agent's restart, and has " + GRACE.toSeconds()
                    + " s to bind it again");
        }
        return Optional.empty();
    }

    /** Records that the port is in use by another program. */
    void inUse(InetSocketAddress address) {
        if (taken.add(key(address))) {
            save();
        }
    }

    /** Records that the agent has bound the port. */
    void bound(InetSocketAddress address) {
        if (toRetry.remove(key(address))) {
            save();
        }
    }

    private static String key(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    private void save() {
        try {
            if (taken.isEmpty() && toRetry.isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                Stream<String> addresses =
                        Stream.concat(taken.stream(), toRetry.stream()).distinct();
                Files.createDirectories(file.toAbsolutePath().getParent());
                AtomicFile.write(
                        file, Stream.concat(Stream.of(boot), addresses).collect(Collectors.joining("\n", "", "\n")));
            }
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}", file, IoReason.of(e));
        }
    }
}
