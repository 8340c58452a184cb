package io.fastdp.agent.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the requests of browsers and of scripts to a listening API. */
class BrowserGuardTest {
    private static final String BROWSER = "User-Agent: Mozilla/5.0 (X11; Linux x86_64)";
    private static final Optional<ListenAddress> ANY_PORT = Optional.of(new ListenAddress.Tcp("127.0.0.1", 0));

    @AutoClose
    private final HttpApi api;

    BrowserGuardTest() throws IOException {
        api = HttpApi.open(
                new LaunchConfig.Listeners(
                        ANY_PORT, ANY_PORT, ANY_PORT, Optional.empty(), false, Set.of("proxy.example")),
                new FakeAgentControl(),
                WebPageFindings.NodeCheck.NONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BROWSER,
                "Origin: http://page.example",
                "Sec-Fetch-Site: same-origin",
                "User-Agent: curl/8.0\r\nAccept-Language: en",
                "User-Agent: Mozilla/5.0 PowerShell/7.4\r\nAccept-Language:"
            })
    void browserReadsNothingUnderAForeignNameAndCannotStartTheElection(String headers) throws IOException {
        for (ListenerRole role : ListenerRole.values()) {
            assertThat(get(role, "/report", "page.example:6784", headers))
                    .startsWith("HTTP/1.1 403 ")
                    .contains("\"page.example\"", "--http-allowed-hosts");
        }
        assertThat(get(ListenerRole.CONTROL, "/ring", "127.0.0.1:6784", headers))
                .startsWith("HTTP/1.1 403 ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "User-Agent: curl/8.0",
                "User-Agent: Prometheus/3.0\r\nAccept-Encoding: gzip",
                "User-Agent: Mozilla/5.0 (Linux) PowerShell/7.4",
                "User-Agent: node\r\nAccept-Language: *\r\nSec-Fetch-Mode: cors"
            })
    void scriptMayUseAnyName(String headers) throws IOException {
        assertThat(get(ListenerRole.CONTROL, "/report", "node01.example:6784", headers))
                .startsWith("HTTP/1.1 200 ");
        assertThat(get(ListenerRole.CONTROL, "/ring", "node01.example:6784", headers))
                .doesNotStartWith("HTTP/1.1 403 ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"127.0.0.1:6784", "[::1]:80", "192.0.2.1", "LocalHost:1", "a.localhost", "Proxy.Example.:443"})
    void browserMayUseAddressesAndAllowedNames(String host) throws IOException {
        assertThat(get(ListenerRole.CONTROL, "/report", host, BROWSER)).startsWith("HTTP/1.1 200 ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1.page.example",
                "localhost.page.example",
                "notlocalhost",
                "a.proxy.example",
                "a!b.example"
            })
    void similarNamesAreForeign(String host) throws IOException {
        assertThat(get(ListenerRole.CONTROL, "/report", host, BROWSER)).startsWith("HTTP/1.1 403 ");
    }

    @Test
    void namesAreCheckedOnAUnixSocketButNotOnAPublishedAddress() {
        HttpHeaders headers =
                new DefaultHttpHeaders().add("Host", "node01.example").add("User-Agent", "Mozilla/5.0");
        BrowserGuard guard = new BrowserGuard(Set.of());

        assertThat(guard.refusal(headers, "/status", new DomainSocketAddress("/run/api.sock")))
                .isPresent();
        assertThat(guard.refusal(
                        headers, "/status", new InetSocketAddress(InetAddresses.forString("192.0.2.11"), 6782)))
                .isEmpty();
    }

    @Test
    void pageCannotLoadAFormattedReportAsAScript() throws IOException {
        assertThat(get(ListenerRole.STATUS, "/report?format=leak()", "127.0.0.1", BROWSER))
                .contains("content-type: text/plain", "x-content-type-options: nosniff");
    }

    private String get(ListenerRole role, String path, String host, String headers) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(api.address(role).orElseThrow());
            String request = "GET " + path + " HTTP/1.0\r\nHost: " + host + "\r\n" + headers + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
