package io.fastdp.diagnostics.doctor.reading;

import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.controller.device.BridgeFeature;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.secondary.NodeRole;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.packetpath.LinuxDistribution;
import io.fastdp.diagnostics.packetpath.ReachabilityCheck.Blockage;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.firewall.InstalledRules;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Route;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that {@code fastdp doctor} read from one node. It is the input of all checks. Immutable.
 *
 * <p>If a component could not be read, it holds the values of a healthy node, and {@code unseen} gives the reason. A
 * check must therefore not infer a fault from a lack of data: it may report something as missing only if a reading
 * explicitly says so.
 *
 * @param agent the agent's state and report
 * @param service the agent's systemd service, if there is one
 * @param devices the network devices and routes
 * @param pods the interfaces inside the pods
 * @param duplicates the addresses that are in use twice
 * @param filter the firewall's effect on traffic
 * @param bridgeDropRules the firewall rules that drop traffic to bridges added with {@code fastdp attach-bridge}, by
 *     bridge name
 * @param host the kernel's settings and counters
 * @param files the state of the agent's disk and of the CNI configuration
 * @param external the findings of the {@link ExternalCheck}s and of the features
 * @param advice the features' notes
 * @param load the CPU load
 * @param unseen the parts that could not be read, one line per reason
 */
public record NodeReadings(
        AgentSnapshot agent,
        Optional<Service> service,
        Devices devices,
        List<PodInterfaceSnapshot> pods,
        List<Duplicate> duplicates,
        Filter filter,
        Map<String, String> bridgeDropRules,
        Host host,
        HostFiles files,
        List<Finding> external,
        List<DoctorNote> advice,
        CpuLoad load,
        List<String> unseen) {
    /** Adds the features' results, and replaces the list of what could not be read. */
    public NodeReadings with(List<Finding> findings, List<DoctorNote> notes, List<String> allUnseen) {
        List<Finding> all = Stream.concat(findings.stream(), external.stream()).toList();
        return new NodeReadings(
                agent,
                service,
                devices,
                pods,
                duplicates,
                filter,
                bridgeDropRules,
                host,
                files,
                all,
                notes,
                load,
                allUnseen);
    }

    /**
     * Whether not even the devices could be read, so that an absence of findings means nothing. Every host has a
     * loopback device.
     */
    public boolean isInconclusive() {
        return devices.links().isEmpty();
    }

    /** What the external checks suggest although nothing is wrong. */
    public List<Finding> notes() {
        return external.stream()
                .filter(finding -> finding.severity() == Finding.Severity.NOTE)
                .toList();
    }

    /** Whether this node's agent responds. */
    public boolean hasAgent() {
        return agent.state() == AgentSnapshot.State.RESPONDING;
    }

    public boolean isolatesSubnets() {
        return agent.report().flatMap(AgentReport::isolation).isPresent();
    }

    /** The version of the agent, if it responds. */
    public Optional<String> agentVersion() {
        return agent.report().flatMap(AgentReport::version);
    }

    /**
     * The state of the agent's systemd service.
     *
     * @param active its {@code ActiveState}, such as {@code active} or {@code failed}
     * @param detail its {@code SubState}, such as {@code auto-restart}
     * @param restarts the number of automatic restarts
     * @param since the time of the last state change
     * @param lastFatalError the agent's most recent fatal error in the journal
     * @param flags the extra flags that the agent is started with
     */
    public record Service(
            String active,
            String detail,
            int restarts,
            Optional<Instant> since,
            Optional<String> lastFatalError,
            List<String> flags) {}

    /**
     * The host's network devices.
     *
     * @param bridge the name of the containers' bridge
     * @param datapath the name of the datapath
     * @param links all links
     * @param addresses the bridge's IPv4 addresses
     * @param routes the main routing table
     * @param vports the datapath's vports; empty if there is no datapath
     * @param flows the number of flows in the datapath
     * @param lostNeighbours the addresses of remote containers whose neighbour entries were removed from the bridge
     *     while no agent was running
     * @param managers the network manager of each fastdp device that has one, by device name
     * @param features the bridge features that are enabled but must be disabled
     */
    public record Devices(
            String bridge,
            String datapath,
            List<Link> links,
            List<Cidr> addresses,
            List<Route> routes,
            Optional<Set<String>> vports,
            long flows,
            List<String> lostNeighbours,
            Map<String, String> managers,
            List<BridgeFeature> features) {
        /** Whether no pod's port is in the middle of being created or removed. */
        public boolean areSettled() {
            return links.stream()
                    .filter(DeviceNames::isContainerPort)
                    .allMatch(link -> link.isUp() && link.master().isPresent());
        }

        /** Returns the bridges that {@code fastdp attach-bridge} attached to the network. */
        public List<Link> joined() {
            Set<LinkIndex> joined = links.stream()
                    .filter(DeviceNames::isJoined)
                    .flatMap(link -> link.master().stream())
                    .collect(Collectors.toSet());
            return links.stream().filter(link -> joined.contains(link.index())).toList();
        }

        /** Whether the bridge is that of a secondary network, whose packets the host neither accepts nor routes. */
        public boolean isSecondary() {
            return link(bridge).filter(NodeRole::isSecondary).isPresent();
        }

        public Optional<Link> link(String name) {
            return links.stream().filter(link -> link.name().equals(name)).findFirst();
        }
    }

    /**
     * An address in use twice.
     *
     * @param user the pod or machine of this node that has it
     * @param other the second user, as {@code by pod …} of this node or {@code at node…}
     */
    public record Duplicate(String address, String user, String other) {}

    /**
     * A firewall rule on this host that drops traffic to or from another node.
     *
     * @param protocol {@code TCP}, {@code UDP} or {@code ESP}
     * @param port 0 for ESP
     * @param incoming whether it drops incoming rather than outgoing packets
     * @param place its table and chain
     * @param rule the rule as iptables or nft prints it
     */
    public record BlockingRule(String protocol, int port, boolean incoming, String place, String rule) {}

    /**
     * A firewall that denies incoming traffic by default, and lacks exceptions for that of other nodes.
     *
     * @param refused the ports, such as {@code 6783/tcp}, and {@link #ESP}
     * @param rule the place and text of the catch-all rule
     */
    public record DefaultDenial(String program, List<String> refused, String rule) {
        public static final String ESP = "ESP";
    }

    /**
     * What this host does to the VXLAN packets for a peer, apart from filtering them.
     *
     * @param natRule the place and text of a rule that translates them
     * @param ipsecOffSetting the sysctl that turns IPsec off on their device, if it is set
     */
    public record TunnelRoute(
            InetAddress peer, int udpPort, Optional<String> natRule, Optional<String> ipsecOffSetting) {}

    /**
     * The effect of the host's firewall and routes on traffic.
     *
     * @param rules fastdp's own rules; absent if they could not be read or are disabled
     * @param blocks the rules that drop traffic between nodes
     * @param services whether kube-proxy has rules on this host
     * @param cuts the routes, rules and settings that block pod traffic
     * @param ipv6Services whether kube-proxy has IPv6 rules and the bridge has an IPv6 address
     * @param clusterCidrs the networks of kube-proxy's {@code --cluster-cidr}, as far as its rules name them
     * @param tunnelRoutes one for each peer for which the rules were evaluated
     */
    public record Filter(
            Optional<InstalledRules> rules,
            List<BlockingRule> blocks,
            boolean services,
            List<Blockage> cuts,
            boolean ipv6Services,
            List<IpPrefix> clusterCidrs,
            List<TunnelRoute> tunnelRoutes,
            List<DefaultDenial> denials) {}

    /**
     * The kernel's settings and counters.
     *
     * @param settings the sysctls that were read, by path below {@code net}; blank if this kernel lacks one
     * @param grown the counters that increased during the scan, and by how much
     * @param neighbours the number of dynamic IPv4 neighbour entries
     */
    public record Host(Map<String, String> settings, Map<String, Long> grown, int neighbours) {
        /** Returns a numeric sysctl, if the kernel has it. */
        public Optional<Long> number(String setting) {
            return Optional.ofNullable(settings.get(setting))
                    .filter(text -> text.matches("\\d{1,18}"))
                    .map(Long::valueOf);
        }

        /** Whether a sysctl is known not to exist, as opposed to not having been read. */
        public boolean lacks(String setting) {
            return "".equals(settings.get(setting));
        }

        /** Whether bridged traffic traverses iptables. */
        public boolean filtersBridged() {
            return number("bridge/bridge-nf-call-iptables").equals(Optional.of(1L));
        }

        public long increaseOf(String counter) {
            return grown.getOrDefault(counter, 0L);
        }
    }

    /**
     * The state of the host's files.
     *
     * @param state the path prefix of the agent's files
     * @param unwritable why nothing can be written there
     * @param free the free space there, in bytes
     * @param plugins the CNI configuration files in order of precedence; runtimes use the first
     * @param ours fastdp's CNI configuration file, if it exists
     * @param bare the pod network namespaces that have no interface, with their creation times
     * @param distribution the host's Linux distribution, which determines package names
     */
    public record HostFiles(
            String state,
            Optional<String> unwritable,
            long free,
            List<String> plugins,
            Optional<String> ours,
            Map<String, Instant> bare,
            LinuxDistribution distribution,
            CniDirectories cni) {}
}
