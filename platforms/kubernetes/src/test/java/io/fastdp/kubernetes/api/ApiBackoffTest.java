package io.fastdp.kubernetes.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ApiBackoffTest {
    private final ApiException forbidden = ApiException.refused("list pods", 403, "forbidden", Optional.empty());
    private final ApiException failed = ApiException.refused("list pods", 500, "it fails", Optional.empty());

    private final ApiBackoff backoff = new ApiBackoff(() -> 0.99);

    /** A server that starts again takes connections, and refuses all until it has read the roles. */
    @Test
    void serverThatIsBackIsAskedWithinSeconds() throws IOException {
        ApiException away = away();
        for (int i = 0; i < 100; i++) {
            assertThat(backoff.after(away)).isLessThanOrEqualTo(Duration.ofSeconds(6));
        }

        assertThat(backoff.after(forbidden)).isLessThanOrEqualTo(Duration.ofSeconds(6));
    }

    @Test
    void serverThatFailsIsAskedLessAndLess() {
        assertThat(backoff.after(failed)).isLessThan(Duration.ofSeconds(2));
        for (int i = 0; i < 5; i++) {
            backoff.after(failed);
        }

        assertThat(backoff.after(failed)).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(45));
        assertThat(backoff.after(forbidden)).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(45));
        assertThat(backoff.after(forbidden)).isBetween(Duration.ofSeconds(60), Duration.ofSeconds(90));
    }

    /** As the kernel refuses connections to a socket that does not listen. */
    private static ApiException away() throws IOException {
        try (Socket silent = new Socket()) {
            silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            URI nowhere = URI.create("http://127.0.0.1:" + silent.getLocalPort());
            ApiServerClient server =
                    new ApiServerClient(new ApiServerConfig(nowhere, Path.of("/nonexistent")), Duration.ofSeconds(30));
            return catchThrowableOfType(ApiException.class, server::nodes);
        }
    }
}
