package io.fastdp.agent.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.http.WebPageFindings.NodeCheck;
import io.fastdp.agent.http.template.Template;
import io.fastdp.agent.http.template.TemplateException;
import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.text.StatusText;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.feature.Feature;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Dispatches each request of the agent's HTTP API to the handler of its path. Thread-safe; blocks only while flows are
 * dumped for a report.
 */
final class ApiRouter {

    private final AgentControl agent;
    private final ControlHandler actions;
    private final MetricsHistory history = new MetricsHistory();
    private final WebPage web;
    private final NodeCheck nodeCheck;
    private final ApiAccess access;
    private final BrowserGuard browsers;
    private final AtomicLong requests = new AtomicLong();

    /** @param nodeCheck runs the doctor's checks for the web page */
    ApiRouter(AgentControl agent, NodeCheck nodeCheck, ApiAccess access, BrowserGuard browsers) {
        this.access = access;
        this.browsers = browsers;
        this.agent = agent;
        this.actions = new ControlHandler(agent);
        var findings = new WebPageFindings(nodeCheck, work -> Threads.start("fastdp-doctor", work), MonotonicTime::now);
        this.nodeCheck = nodeCheck;
        this.web = new WebPage(agent, history, findings, nodeCheck, new AtomicReference<>(WebPage.Survey.NONE));
    }

    ApiAccess access() {
        return access;
    }

    BrowserGuard browsers() {
        return browsers;
    }

    void onTooManyConnections(InetAddress client) {
        agent.onTooManyConnections(client);
    }

    MetricsHistory history() {
        return history;
    }

    CompletionStage<ApiResponse> handle(ListenerRole surface, ApiRequest request) {
        requests.incrementAndGet();
        String path = request.path();
        if (surface.offersControl()
                && PeerRemovalHandler.handles(path)
                && (agent.addresses().isPresent() || agent.status().ready())) {
            return new PeerRemovalHandler(agent, agent.addresses()).answer(request);
        }
        if (surface.offersControl() && IpamHandler.handles(path)) {
            return agent.addresses()
                    .map(addresses -> IpamHandler.answer(
                            addresses, request, () -> FeatureSnapshot.addressListing(agent.status())))
                    .orElseGet(() ->
                            completedFuture(agent.status().ready() ? ApiResponse.notFound() : ApiResponse.starting()));
        }
        for (Feature<?, ?> feature : Features.ALL) {
            for (HttpPath served : feature.paths()) {
                boolean isOffered = served.isStatusPage() ? surface.offersStatus() : surface.offersControl();
                if (isOffered && served.pattern().matcher(path).matches()) {
                    return served.isStatusPage()
                            ? readOnly(request, () -> statusPage(feature, served, request))
                            : control(feature, served, request);
                }
            }
        }
        if (path.equals("/metrics")) {
            return readOnly(request, this::metrics);
        }
        if (surface.offersStatus() && (path.equals("/status") || path.startsWith("/status/"))) {
            return status(request);
        }
        if (path.equals("/live")) {
            return readOnly(request, this::live);
        }
        if (surface.offersStatus() && path.equals("/report")) {
            return readOnly(request, () -> report(request));
        }
        if (surface.offersControl() && ControlHandler.handles(path)) {
            return actions.answer(request);
        }
        if (surface.offersControl() && path.equals(PeerRpcHandler.PATH)) {
            return PeerRpcHandler.answer(agent, request);
        }
        return completedFuture(surface.offersControl() ? missing(path) : ApiResponse.notFound());
    }

    private <S> ApiResponse statusPage(Feature<?, S> feature, HttpPath served, ApiRequest request) {
        AgentStatus status = agent.status();
        return status.feature(feature.declaration().snapshot())
                .map(snapshot -> feature.statusPage(snapshot, status.router(), agent.containers(), request))
                .orElse(status.health().started() ? served.whenOff() : ApiResponse.starting());
    }

    private CompletionStage<ApiResponse> control(Feature<?, ?> feature, HttpPath served, ApiRequest request) {
        if (request.crossOrigin()) {
            return completedFuture(ApiResponse.refusedToWebPages());
        }
        if (agent.attachments().isEmpty()) {
            return completedFuture(ApiResponse.starting());
        }
        return agent.instance(feature).map(it -> it.answer(request)).orElseGet(() -> completedFuture(served.whenOff()));
    }

    /**
     * For paths of Weave Net that do not exist here, the 404 names the alternative. Weave Net also returns 404 for a
     * disabled service.
     */
    private static ApiResponse missing(String path) {
        int end = path.indexOf('/', 1);
        return switch (end < 0 ? path : path.substring(0, end)) {
            case "/proxyaddrs" -> ApiResponse.error(404, UnavailableFeatureMessages.DOCKER);
            case "/debug" -> ApiResponse.error(404, "to inspect this process, use 'jcmd PID help' from a JDK");
            default -> ApiResponse.notFound();
        };
    }

    /** Whether the request is exempt from the response timeout. */
    static boolean mayWait(ApiRequest request) {
        return IpamHandler.mayWait(request) || ControlHandler.mayWait(request);
    }

    private CompletionStage<ApiResponse> status(ApiRequest request) {
        return switch (request.path()) {
            case "/status" ->
                request.prefersHtml() ? readOnly(request, web::page) : page(request, StatusText::overview);
            case "/status/page" -> readOnly(request, web::data);
            case NodeTable.PATH -> request.reads() ? nodes() : completedFuture(ApiResponse.wrongMethod());
            case "/status/targets" -> page(request, StatusText::targets);
            case "/status/connections" -> page(request, StatusText::connections);
            case "/status/peers" -> readOnly(request, this::peers);
            case "/status/ipam" ->
                agent.status().host().ipam().isPresent()
                        ? page(request, StatusText::ipam)
                        : readOnly(request, ApiResponse::serviceDisabled);
            default -> completedFuture(ApiResponse.notFound());
        };
    }

    private CompletionStage<ApiResponse> page(ApiRequest request, Function<AgentStatus, String> text) {
        return readOnly(request, () -> {
            AgentStatus status = agent.status(); // read once, so that status code and text agree
            return ApiResponse.text(status.ready() ? 200 : 503, text.apply(status));
        });
    }

    private CompletionStage<ApiResponse> nodes() {
        return nodeCheck
                .nodes()
                .thenApply(table -> table.nodes().isEmpty()
                        ? ApiResponse.starting()
                        : new ApiResponse(200, ApiResponse.JSON, JsonWriter.compact(table) + "\n"));
    }

    private ApiResponse peers() {
        AgentStatus status = agent.status();
        return ApiResponse.inParts(status.ready() ? 200 : 503, ApiResponse.PLAIN, StatusText.peers(status));
    }

    /** The liveness probe, for supervisors that restart a hung agent. Readiness is reported by {@code /status}. */
    private ApiResponse live() {
        return agent.hang().map(why -> ApiResponse.error(500, why)).orElseGet(() -> ApiResponse.ok("ok\n"));
    }

    private ApiResponse metrics() {
        String text = MetricsPage.text(agent.status(), agent.counters(), ProcessMetrics.now(requests.get()));
        return new ApiResponse(200, MetricsPage.CONTENT_TYPE, text);
    }

    private ApiResponse report(ApiRequest request) {
        List<String> formats = request.all("format");
        AgentStatus status = agent.status();
        if (request.acceptsJson() || formats.isEmpty()) {
            AgentReport report = request.all("tables").contains("false")
                    ? ReportBuilder.withoutTables(status, request.all("mac"))
                    : ReportBuilder.of(status);
            return ApiResponse.inParts(200, ApiResponse.JSON, JsonWriter.goIndentedChunks(report));
        }
        if (formats.size() > 1) {
            return ApiResponse.error(400, "error: must supply one format parameter");
        }
        try {
            Template template = Template.parse(formats.get(0));
            return ApiResponse.ok(template.print(ReportBuilder.of(status)));
        } catch (TemplateException e) {
            return ApiResponse.error(e.isSyntax() ? 400 : 500, String.valueOf(e.getMessage()));
        }
    }

    /** Renders a page, which must be fast unless documented otherwise. */
    private static CompletionStage<ApiResponse> readOnly(ApiRequest request, Supplier<ApiResponse> page) {
        return completedFuture(request.reads() ? page.get() : ApiResponse.wrongMethod());
    }
}
