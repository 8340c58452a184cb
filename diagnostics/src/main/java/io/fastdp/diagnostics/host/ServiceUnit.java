package io.fastdp.diagnostics.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The systemd unit of the agent. */
public final class ServiceUnit {
    /** The unit files that bootstrap-node and the Debian package install. */
    public static final List<Path> UNITS =
            List.of(Path.of("/etc/systemd/system/fastdp.service"), Path.of("/usr/lib/systemd/system/fastdp.service"));

    private ServiceUnit() {}

    /** Returns whether the agent is installed as a systemd service on this host. */
    public static boolean isInstalled() {
        return UNITS.stream().anyMatch(Files::exists);
    }
}
