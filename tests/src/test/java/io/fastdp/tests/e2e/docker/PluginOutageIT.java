package io.fastdp.tests.e2e.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * How long {@code fastdp-docker} blocks Docker while the agent is unavailable. The test simulates both Docker and the
 * agent.
 */
@AnyConfiguration(repeatedInMain = false)
@Needs(Need.DOCKER)
class PluginOutageIT {
    private static final String ADDRESS = "{\"Address\":\"10.32.0.1/12\"}";

    /** If each of them waited for the agent, they would take far longer than the tests' deadline. */
    private static final int CALLS = 50;

    private Lab lab;
    private Path run;

    @BeforeEach
    void start() throws IOException {
        lab = Lab.open();
        run = lab.directory("run");
        String program = Environment.installation().resolve("bin/fastdp-docker").toString();
        String script = "mount --bind \"$1\" /run && \"$0\" && echo listening && exec sleep infinity";
        RunningCommand holder = lab.startOutside(
                "plugin", "unshare", "--mount", "--pid", "--kill-child", "sh", "-c", script, program, run.toString());
        Await.until(
                "sockets",
                Lab.COMMAND_LIMIT,
                holder::errors,
                () -> !holder.output().isEmpty());
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    @Timeout(60)
    void aCallWaitsForAnAgentThatIsStarting() throws IOException {
        try (SocketChannel early = call()) {
            Await.pause(Duration.ofMillis(500)); // lets the call find that there is no agent

            try (ServerSocketChannel agent = listen()) {
                answer(agent);

                assertThat(read(early)).endsWith(ADDRESS);
            }
        }
    }

    @Test
    @Timeout(60)
    void dockerWaitsOnceForAnAbsentAgent() throws IOException {
        for (int i = 0; i < CALLS; i++) {
            assertThat(read(call())).contains("fastdp is not ready: its agent is down");
        }
    }

    @Test
    @Timeout(60)
    void dockerWaitsOnceForASilentAgent() throws IOException {
        try (ServerSocketChannel agent = listen()) {
            for (int i = 0; i < CALLS; i++) {
                assertThat(read(call())).contains("fastdp is not ready: its agent does not respond");
            }

            new Thread(() -> answerAll(agent)).start();

            String reply;
            do {
                reply = read(call());
            } while (!reply.endsWith(ADDRESS));
        }
    }

    private SocketChannel call() throws IOException {
        SocketChannel call = SocketChannel.open(UnixDomainSocketAddress.of(run.resolve("docker/plugins/fastdp.sock")));
        call.write(UTF_8.encode("POST /IpamDriver.RequestAddress HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}"));
        return call;
    }

    private static String read(SocketChannel call) throws IOException {
        try (call) {
            return new String(Channels.newInputStream(call).readAllBytes(), UTF_8);
        }
    }

    private ServerSocketChannel listen() throws IOException {
        Path socket = Files.createDirectories(run.resolve("fastdp")).resolve("docker.sock");
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
    }

    private static void answer(ServerSocketChannel agent) throws IOException {
        try (SocketChannel call = agent.accept()) {
            Channels.newInputStream(call).readAllBytes();
            call.write(UTF_8.encode(ADDRESS));
        }
    }

    private static void answerAll(ServerSocketChannel agent) {
        while (agent.isOpen()) {
            try {
                answer(agent);
            } catch (IOException e) {
                // The caller has given up, or the test has ended.
            }
        }
    }
}
