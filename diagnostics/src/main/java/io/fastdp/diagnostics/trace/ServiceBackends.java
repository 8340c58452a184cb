package io.fastdp.diagnostics.trace;

import io.fastdp.diagnostics.packetpath.IptablesEvaluator;
import io.fastdp.diagnostics.packetpath.IptablesEvaluator.Result;
import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.diagnostics.packetpath.Verdict;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The backends to which the kernel translates a service address, as programmed by kube-proxy or another program.
 * Immutable.
 *
 * @param mechanism the mechanism: IPVS, nftables or iptables
 * @param rules the iptables rule for each backend; empty for the other mechanisms
 * @param backends the backends, of which the kernel chooses one for each connection; empty if no pod is ready
 */
record ServiceBackends(String mechanism, List<Result> rules, List<InetSocketAddress> backends) {
    private static final String IPTABLES = "iptables";

    /**
     * Looks up the connection's destination. Returns empty if it is not a service.
     *
     * @param entry the device on which the source's packets arrive; blank if this host is the source
     * @param own the addresses of this host
     */
    static Optional<ServiceBackends> find(
            NetlinkKernel kernel,
            TracedConnection question,
            IptablesEvaluator rules,
            String entry,
            Set<InetAddress> own)
            throws IOException {
        Optional<ServiceBackends> mapped = IpvsServices.backends(question)
                .map(backends -> new ServiceBackends(IpvsServices.NAME, List.of(), backends))
                .or(() -> NftServices.backends(kernel, question, own.contains(question.destination()))
                        .map(backends -> new ServiceBackends(NftServices.NAME, List.of(), backends)));
        if (mapped.isPresent()) {
            return mapped;
        }
        SyntheticPacket packet = question.firstPacket(entry, "", own);
        List<Result> ends = rules.evaluate("nat", entry.isEmpty() ? "OUTPUT" : "PREROUTING", packet).stream()
                .filter(end ->
                        end.verdict() == Verdict.TRANSLATED && end.target().isPresent())
                .toList();
        return ends.isEmpty() && !rules.isForServiceWithoutEndpoints(packet)
                ? Optional.empty()
                : Optional.of(new ServiceBackends(
                        IPTABLES,
                        ends,
                        ends.stream().flatMap(end -> end.target().stream()).toList()));
    }

    /** Returns the iptables rule that translates to a backend; blank if there is none. */
    String rule(InetSocketAddress backend) {
        return rules.stream()
                .filter(end -> end.target().equals(Optional.of(backend)))
                .map(Result::rule)
                .findFirst()
                .orElse("");
    }
}
