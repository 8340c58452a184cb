package io.fastdp.agent.cli.client;

import io.fastdp.base.http.HttpReply;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The command line's client for the IPAM endpoints of the agent's HTTP API. If a request has to wait for other nodes
 * for more than a second, the reason is printed to standard error. Thread-safe.
 */
public final class IpamApiClient {

    private final AgentClient agent;
    private final Console console;

    /** A timeout withdraws the request, after which the allocator no longer knows why it waited. */
    private volatile Optional<String> reason = Optional.empty();

    public IpamApiClient(AgentClient agent, Console console) {
        this.agent = agent;
        this.console = console;
    }

    /** Allocates the subnet's lowest free address, or returns the one that the identifier already has there. */
    public HttpReply allocate(String identifier, Optional<Cidr> subnet, Optional<Duration> limit) throws IOException {
        return agent.await("POST", path(identifier, subnet), timeout(limit));
    }

    /** Claims a specific address. */
    public HttpReply claim(String identifier, Cidr address, boolean noErrorOnUnknown, Optional<Duration> limit)
            throws IOException {
        String query = noErrorOnUnknown ? "?noErrorOnUnknown=true" : "";
        return agent.await("PUT", path(identifier, Optional.of(address)) + query, timeout(limit));
    }

    /** Looks up the identifier's addresses in the subnet. */
    public HttpReply lookup(String identifier, Optional<Cidr> subnet) throws IOException {
        return agent.get(path(identifier, subnet));
    }

    /** Releases one address. */
    public HttpReply free(String identifier, Inet4Address address) throws IOException {
        return agent.delete(path(identifier, Optional.empty()) + "/" + address.getHostAddress());
    }

    /** Releases all of the identifier's addresses. */
    public HttpReply freeAll(String identifier) throws IOException {
        return agent.delete(path(identifier, Optional.empty()));
    }

    /** Reserves an address of the fixed range on all nodes. */
    public HttpReply reserve(String name, Inet4Address address) throws IOException {
        return agent.await(
                "PUT", "/reservation/" + segment(name) + "/" + address.getHostAddress(), ResponseTimeout.standard());
    }

    public HttpReply release(String nameOrAddress) throws IOException {
        return agent.delete("/reservation/" + segment(nameOrAddress));
    }

    /** Returns the shared gateway, and reserves it if necessary. */
    public HttpReply gateway() throws IOException {
        return agent.await("POST", "/gateway", ResponseTimeout.standard());
    }

    /** Lists all of this node's allocations, as JSON. */
    public HttpReply list() throws IOException {
        return agent.get("/ip");
    }

    /** Waits until the IPAM ring is initialized. */
    public HttpReply awaitRing(Optional<Duration> limit) throws IOException {
        return agent.await("GET", "/ring", timeout(limit));
    }

    /** Takes over a peer's address ranges immediately. */
    public HttpReply takeOver(String peer) throws IOException {
        return agent.delete("/peer/" + segment(peer) + "?describe=true");
    }

    /** Declares a peer gone, so that its address ranges are reclaimed as soon as that is safe. */
    public HttpReply declareGone(String peer) throws IOException {
        return agent.delete("/peer/" + segment(peer) + "?gone=true&describe=true");
    }

    /** Appends why the request has waited, such as {@code awaiting consensus (quorum: 2, known: 1)}, if it is known. */
    public String withState(String message) {
        return message
                + status().flatMap(IpamApiClient::reason)
                        .or(() -> reason)
                        .map(text -> ": " + text)
                        .orElse("");
    }

    private static Optional<String> reason(IpamReport.Status it) {
        return it.waitingFor()
                .map("waiting for "::concat)
                .or(() -> Optional.of(it.text()).filter(text -> !it.ready() && !text.isEmpty()));
    }

    private Optional<IpamReport.Status> status() {
        try {
            return ReportReader.ipamStatus(page -> agent.get(page).body());
        } catch (IOException e) {
            return Optional.empty(); // the pending request will fail too
        }
    }

    /** Returns a timeout for requests that depend on other nodes. Its notice prints the reason for the wait. */
    public ResponseTimeout timeout(Optional<Duration> limit) {
        // On a busy host, the notice can come before the agent has seen the request.
        limit.ifPresent(time -> CompletableFuture.delayedExecutor(time.toMillis() * 3 / 4, TimeUnit.MILLISECONDS)
                .execute(() -> status().flatMap(IpamApiClient::reason).ifPresent(text -> reason = Optional.of(text))));
        return ResponseTimeout.withNotice(limit, () -> {
            Optional<IpamReport.Status> status = status();
            reason = status.flatMap(IpamApiClient::reason);
            boolean isPhrase = status.flatMap(IpamReport.Status::waitingFor).isPresent();
            // If the allocator is ready, the response is imminent.
            console.err()
                    .println(reason.map(text -> isPhrase ? text : "waiting: " + text)
                            .orElse("waiting for the agent"));
        });
    }

    private static String path(String identifier, Optional<Cidr> network) {
        return "/ip/" + segment(identifier) + network.map(cidr -> "/" + cidr).orElse("");
    }

    /** Encodes a path segment. Colons stay unescaped, so that identifiers are easy to find in the log. */
    private static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%3A", ":");
    }
}
