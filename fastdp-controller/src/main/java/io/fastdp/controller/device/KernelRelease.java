package io.fastdp.controller.device;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A version of Linux, for the few decisions that no probe of the kernel can make. */
public record KernelRelease(int major, int minor) {
    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");

    /** Returns empty if the version cannot be read. */
    public static Optional<KernelRelease> running() {
        try {
            return parse(Files.readString(Path.of("/proc/sys/kernel/osrelease")));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    static Optional<KernelRelease> parse(String release) {
        return Optional.of(NUMBERS.matcher(release))
                .filter(Matcher::lookingAt)
                .map(found -> new KernelRelease(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))));
    }

    public boolean isAtLeast(int otherMajor, int otherMinor) {
        return major > otherMajor || (major == otherMajor && minor >= otherMinor);
    }
}
