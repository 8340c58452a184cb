package io.fastdp.dns.feature;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.DomainNames;
import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.diagnostics.report.DnsReport;
import io.fastdp.dns.DnsService;
import io.fastdp.dns.DnsStatus;
import io.fastdp.dns.NameEntry;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import java.net.Inet4Address;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Handles the DNS requests of the HTTP API ({@code /name}, {@code /domain}, {@code /dns-address}), and formats the DNS
 * entries for {@code /status/dns} and the report. Stateless; does not block.
 */
final class DnsHandler {
    static final List<HttpPath> PATHS = List.of(
            new HttpPath(
                    Pattern.compile("/name(/.*)?|/domain|/dns-address(-port)?"),
                    HttpPath.Kind.CONTROL,
                    ApiResponse.error(404, UnavailableFeatureMessages.NAMES)),
            new HttpPath(Pattern.compile("/status/dns"), HttpPath.Kind.STATUS_PAGE, ApiResponse.serviceDisabled()));

    private static final String NAME = "/name";
    private static final int SHORT_ID = 12;
    private static final Pattern CONTAINER = Pattern.compile("[!-~]{1,255}");
    private static final Logger LOG = LoggerFactory.getLogger(DnsHandler.class);

    private DnsHandler() {}

    static CompletionStage<ApiResponse> answer(DnsService names, ApiRequest request) {
        if (request.reads()) {
            return CompletableFuture.completedFuture(read(names, request));
        }
        ApiResponse response = request.path().startsWith(NAME) ? change(names, request) : ApiResponse.wrongMethod();
        return names.flush()
                .thenApply(saved -> response)
                .exceptionally(e -> ApiResponse.error(503, Futures.message(e)));
    }

    private static ApiResponse read(DnsService names, ApiRequest request) {
        return switch (request.path()) {
            case "/domain" -> ApiResponse.ok(names.domain());
            case "/dns-address", "/dns-address-port" ->
                address(names.status(), request.path().endsWith("port"));
            case NAME -> list(names, request);
            default -> ApiResponse.wrongMethod();
        };
    }

    private static ApiResponse address(DnsStatus status, boolean withPort) {
        return status.address()
                .map(at -> ApiResponse.ok(withPort ? status.addressText() : at.getHostString()))
                .orElseGet(() -> ApiResponse.error(503, String.join("; ", status.problems())));
    }

    /**
     * Lists all entries as JSON, or the addresses of {@code fqdn}, or the addresses registered for {@code container}.
     */
    private static ApiResponse list(DnsService names, ApiRequest request) {
        if (request.acceptsJson()) {
            List<ObjectNode> all = Lists.transform(
                    names.table().all(),
                    each -> Json.object()
                            .put("ContainerID", each.container())
                            .put("Origin", each.origin().value())
                            .put("Addr", Ipv4.toLong(each.address()))
                            .put("Hostname", each.hostname())
                            .put("Version", each.version())
                            .put("Tombstone", each.tombstone()));
            return ApiResponse.inParts(200, "application/json", JsonWriter.goIndentedChunks(all));
        }
        return request.first("fqdn")
                .map(name -> names.table().addresses(DomainNames.qualified(name, names.domain())).stream())
                .or(() -> request.first("container")
                        .map(id -> names.table().own(id).stream()
                                .map(NameEntry::address)
                                .distinct()))
                .map(addresses -> ApiResponse.ok(addresses
                        .map(each -> each.getHostAddress() + "\n")
                        .sorted()
                        .collect(Collectors.joining())))
                .orElseGet(ApiResponse::wrongMethod);
    }

    /** {@code /name[/CONTAINER[/ADDRESS]]} */
    private static ApiResponse change(DnsService names, ApiRequest request) {
        List<String> words =
                Splitter.on('/').omitEmptyStrings().splitToList(request.path().substring(NAME.length()));
        if (words.size() > 2 || !(request.deletes() || (request.puts() && words.size() == 2))) {
            return ApiResponse.wrongMethod();
        }
        Optional<String> name = request.first("fqdn").filter(text -> !text.isEmpty());
        Optional<Inet4Address> address;
        try {
            address = words.stream().skip(1).findFirst().map(Cidr::parseAddress);
        } catch (IllegalArgumentException e) {
            return ApiResponse.error(400, String.valueOf(e.getMessage()));
        }
        if (request.puts()) {
            return add(names, DomainNames.absolute(name.orElse("")), words.get(0), address.orElseThrow());
        }
        names.table().remove(words.stream().findFirst(), address, name);
        return ApiResponse.noContent();
    }

    private static ApiResponse add(DnsService names, String name, String container, Inet4Address address) {
        if (!DomainNames.isValid(name) || !CONTAINER.matcher(container).matches()) {
            return ApiResponse.error(
                    400,
                    "fqdn must be a name of letters, digits, - and _, such as web." + names.domain()
                            + ", and the container's id one word");
        }
        if (DomainNames.isIn(name, names.domain())) {
            names.table().add(name, container, address);
        } else {
            LOG.info(
                    "[nameserver] Ignoring registration {} {} {} (not a subdomain of {})",
                    name,
                    address.getHostAddress(),
                    container,
                    names.domain());
        }
        return ApiResponse.noContent();
    }

    /** The page {@code /status/dns}. */
    static String text(DnsStatus status) {
        StringBuilder page = new StringBuilder();
        for (NameEntry each : status.entries().get()) {
            if (each.isLive()) {
                String name = each.hostname();
                String container = each.container()
                        .substring(0, Math.min(SHORT_ID, each.container().length()));
                page.append(String.format(
                        Locale.ROOT,
                        "%-12s %-15s %12s %s\n",
                        LogMessageFormatter.singleLine(
                                DomainNames.canonical(name).endsWith("." + status.domain())
                                        ? name.substring(
                                                0,
                                                name.length() - status.domain().length() - 1)
                                        : name),
                        each.address().getHostAddress(),
                        container.replaceAll("[^!-~]", "?"),
                        each.origin()));
            }
        }
        return page.toString();
    }

    /** @param tables whether the entries are listed */
    static DnsReport report(DnsStatus status, boolean tables) {
        List<DnsReport.Entry> entries = Lists.transform(
                tables ? status.entries().get() : List.<NameEntry>of(),
                each -> new DnsReport.Entry(
                        each.hostname(),
                        each.origin().toString(),
                        each.container(),
                        each.address().getHostAddress(),
                        each.version(),
                        each.tombstone()));
        return new DnsReport(status.domain(), status.upstream(), status.addressText(), status.ttl(), entries);
    }
}
