package io.fastdp.netlink;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes kernel settings below {@code /proc/sys/net}. They belong to the network namespace of the thread that
 * opens them, so call these methods inside {@link NetworkNamespace#call} for another namespace. Thread-safe.
 */
public final class Sysctl {
    /** In a container {@code /proc/sys} is read-only; its manifest mounts the host's once more, where it can be written. */
    private static final Path IN_CONTAINER = Path.of("/host/proc/sys/net");

    /** Settings are always read here, because the other mount point is empty in a container that changes none. */
    private static final Path USUAL = Path.of("/proc/sys/net");

    private static final Path NET = Files.isDirectory(IN_CONTAINER) ? IN_CONTAINER : USUAL;

    private static final int LONGEST = 4096;

    private Sysctl() {}

    /** Where the settings can be written. */
    public static Path directory() {
        return NET;
    }

    /** Whether the kernel has IPv6 at all. */
    public static boolean hasIpv6() {
        return Files.isDirectory(USUAL.resolve("ipv6"));
    }

    /**
     * Writes a setting if the kernel has it; a kernel without IPv6, for example, lacks all of that.
     *
     * @param path below {@code net}, such as {@code ipv4/neigh/weave/ucast_solicit}
     * @return whether the kernel has the setting
     */
    public static boolean write(String path, int value) throws IOException {
        try {
            Files.write(file(NET, path), Integer.toString(value).getBytes(StandardCharsets.US_ASCII));
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Reads a setting, without the newline; empty if the kernel lacks it. */
    public static Optional<String> read(String path) throws IOException {
        try (InputStream in = Files.newInputStream(file(USUAL, path))) {
            // A single read, because the kernel returns a setting only to a read from its start.
            byte[] value = new byte[LONGEST];
            int length = in.read(value);
            return Optional.of(new String(value, 0, Math.max(0, length), StandardCharsets.US_ASCII).strip());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Writes a setting only if it differs, so that a restart has no side effects. */
    public static boolean ensure(String path, int value) throws IOException {
        Optional<String> now = read(path);
        if (now.isEmpty()) {
            return false;
        }
        return now.get().equals(Integer.toString(value)) || write(path, value);
    }

    /**
     * Raises a limit that is lower than this; one that is higher, or that the kernel lacks here, stays.
     *
     * @return whether it was raised
     */
    public static boolean raise(String path, int atLeast) throws IOException {
        Optional<String> now = read(path);
        return now.isPresent() && Long.parseLong(now.get()) < atLeast && write(path, atLeast);
    }

    private static Path file(Path directory, String path) {
        Path file = directory.resolve(path).normalize();
        if (!file.startsWith(directory)) {
            throw new IllegalArgumentException("\"" + path + "\" leads out of " + directory);
        }
        return file;
    }

    /** The IP versions whose bridged packets meet neither conntrack nor the IP firewall. */
    public static Set<IpVersion> withoutBridgeNetfilter() throws IOException {
        Set<IpVersion> versions = EnumSet.noneOf(IpVersion.class);
        for (IpVersion version : IpVersion.values()) {
            if (read(version.bridgeNetfilterSysctl()).orElse("0").equals("0")) {
                versions.add(version);
            }
        }
        return versions;
    }
}
