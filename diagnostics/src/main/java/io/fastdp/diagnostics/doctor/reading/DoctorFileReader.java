package io.fastdp.diagnostics.doctor.reading;

import io.fastdp.base.file.Directories;
import io.fastdp.base.file.IoReason;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.HostFiles;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.host.CniNetworks;
import io.fastdp.diagnostics.host.EnvironmentFile;
import io.fastdp.diagnostics.host.SystemdArgument;
import io.fastdp.diagnostics.packetpath.LinuxDistribution;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the host's files for {@code fastdp doctor}: the agent's state directory, the CNI configuration and network
 * namespaces.
 */
public record DoctorFileReader(Path root, CniDirectories cni) {
    /** Not resolved against the host's root, because a host-network pod mounts it at the same path. */
    private static final Path NAMESPACES = Path.of("/run/netns");

    /** Matches the identifiers that {@code fastdp attach} assigns. */
    private static final Pattern ATTACHED = Pattern.compile("(?:netns:([^:/]+)|pid:(\\d+))(?::.*)?");

    /** A namespace younger than this may still be waiting for its interface. */
    private static final Duration GRACE_PERIOD = Duration.ofMinutes(1);

    /** The size of the test file: more than can be left over in a file's last block. */
    private static final int PROBE_BYTES = 1 << 16;

    /** Returns the extra flags that the service's environment file passes to the agent. */
    List<String> flags() throws IOException {
        Path file = root.resolve(EnvironmentFile.OF_SERVICE);
        return Files.isReadable(file)
                ? SystemdArgument.arguments(
                        EnvironmentFile.parse(Files.readAllBytes(file)).get("FASTDP_FLAGS"))
                : List.of();
    }

    /**
     * Reads the agent's files and the CNI configuration.
     *
     * @param holders the identifiers to which the agent has assigned addresses
     */
    public HostFiles read(String state, List<String> holders, DoctorScan scan) throws IOException {
        Path folder = Path.of(state).toAbsolutePath().getParent();
        Optional<String> unwritable = Optional.empty();
        long free = Long.MAX_VALUE;
        if (folder != null && Files.isDirectory(folder)) {
            try {
                probe(Path.of(state + "doctor"));
                free = Files.getFileStore(folder).getUsableSpace();
            } catch (AccessDeniedException e) {
                scan.markUnknown("disk of " + state + "*", "run as root");
            } catch (IOException e) {
                // Omits the name of the test file, which means nothing to the user.
                unwritable = Optional.of(
                        e instanceof FileSystemException refused && refused.getReason() != null
                                ? refused.getReason()
                                : IoReason.of(e));
            }
        }
        List<String> plugins = CniNetworks.list(root);
        Optional<String> ours = CniNetworks.ours(root.resolve(CniNetworks.DIRECTORY));
        Map<String, Instant> bare = ours.isPresent() ? namespacesWithoutInterface() : new TreeMap<>();
        for (String holder : holders) {
            Matcher attached = ATTACHED.matcher(holder);
            if (attached.matches()) {
                boolean named = attached.group(1) != null;
                Path file =
                        named ? NAMESPACES.resolve(attached.group(1)) : Path.of("/proc", attached.group(2), "ns/net");
                if (Files.exists(file) && hasOnlyLoopback(file)) {
                    bare.put(holder, Files.getLastModifiedTime(file).toInstant());
                }
            }
        }
        return new HostFiles(state, unwritable, free, plugins, ours, bare, LinuxDistribution.of(root), cni);
    }

    /** Writes a test file. Only a write reveals that blocks, inodes or the quota are exhausted. */
    private static void probe(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer octets = ByteBuffer.allocate(PROBE_BYTES);
            while (octets.hasRemaining()) {
                channel.write(octets);
            }
            channel.force(true);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Returns the pod namespaces that have only a loopback device, with their creation times. */
    private Map<String, Instant> namespacesWithoutInterface() throws IOException {
        Map<String, Instant> found = new TreeMap<>();
        for (Path file : Directories.matching(NAMESPACES, "cni-*")) {
            Instant created = Files.getLastModifiedTime(file).toInstant();
            if (created.plus(GRACE_PERIOD).isBefore(Instant.now()) && hasOnlyLoopback(file)) {
                found.put(file.getFileName().toString(), created);
            }
        }
        return found;
    }

    private static boolean hasOnlyLoopback(Path file) {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(file);
                RouteNetlink route = RouteNetlink.open(namespace.kernel())) {
            return route.links().list().stream().allMatch(link -> link.isLoopback());
        } catch (NetlinkException e) {
            return false; // the namespace is gone, or only root can open it
        }
    }
}
