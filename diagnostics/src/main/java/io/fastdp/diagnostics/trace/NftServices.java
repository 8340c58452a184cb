package io.fastdp.diagnostics.trace;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.TableName;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Looks up the backends of a Kubernetes service for {@code fastdp trace}, when kube-proxy runs in nftables mode.
 * Confined to one thread.
 *
 * <p>In kube-proxy's table, a verdict map leads from the service's address, protocol and port to its chain. That chain
 * jumps to the chain of a random endpoint, which applies destination NAT. Another map lists the services without
 * endpoints.
 */
record NftServices(NftNetlink nft, TableName table) {
    /** The name to display. */
    static final String NAME = "nftables";

    private static final String TABLE = "kube-proxy";
    private static final String SERVICES = "service-ips";
    private static final String NODE_PORTS = "service-nodeports";
    private static final String NO_ENDPOINTS = "no-endpoint-services";
    private static final String NO_ENDPOINT_NODE_PORTS = "no-endpoint-nodeports";

    /** Returns the backends of a service, or empty if there is no such service. */
    static Optional<List<InetSocketAddress>> backends(
            NetlinkKernel kernel, TracedConnection question, boolean isToNode) {
        TableName table = new TableName(NftFamily.of(question.version()), TABLE);
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            return new NftServices(nft, table).of(question, isToNode);
        } catch (NetlinkException e) {
            return Optional.empty(); // this kernel has no nftables, or no such table
        }
    }

    private Optional<List<InetSocketAddress>> of(TracedConnection question, boolean isToNode) throws NetlinkException {
        FieldValue key = FieldValue.joined(
                FieldValue.address(question.destination()),
                FieldValue.u8(question.protocol()),
                FieldValue.be16(question.port()));
        List<InetSocketAddress> backends = new ArrayList<>();
        Optional<String> service = chain(SERVICES, key);
        FieldValue port = FieldValue.joined(FieldValue.u8(question.protocol()), FieldValue.be16(question.port()));
        if (isToNode && chain(NO_ENDPOINT_NODE_PORTS, port).isPresent()) {
            return Optional.of(backends);
        }
        if (service.isEmpty() && isToNode) {
            service = chain(NODE_PORTS, port);
        }
        if (service.isPresent()) {
            follow(service.get(), nft.rules(table), new HashSet<>(), backends);
        }
        return service.isPresent() || chain(NO_ENDPOINTS, key).isPresent() ? Optional.of(backends) : Optional.empty();
    }

    private Optional<String> chain(String map, FieldValue key) throws NetlinkException {
        return verdicts(map).stream()
                .filter(element -> element.first().equals(key))
                .flatMap(element -> element.verdict().stream())
                .map(NftVerdict::chain)
                .findFirst();
    }

    private List<NftElement> verdicts(String map) throws NetlinkException {
        return nft.elements(table, NftSet.of(map).toVerdicts());
    }

    /** Adds all NAT destinations of a chain and of the chains that it jumps to. */
    private void follow(
            String chain, Map<String, List<NftRule>> rules, Set<String> followed, List<InetSocketAddress> backends)
            throws NetlinkException {
        if (!followed.add(chain)) {
            return;
        }
        for (NftRule rule : rules.getOrDefault(chain, List.of())) {
            rule.newDestination().filter(backend -> !backends.contains(backend)).ifPresent(backends::add);
            List<String> next = new ArrayList<>();
            rule.verdict().ifPresent(verdict -> next.add(verdict.chain()));
            if (rule.verdictMap().isPresent()) {
                for (NftElement element : verdicts(rule.verdictMap().get())) {
                    element.verdict().ifPresent(verdict -> next.add(verdict.chain()));
                }
            }
            for (String each : next) {
                follow(each, rules, followed, backends);
            }
        }
    }
}
