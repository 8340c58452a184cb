package io.fastdp.tests.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import java.util.function.Consumer;

/** Checks the result that every quick start promises: a ping between two hosts that is encrypted. */
public final class EncryptedPing {
    /** Fills large packets with the letter Z. */
    private static final String PING = "ping -c 2 -s 1000 -p 5a";

    private EncryptedPing() {}

    /** On a kernel that cannot encrypt, {@code fastdp nodes} reports sleeve as a problem and must exit with 1. */
    public static Page forThisKernel(Page page) {
        return Environment.encryptedOverlay().equals("fastdp")
                ? page
                : page.replacing("fastdp nodes\n", "fastdp nodes && exit 9 || [ $? = 1 ]\n");
    }

    /** Checks what the commands of a page printed. */
    public static void assertShownIn(String output) {
        assertThat(output)
                .contains("3 packets transmitted, 3 packets received")
                .containsPattern(" up +%s encrypted ".formatted(Environment.encryptedOverlay()));
    }

    /**
     * Checks that a ping crosses a link of the lab, and that its payload cannot be read there.
     *
     * @param pinger appends a destination to the given command and runs it in a container
     */
    public static void assertUnreadableOn(Lab lab, String link, Consumer<String> pinger) {
        RunningCommand capture =
                lab.startOutside("capture", "tcpdump", "--immediate-mode", "-nlqAi", link, "len > 1000 and len < 1200");
        Await.until(
                "start of the capture",
                Lab.COMMAND_LIMIT,
                capture::errors,
                () -> capture.errors().contains("listening on"));

        pinger.accept(PING);

        Await.until(
                "two requests and two replies on " + link,
                Lab.COMMAND_LIMIT,
                capture::output,
                () -> capture.output().split("(?m)^\\S+ IP \\S+ > \\S+: (UDP|ESP)", -1).length > 4);
        assertThat(capture.output()).as("packets on " + link).doesNotContain("Z".repeat(16));
    }
}
