package io.fastdp.diagnostics.packetpath;

import io.fastdp.base.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects whether systemd-networkd or NetworkManager manages a network device, from their state files in {@code /run}.
 * Immutable.
 */
public record NetworkManagerDetector(Path root) {
    public static final String NETWORKD = "systemd-networkd";
    public static final String NETWORK_MANAGER = "NetworkManager";

    private static final Path OWN = Path.of("/proc/thread-self/ns/net");
    private static final Path OF_HOST = Path.of("/proc/1/ns/net");
    private static final Pattern CONNECTION = Pattern.compile("(?m)^connection-uuid=(\\S+)$");

    /**
     * Returns whether the calling thread is in the initial network namespace, the only one that these programs manage.
     */
    public static boolean applyToThisNamespace() throws IOException {
        return !Files.isReadable(OF_HOST) || Files.readSymbolicLink(OWN).equals(Files.readSymbolicLink(OF_HOST));
    }

    /** Returns the program that manages the device with this index, if any. */
    public Optional<String> of(int link) throws IOException {
        Path networkd = root.resolve("run/systemd/netif/links/" + link);
        if (Files.isReadable(networkd)
                && Files.readString(networkd).matches("(?s).*\\bADMIN_STATE=(configuring|configured|failed)\\b.*")) {
            return Optional.of(NETWORKD);
        }
        Path manager = root.resolve("run/NetworkManager/devices/" + link);
        String state = Files.isReadable(manager) ? Files.readString(manager) : "";
        return state.contains("managed=true") && !isExternallyConfigured(state)
                ? Optional.of(NETWORK_MANAGER)
                : Optional.empty();
    }

    /**
     * Returns whether NetworkManager only observes a device that another program has configured. It shows such a device
     * as "connected (externally)" and generates a volatile profile for it, which only root can read.
     */
    private boolean isExternallyConfigured(String state) throws IOException {
        Matcher connection = CONNECTION.matcher(state);
        Path profiles = root.resolve("run/NetworkManager/system-connections");
        if (!connection.find()) {
            return false;
        }
        for (Path file : Directories.matching(profiles, "*")) {
            if (!Files.isReadable(file)) {
                return true; // only root can read the profiles
            }
            String profile = Files.readString(file);
            if (profile.contains(connection.group(1)) && profile.contains("volatile=true")) {
                return true;
            }
        }
        return false;
    }
}
