package io.fastdp.tests.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** The sections of the page on the named configurations, and what each promises. */
public enum PromisedPath {
    ENCRYPTED("Encrypted", "established +encrypted +fastdp (?!.*wireguard=)"),
    TRUSTED_LAN("Trusted LAN", "established +unencrypted +fastdp .*\\bdirect\\b"),
    NAT("Sites behind NAT", "established +encrypted +fastdp .*wireguard=");

    private final String heading;
    private final String connection;

    PromisedPath(String heading, String connection) {
        this.heading = heading;
        this.connection = connection;
    }

    /** Returns the section's first block of commands that contains this text. */
    public String commands(String text) throws IOException {
        return Page.read("docs/start/configurations.md").from(heading).blocks().stream()
                .map(Page.Block::commands)
                .filter(commands -> commands.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Checks the connection, the packets on the wire and the doctor.
     *
     * @param fastdp runs a command of fastdp on a node, and returns its output whatever its status
     * @param ping runs {@code ping} with these options, between containers on both sides of the link
     */
    public void assertKept(Lab lab, String link, UnaryOperator<String> fastdp, Consumer<String> ping) {
        Supplier<String> connections = () -> fastdp.apply("status connections");
        Await.until(
                connection,
                Duration.ofMinutes(4),
                connections,
                () -> Pattern.compile(connection).matcher(connections.get()).find());
        String packets = switch (this) {
            case ENCRYPTED -> "esp";
            case TRUSTED_LAN -> "icmp";
            case NAT -> "udp port 6785";
        };
        RunningCommand capture = lab.startOutside(
                "capture",
                "tcpdump",
                "-c4",
                "--immediate-mode",
                "-ni",
                link,
                packets + " and len > 1000 and len < 1200");
        Await.until(
                "the capture",
                Lab.COMMAND_LIMIT,
                capture::errors,
                () -> capture.errors().contains("listening on"));
        ping.accept("-c 5 -s 1000");
        capture.await(Lab.COMMAND_LIMIT).orFail();

        assertThat(DoctorRuns.findings(fastdp.apply("doctor --timeout=2m")))
                .startsWith(DoctorRuns.HEALTHY)
                .doesNotContain("password", "eBPF cache", "_offload", "no Node");
    }

    /** Checks that an agent without the password is refused. */
    public static void assertShutOut(Node stranger, String member) {
        Agent agent = stranger.launch(List.of(), "--password=", member);
        Await.until(
                "the refusal",
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> agent.log().contains("peer requested an encrypted connection"));
        assertThat(agent.log()).doesNotContain("connection added");
        agent.kill();
    }
}
