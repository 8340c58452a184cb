package io.fastdp.diagnostics.lookup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import com.google.common.net.InetAddresses;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.DomainNames;
import io.fastdp.diagnostics.report.PolicyExplanation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Looks up DNS names and pods of the whole network through the local agent's HTTP API, to resolve the names that users
 * type. Blocking; not thread-safe.
 */
public final class AgentNameLookup {
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    private final HttpApi agent;
    private final Supplier<List<Entry>> entries = Suppliers.memoize(this::readEntries);
    private final Set<String> errors = new LinkedHashSet<>();

    /** API paths whose service is disabled or not responding. */
    private final Set<String> unavailable = new HashSet<>();

    /** The agent's HTTP API. */
    public interface HttpApi {

        /** Requests a path, preferring JSON. */
        HttpReply get(String page) throws IOException;
    }

    /** A DNS record; the name is in lower case and ends with a dot. */
    record Entry(String name, String container, InetAddress address) {}

    /** A pod as the API server describes it. */
    record Pod(String name, String node, List<InetAddress> addresses) {}

    public AgentNameLookup(HttpApi agent) {
        this.agent = agent;
    }

    /** A lookup that finds nothing and contacts no agent. */
    static AgentNameLookup none() {
        return new AgentNameLookup(page -> new HttpReply(NOT_FOUND, ""));
    }

    /** The errors that requests to the agent ended with, one line each. */
    Set<String> errors() {
        return errors;
    }

    List<Entry> entries() {
        return entries.get();
    }

    /** The entries of a name, with or without the domain. */
    List<Entry> entries(String name) {
        Optional<String> domain = entries().isEmpty() ? Optional.empty() : read("/domain", "");
        String wanted = domain.map(it -> Ascii.toLowerCase(DomainNames.qualified(name, it)))
                .orElse("");
        return entries().stream().filter(each -> each.name().equals(wanted)).toList();
    }

    private List<Entry> readEntries() {
        return read("/name", "")
                .flatMap(body -> parse(body, AgentNameLookup::liveEntries))
                .orElse(List.of());
    }

    private static Optional<List<Entry>> liveEntries(String body) throws IOException {
        // The page is an array, or null.
        JsonField all = JsonField.root(Json.readStrict(body));
        return Optional.of(all.listOrEmpty().stream()
                .filter(each -> each.get("Tombstone").longValue() == 0)
                .map(each -> new Entry(
                        Ascii.toLowerCase(each.get("Hostname").string()),
                        each.get("ContainerID").string(),
                        InetAddresses.fromInteger((int) each.get("Addr").longValue())))
                .toList());
    }

    /** Finds a pod of any node by its name, with or without the namespace, or by its address. */
    Optional<Pod> pod(String text) {
        Optional<Pod> byIpv4 = pod(text, "127.0.0.1");
        Set<String> before = Set.copyOf(errors);
        Optional<Pod> byIpv6 = pod(text, "::1");
        errors.retainAll(before); // most pods have no IPv6 address
        List<InetAddress> addresses = Stream.concat(byIpv4.stream(), byIpv6.stream())
                .flatMap(pod -> pod.addresses().stream())
                .distinct()
                .toList();
        return byIpv4.or(() -> byIpv6).map(pod -> new Pod(pod.name(), pod.node(), addresses));
    }

    /** @param source selects the IP version */
    private Optional<Pod> pod(String text, String source) {
        String query = "?json=true&port=icmp&source=" + source + "&destination=" + URLEncoder.encode(text, UTF_8);
        return read("/policy/explain", query)
                .flatMap(body -> parse(body, PolicyExplanation::parseDestination))
                .map(pod -> new Pod(pod.name(), pod.node(), List.of(pod.address())));
    }

    private Optional<String> read(String path, String query) {
        if (unavailable.contains(path)) {
            return Optional.empty();
        }
        try {
            HttpReply reply = agent.get(path + query);
            if (reply.status() == OK) {
                return Optional.of(reply.body());
            }
            if (reply.status() != NOT_FOUND) {
                errors.add(LogMessageFormatter.singleLine(reply.body().strip()));
            }
            if (reply.status() != BAD_REQUEST) {
                unavailable.add(path);
            }
        } catch (IOException e) {
            errors.add(String.valueOf(e.getMessage()));
            unavailable.add(path);
        }
        return Optional.empty();
    }

    private interface Parser<T> {
        Optional<T> parse(String json) throws IOException;
    }

    private <T> Optional<T> parse(String json, Parser<T> parser) {
        try {
            return parser.parse(json);
        } catch (IOException | JsonFieldException e) {
            errors.add("the agent's response is malformed: " + e.getMessage());
            return Optional.empty();
        }
    }
}
