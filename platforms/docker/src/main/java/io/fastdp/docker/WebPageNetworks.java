package io.fastdp.docker;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.FluentIterable;
import com.google.common.collect.ListMultimap;
import io.fastdp.base.json.Json;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.dns.DnsStatus;
import io.fastdp.dns.NameEntry;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the web page's list of Docker networks. The agent knows other hosts' containers only by their DNS names, so a container
 * counts towards the smallest subnet that has its address.
 */
public record WebPageNetworks(DockerStatus docker, Optional<DnsStatus> dns, RouterReport router) {
    private static final int MAX_LISTED = 100;

    private static final Comparator<NameEntry> BY_CONTAINER = Comparator.comparingLong(
                    (NameEntry each) -> Ipv4.toLong(each.address()))
            .thenComparing(NameEntry::container);

    /** Takes the snapshots of the features that are on. */
    public static WebPageNetworks of(DockerStatus docker, List<?> snapshots, RouterReport router) {
        return new WebPageNetworks(
                docker,
                FluentIterable.from(snapshots).filter(DnsStatus.class).first().toJavaUtil(),
                router);
    }

    public List<ObjectNode> all() {
        List<Cidr> smallestFirst = docker.networks().stream()
                .map(DockerStatus.Network::subnet)
                .sorted(Comparator.comparingLong(Cidr::size))
                .toList();
        ListMultimap<Cidr, NameEntry> bySubnet = ArrayListMultimap.create();
        dns.stream()
                .flatMap(names -> names.entries().get().stream())
                .filter(entry -> entry.isLive() && entry.isOfDocker())
                .forEach(entry -> smallestFirst.stream()
                        .filter(subnet -> subnet.contains(entry.address()))
                        .findFirst()
                        .ifPresent(subnet -> bySubnet.put(subnet, entry)));
        return docker.networks().stream()
                .map(each -> network(each, bySubnet.get(each.subnet())))
                .toList();
    }

    private ObjectNode network(DockerStatus.Network network, List<NameEntry> entries) {
        Map<NameEntry, List<NameEntry>> containers = new TreeMap<>(BY_CONTAINER);
        entries.forEach(entry ->
                containers.computeIfAbsent(entry, first -> new ArrayList<>()).add(entry));
        ObjectNode fields = Json.object()
                .put("name", network.name())
                .put("subnet", network.subnet().toString())
                .put("isolated", network.isolated());
        dns.ifPresent(names -> fields.put("total", containers.size())
                .putPOJO(
                        "containers",
                        containers.values().stream()
                                .limit(MAX_LISTED)
                                .map(each -> container(each, names.domain()))
                                .toList()));
        return fields;
    }

    private ObjectNode container(List<NameEntry> entries, String domain) {
        NameEntry first = entries.get(0);
        // Docker makes the short id a container's host name, which says nothing to people.
        String shortId = first.container().substring(0, DockerContainers.SHORT_ID);
        List<String> names = entries.stream()
                .map(entry -> entry.hostname().replaceFirst(Pattern.quote("." + domain) + "$", ""))
                .filter(name -> !name.equals(shortId))
                .toList();
        String peer = first.origin().toString();
        return Json.object()
                .putPOJO("names", names.isEmpty() ? List.of(shortId) : names)
                .put("address", first.address().getHostAddress())
                .putPOJO(
                        "node",
                        router.peers().stream()
                                .filter(each -> each.name().equals(peer))
                                .map(PeerReport::nickName)
                                .findFirst()
                                .orElse(peer));
    }
}
