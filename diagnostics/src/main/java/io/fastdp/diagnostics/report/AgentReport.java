package io.fastdp.diagnostics.report;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An agent's status report, the document that {@code GET /report} returns. Immutable.
 *
 * @param mode the network's role, unless it is the containers' main network
 * @param ipam the state of the IP address allocator; empty if the agent allocates no addresses
 * @param ipv6 the containers' IPv6 range, if they have one
 * @param formerIpv6 networks of other prefixes that containers still use
 * @param features the sections of the optional features that are on
 * @param restrictedApi present with {@code --restrict-api}
 * @param declined the features' switches that the operator has set to false, which the doctor does not suggest again
 * @param host the names of the agent's devices and files; empty for Weave Net
 * @param problems absent for Weave Net
 * @param dataPath empty until the agent has chosen its data path, and for Weave Net
 */
public record AgentReport(
        @JsonLenient boolean ready,
        Optional<String> version,
        @JsonLenient VersionCheck versionCheck,
        RouterReport router,
        @JsonCode Optional<NetworkRole> mode,
        @JsonProperty("IPAM") Optional<IpamReport> ipam,
        @JsonProperty("IPv6") Optional<Ipv6Range> ipv6,
        @JsonProperty("FormerIPv6") @JsonInclude(NON_EMPTY) List<IpPrefix> formerIpv6,
        @JsonUnwrapped Sections features,
        @JsonProperty("RestrictedAPI") Optional<Boolean> restrictedApi,
        @JsonInclude(NON_EMPTY) List<String> declined,
        Optional<HostResourceNames> host,
        Optional<List<Problem>> problems,
        Optional<DataPathReport> dataPath,
        @JsonProperty("IPAMStatus") Optional<IpamReport.Status> ipamStatus)
        implements Capitalized {

    /** Go's zero time, which Weave Net prints for "never". */
    public static final String NO_TIME = "0001-01-01T00:00:00Z";

    /** The result of Weave Net's check for newer versions. fastdp makes no such check. */
    public record VersionCheck(boolean enabled, boolean success, String newVersion, String nextCheckAt)
            implements Capitalized {
        public static final VersionCheck DISABLED = new VersionCheck(false, false, "", NO_TIME);
    }

    /**
     * Returns a feature's section; empty if the feature is off.
     *
     * @throws IllegalArgumentException if the section is malformed
     */
    public <R> Optional<R> section(Section<R> section) {
        return features.get(section);
    }

    public Optional<CacheReport> ebpf() {
        return section(CacheReport.SECTION);
    }

    public Optional<EspOffloadReport> espOffload() {
        return section(EspOffloadReport.SECTION);
    }

    public Optional<NatReport> natTraversal() {
        return section(NatReport.SECTION);
    }

    public Optional<FixedRangeReport> fixedRange() {
        return section(FixedRangeReport.SECTION);
    }

    public Optional<GuestReport> guests() {
        return section(GuestReport.SECTION);
    }

    public Optional<IsolationReport> isolation() {
        return section(IsolationReport.SECTION);
    }

    public Optional<DnsReport> dns() {
        return section(DnsReport.SECTION);
    }

    /** The {@code host:port} of the DNS server, if it listens. */
    public Optional<String> dnsAddress() {
        return dns().map(DnsReport::address).filter(address -> !address.isEmpty());
    }

    public IsolatedSubnets isolatedSubnets() {
        return isolation()
                .flatMap(any -> ipam)
                .map(IpamReport::subnetsIfIsolated)
                .orElse(IsolatedSubnets.NONE);
    }

    /** The nodes that own addresses or have only just been lost, and are not in the mesh: their nicknames by peer name. */
    public NavigableMap<String, String> unreachableNodes() {
        NavigableMap<String, String> nodes = new TreeMap<>();
        router.heldPeers().forEach(each -> nodes.put(each.name(), each.nickName()));
        ipam.stream()
                .flatMap(it -> it.entries().stream())
                .filter(each -> !each.reachable() && each.size() > 0)
                .forEach(each ->
                        nodes.merge(each.peer(), each.nickName(), (held, owner) -> owner.isEmpty() ? held : owner));
        nodes.keySet().removeAll(router.nextHops().keySet());
        nodes.replaceAll((name, nickName) -> LogMessageFormatter.singleLine(PeerId.displayName(name, nickName)));
        return nodes;
    }

    /** Whether the report says that the mesh has no password. */
    public boolean lacksPassword() {
        return !router.settings().encryption().orElse(true);
    }

    /** Present, with the reasons that this version knows, if the node has no kernel data path and uses only sleeve. */
    public Optional<List<SkipReason.Code>> sleeveOnly() {
        return dataPath.filter(path -> path.type() == DataPathReport.Type.SLEEVE)
                .map(path -> Lists.transform(path.skipped(), SkipReason::code));
    }
}
