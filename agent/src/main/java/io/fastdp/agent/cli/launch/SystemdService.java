package io.fastdp.agent.cli.launch;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.UnixDatagram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Static helpers for running the agent as a systemd service. They notify systemd that the agent is ready, and
 * detect whether an output stream goes to the journal.
 */
public final class SystemdService {

    /** {@code NOTIFY_SOCKET}, which the launcher moves out of the environment so that the agent's children do not inherit it. */
    private static final String NOTIFY_SOCKET = "fastdp.notify";

    private SystemdService() {}

    /** Reports readiness to a unit of {@code Type=notify}, as sd_notify(3) does. Does nothing elsewhere. */
    public static void notifyReady() {
        String socket = System.getProperty(NOTIFY_SOCKET, "");
        if (socket.isEmpty()) {
            return;
        }
        try {
            UnixDatagram.send(socket, "READY=1".getBytes(StandardCharsets.US_ASCII));
        } catch (NetlinkException e) {
            LoggerFactory.getLogger(SystemdService.class)
                    .warn("Cannot report to systemd that the agent is ready: {}", e.getMessage());
        }
    }

    /**
     * Returns whether a stream is connected to the journal. A process inherits {@code JOURNAL_STREAM} even if its
     * output is redirected, so device and inode are compared, as systemd.exec(5) recommends.
     */
    static boolean isJournal(Map<String, String> environment, Path stream) {
        String journal = environment.get("JOURNAL_STREAM");
        if (journal == null) {
            return false;
        }
        try {
            return journal.equals(
                    Files.getAttribute(stream, "unix:dev") + ":" + Files.getAttribute(stream, "unix:ino"));
        } catch (IOException e) {
            return false;
        }
    }
}
