package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.feature.http.ApiRequest;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiAccessTest {
    @ParameterizedTest
    @CsvSource({
        "GET, /status, '', false, false",
        "HEAD, /live, '', false, false",
        "GET, /ip, '', false, false",
        "POST, /policy/check, '', false, false",
        "POST, /ask, doctor, false, false",
        "GET, /ring, '', false, true",
        "DELETE, /ip/web, '', false, true",
        "PUT, /name/web/10.32.0.1, '', false, true",
        "POST, /connect, '', false, true",
        "POST, /ask, bundle, false, true",
        "POST, /ask, verify, false, true",
        "POST, /ask, release-reservation, false, true",
        "POST, /ask, of-a-later-release, false, true",
        "POST, /ask, capture, true, true",
        "POST, /ask, drops, true, true",
        "POST, /ask, doctor capture, true, true"
    })
    void requestNeedsRoot(String method, String path, String kinds, boolean always, boolean byDefault) {
        ApiRequest request =
                new ApiRequest(method, path, Map.of("kind", List.of(kinds.split(" "))), false, false, false);

        try (ApiAccess open = new ApiAccess(false);
                ApiAccess restricted = new ApiAccess(true)) {
            assertThat(open.whyRootIsNeeded(request).isPresent()).isEqualTo(always);
            assertThat(restricted.whyRootIsNeeded(request).isPresent()).isEqualTo(byDefault);
        }
    }

    @Test
    void callerOfAUnixSocketIsNotChecked() {
        SocketAddress socket = UnixDomainSocketAddress.of("api");

        try (ApiAccess access = new ApiAccess(true)) {
            assertThat(access.refusal(ApiFixtures.get("/ring"), socket, socket).join())
                    .isEmpty();
        }
    }
}
