package io.fastdp.agent.http;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.netty.channel.epoll.Epoll;
import java.io.Closeable;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's HTTP server. It has up to three listening sockets, for control requests, status pages and metrics, which
 * share one event loop thread. Pages are rendered from snapshots of the agent's status. The server answers as soon as
 * {@link #open} is called, but status pages return 503 until the agent is ready. Thread-safe.
 */
public final class HttpApi implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);

    private final HttpListeners listeners;
    private final ApiRouter router;
    private final AgentControl control;
    private final Optional<ListenAddress> metrics;
    private final Map<ListenerRole, SocketAddress> bound = new EnumMap<>(ListenerRole.class);
    private final List<String> lines = new ArrayList<>();

    private HttpApi(ApiRouter router, AgentControl control, Optional<ListenAddress> metrics) {
        this.listeners = new HttpListeners(router, Epoll.isAvailable());
        this.router = router;
        this.control = control;
        this.metrics = metrics;
    }

    /**
     * Binds the configured listeners and serves them.
     *
     * @param control queried for every request; its methods are called on the HTTP thread
     * @param nodeCheck called on a thread of its own, and only while a browser shows the page
     * @throws IOException with the line to print if an address cannot be bound; nothing stays open then
     */
    public static HttpApi open(
            LaunchConfig.Listeners options, AgentControl control, WebPageFindings.NodeCheck nodeCheck)
            throws IOException {
        ApiRouter router = new ApiRouter(
                control, nodeCheck, new ApiAccess(options.restricted()), new BrowserGuard(options.allowedHosts()));
        HttpApi api = new HttpApi(router, control, options.metrics());
        try {
            api.listen(ListenerRole.CONTROL, options.control());
            api.listen(ListenerRole.STATUS, options.status());
            api.listen(ListenerRole.METRICS, options.metrics());
        } catch (IOException e) {
            api.close();
            throw e;
        }
        api.lines.forEach(line -> LOG.info("{}", line));
        return api;
    }

    private void listen(ListenerRole surface, Optional<ListenAddress> address) throws IOException {
        if (address.isPresent()) {
            bound.put(surface, listeners.bind(surface, address.get()));
            lines.add("Listening for " + surface.serves() + " on " + address.get());
        }
    }

    /**
     * Serves metrics on an additional port of the same address. Does nothing if metrics are not served over TCP.
     *
     * @return closes the additional listener
     * @throws IOException with a message for the operator if the port cannot be bound
     */
    public Closeable serveMetrics(int port) throws IOException {
        if (metrics.isEmpty() || !(metrics.get() instanceof ListenAddress.Tcp served) || served.port() == port) {
            return () -> {};
        }
        ListenAddress address = new ListenAddress.Tcp(served.host(), port);
        SocketAddress more = listeners.bind(ListenerRole.METRICS, address);
        LOG.info("Listening for {} on {}, too", ListenerRole.METRICS.serves(), address);
        return () -> listeners.release(more);
    }

    /** Whether the control API's TCP socket is bound to the loopback device, so that no other host can reach it. */
    public boolean isControlBoundToLoopback() {
        return listeners.isControlBoundToLoopback();
    }

    /** Starts sampling for the web page's plots. */
    public void startSampling() {
        listeners.every(MetricsHistory.PERIOD, () -> {
            if (router.history().onPeriod()) {
                addSample(MetricsSample.of(control.status(), control.counters(), Instant.now()));
            }
        });
    }

    /** Adds a sample to the web page's plots. */
    public void addSample(MetricsSample sample) {
        router.history().add(sample);
    }

    /** The bound address of a listener, with the actual port if port 0 was requested. */
    Optional<SocketAddress> address(ListenerRole surface) {
        return Optional.ofNullable(bound.get(surface));
    }

    /** Stops listening and drops the clients; bounded to about a second; idempotent. */
    @Override
    public void close() {
        listeners.close();
        router.access().close();
    }
}
