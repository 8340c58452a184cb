package io.fastdp.diagnostics.report;

import io.fastdp.base.log.Problem;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.SkipReason;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The agent's JSON status report, from its HTTP endpoint {@code /report}, reduced to what the diagnostic tools use.
 * Immutable.
 *
 * @param version the version of the agent, if it reports one
 * @param ipam the state of the IP address allocator; empty if the agent allocates no addresses
 * @param host the names of the agent's devices and files; empty for Weave Net and the first fastdp release, which do
 *     not report them
 * @param ipv6 the containers' IPv6 range, if they have one
 * @param dnsAddress {@code host:port} of the DNS server, if it listens
 * @param sleeveOnly present if the node has no kernel data path, and so sends all frames over sleeve, the user-space
 *     overlay
 * @param problems the problems that the agent reports; if {@code hasCodes} is false, the list is empty until {@link
 *     ReportReader#withProblems} has read them from the text status pages
 * @param hasCodes whether the report identifies problems by machine-readable codes; older agents provide only text
 * @param lacksPassword whether the report says that the mesh has no password
 * @param directRouting the state of direct routing, if it is on
 * @param multicast the state of multicast snooping, if it is on
 */
public record AgentReport(
        Optional<String> version,
        RouterReport router,
        Optional<IpamReport> ipam,
        Optional<HostResourceNames> host,
        Optional<Ipv6Range> ipv6,
        Optional<String> dnsAddress,
        Optional<SleeveOnly> sleeveOnly,
        List<Problem> problems,
        boolean hasCodes,
        boolean lacksPassword,
        Optional<DirectRoutingReport> directRouting,
        Optional<MulticastReport> multicast) {

    /**
     * Why a node sends all frames over sleeve.
     *
     * @param reasons those that this version knows; may be empty
     */
    public record SleeveOnly(Set<SkipReason.Code> reasons) {}

    AgentReport withProblems(List<Problem> found) {
        return new AgentReport(
                version,
                router,
                ipam,
                host,
                ipv6,
                dnsAddress,
                sleeveOnly,
                found,
                hasCodes,
                lacksPassword,
                directRouting,
                multicast);
    }
}
