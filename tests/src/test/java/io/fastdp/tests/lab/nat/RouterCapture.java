package io.fastdp.tests.lab.nat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The packets on all devices of a router, searched for the pods' pings. */
public record RouterCapture(Path file) {
    /** A part of the payload of ping. */
    private static final String CLEARTEXT = "&'()*+,-./01234567";

    /** Captures until the lab is closed. */
    public static RouterCapture start(Lab lab, String router) {
        Path file = lab.directory("captures").resolve(router);
        RunningCommand tcpdump = lab.start(
                router,
                "capture",
                List.of("tcpdump", "-Z", "root", "-Ui", "any", "-Q", "in", "-s", "256", "-w", file.toString()));
        Await.until(
                "a capture",
                Lab.COMMAND_LIMIT,
                tcpdump::errors,
                () -> tcpdump.errors().contains("listening"));
        return new RouterCapture(file);
    }

    /** Whether a ping has passed unencrypted. Fails if next to nothing was captured. */
    public boolean hasCleartext() {
        try {
            String captured = Files.readString(file, ISO_8859_1);
            assertThat(captured.length()).as("bytes in %s", file).isGreaterThan(1000);
            return captured.contains(CLEARTEXT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
