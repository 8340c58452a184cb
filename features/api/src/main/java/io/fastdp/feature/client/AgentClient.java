package io.fastdp.feature.client;

import com.google.common.collect.Lists;
import io.fastdp.base.concurrent.Watchdog;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.http.HttpCall;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.diagnostics.host.ServiceUnit;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** The command line's client for the agent's HTTP API. Its exceptions carry messages for the operator. Stateless. */
public record AgentClient(ListenAddress address, Duration minWaitBeforeRepeat) {
    /** If the agent closes a connection sooner than this, repeating the request is pointless. */
    private static final Duration MIN_WAIT_BEFORE_REPEAT = Duration.ofSeconds(1);

    public AgentClient(ListenAddress address) {
        this(address, MIN_WAIT_BEFORE_REPEAT);
    }

    /** URL-encodes request parameters, each with any number of values. */
    public static String encoded(Map<String, List<String>> parameters) {
        StringJoiner form = new StringJoiner("&");
        parameters.forEach((name, values) ->
                values.forEach(value -> form.add(name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8))));
        return form.toString();
    }

    /**
     * Sends a GET request with the default timeout.
     *
     * @throws IOException if no agent responds
     */
    public HttpReply get(String target) throws IOException {
        return exchange(request("GET", target, ""), ResponseTimeout.standard());
    }

    /**
     * Sends a GET request with the given timeout.
     *
     * @throws IOException if no agent responds in time
     */
    public HttpReply get(String target, Duration within) throws IOException {
        return exchange(request("GET", target, ""), ResponseTimeout.of(within));
    }

    /** Sends a GET request with {@code Accept: application/json}. */
    public HttpReply getJson(String target, Duration within) throws IOException {
        return exchange(request("GET", target, "", "Accept: application/json"), ResponseTimeout.of(within));
    }

    /** Whether an agent responds at this address. */
    public boolean isReachable() {
        try {
            get("/status");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Sends a DELETE request.
     *
     * @throws IOException if no agent responds
     */
    public HttpReply delete(String target) throws IOException {
        return exchange(request("DELETE", target, ""), ResponseTimeout.standard());
    }

    /**
     * Posts a form.
     *
     * @throws IOException if no agent responds
     */
    public HttpReply post(String target, Map<String, List<String>> parameters) throws IOException {
        return post(target, parameters, ResponseTimeout.standard());
    }

    /**
     * Posts a form with the given timeout.
     *
     * @throws AgentTimeoutException if the timeout expires
     * @throws IOException if no agent responds
     */
    public HttpReply post(String target, Map<String, List<String>> parameters, ResponseTimeout timeout)
            throws IOException {
        return exchange(
                request("POST", target, encoded(parameters), "Content-Type: application/x-www-form-urlencoded"),
                timeout);
    }

    /**
     * Sends a request whose response depends on other nodes. The agent closes every connection after a while, even
     * without a response, and the request is then repeated. It must therefore be idempotent.
     *
     * @param method {@code GET}, {@code POST} or {@code PUT}
     * @throws AgentTimeoutException if the timeout expires
     * @throws IOException if no agent responds
     */
    public HttpReply await(String method, String target, ResponseTimeout timeout) throws IOException {
        return exchange(request(method, target, ""), timeout, true);
    }

    private static HttpCall.Request request(String method, String target, String body, String... headers) {
        return new HttpCall.Request(method, target, Lists.asList("Host: agent", headers), body);
    }

    private HttpReply exchange(HttpCall.Request request, ResponseTimeout timeout) throws IOException {
        return exchange(request, timeout, false);
    }

    /** @param repeat whether to send the request again if the agent closes the connection after a long wait */
    private HttpReply exchange(HttpCall.Request request, ResponseTimeout timeout, boolean repeat) throws IOException {
        Watchdog notice = Watchdog.start(timeout.noticeDelay(), timeout.notice());
        try (notice) {
            Optional<Duration> remaining = timeout.limit();
            while (true) {
                long start = System.nanoTime();
                try (HttpCall call = HttpCall.send(socketAddress(), request, remaining)) {
                    return new HttpReply(call.status(), call.readBody(Integer.MAX_VALUE));
                } catch (EOFException e) {
                    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
                    if (!repeat || elapsed.compareTo(minWaitBeforeRepeat) < 0) {
                        throw e;
                    }
                    remaining = remaining.map(time -> time.minus(elapsed));
                }
            }
        } catch (SocketTimeoutException e) {
            throw new AgentTimeoutException("the agent at " + address + " did not respond in time", e);
        } catch (EOFException | ProtocolException e) {
            throw noAgent(new IOException("the server there is not a fastdp agent", e));
        } catch (IOException e) {
            throw noAgent(e);
        }
    }

    private SocketAddress socketAddress() {
        return switch (address) {
            case ListenAddress.UnixSocket(Path path) -> UnixDomainSocketAddress.of(path);
            case ListenAddress.Tcp(String host, int port) ->
                new InetSocketAddress(host.isEmpty() ? "127.0.0.1" : host, port);
        };
    }

    private IOException noAgent(IOException reason) {
        return new IOException(
                "no agent answers at " + address + " (" + reason(reason)
                        + "): start "
                        + (ServiceUnit.isInstalled()
                                ? "it with 'systemctl start fastdp'"
                                : "one with 'fastdp launch --http-addr=" + address + "'")
                        + ", or set WEAVE_HTTP_ADDR to the address of the running one",
                reason);
    }

    /** The message of an {@link UnknownHostException} only repeats the address. */
    private static String reason(IOException e) {
        return e.getMessage() == null || e instanceof UnknownHostException ? IoReason.of(e) : e.getMessage();
    }
}
