package io.fastdp.controller.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The kernel's random id of this boot, by which saved state recognises a reboot. Stateless. */
public final class BootId {
    private static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private BootId() {}

    /** Blank if it cannot be read. */
    public static String read() {
        try {
            return Files.readString(FILE).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
