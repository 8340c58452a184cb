package io.fastdp.agent.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.Problem;
import io.fastdp.feature.http.ApiResponse;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Serves the web status page, as one self-contained HTML file, and the JSON data that it polls. The resource files are
 * not cached, because they are rarely requested. Thread-safe.
 */
record WebPage(
        AgentControl agent,
        MetricsHistory history,
        WebPageFindings findings,
        WebPageFindings.NodeCheck check,
        AtomicReference<Survey> members) {
    /** A placeholder for the content of a file or for the initial data. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([^{}]+)}}");

    private static final String DATA = "data";

    /** A survey asks every node, so a larger network gets a longer pause between two of them. */
    private static final Duration PAUSE_PER_NODE = Duration.ofMillis(30);

    /** The latest table of the members, and its monotonic time. */
    record Survey(NodeTable table, Duration at) {
        static final Survey NONE = new Survey(NodeTable.EMPTY, Duration.ZERO);

        boolean isDue() {
            Duration pause = PAUSE_PER_NODE.multipliedBy(table.nodes().size());
            return equals(NONE) || MonotonicTime.now().minus(at).compareTo(pause) >= 0;
        }
    }

    /** The HTML page with the initial data. */
    ApiResponse page() {
        String first = fields();
        try {
            String empty = read("page.html");
            String page = PLACEHOLDER
                    .matcher(empty)
                    .replaceAll(
                            part -> Matcher.quoteReplacement(part.group(1).equals(DATA) ? first : read(part.group(1))));
            return new ApiResponse(200, "text/html; charset=utf-8", page).with(headers(page));
        } catch (UncheckedIOException e) {
            return ApiResponse.error(500, "this installation has no web page: " + e.getMessage());
        }
    }

    /** The current data, which the open page polls. */
    ApiResponse data() {
        return new ApiResponse(200, ApiResponse.JSON, fields()).with(Map.of("cache-control", "no-store"));
    }

    private String fields() {
        AgentStatus status = agent.status();
        Set<Problem.Key> problems = ProblemCollector.withNotReadyReason(status).stream()
                .map(Problem::key)
                .collect(Collectors.toSet());
        findings.refreshIfDue(problems);
        // The answers arrive in time for the next poll.
        if (Objects.requireNonNull(members.get()).isDue()) {
            check.nodes().thenAccept(table -> members.set(new Survey(table, MonotonicTime.now())));
        }
        NodeTable nodes = Objects.requireNonNull(members.get()).table();
        return JsonWriter.goCompact(new WebPageData(status, history, findings, nodes).all(agent.hang(), Instant.now()));
    }

    private static String read(String file) {
        try (InputStream in = WebPage.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new FileNotFoundException(file);
            }
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The content security policy allows only the inline scripts and styles, and requests to this agent only. */
    private static Map<String, String> headers(String page) {
        return Map.of(
                "content-security-policy",
                "default-src 'none'; script-src " + hashes(page, "script") + "; style-src " + hashes(page, "style")
                        + "; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
                "referrer-policy",
                "no-referrer",
                "cache-control",
                "no-store",
                "vary",
                "accept");
    }

    private static String hashes(String page, String tag) {
        List<String> hashes = new ArrayList<>();
        String begin = "<" + tag + ">";
        for (int at = page.indexOf(begin); at >= 0; at = page.indexOf(begin, at + 1)) {
            String text = page.substring(at + begin.length(), page.indexOf("</" + tag + ">", at));
            byte[] hash = Hashing.sha256().hashString(text, UTF_8).asBytes();
            hashes.add("'sha256-" + Base64.getEncoder().encodeToString(hash) + "'");
        }
        return String.join(" ", hashes);
    }
}
