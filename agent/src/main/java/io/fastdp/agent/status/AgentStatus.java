package io.fastdp.agent.status;

import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.dns.DnsStatus;
import io.fastdp.firewall.RulesStatus;
import io.fastdp.guard.GuardStatus;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.enforcement.PolicyStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A snapshot of the agent's state, for the status pages and {@code fastdp report}. Immutable; may be read by any
 * thread.
 *
 * @param version the version of this program, without a leading {@code v}
 * @param ready false while parts of the agent are still starting: the status pages then answer 503
 * @param versionCheck outcome of the check for newer versions
 * @param router this node's view of the mesh: its peers, routes and connections
 * @param datapath the state of the kernel's data path
 * @param ipam address allocation, if it is on
 * @param notReadyReason why the running agent is not ready
 * @param rules the state of this host's firewall rules; empty if the agent does not maintain any
 * @param problems logged failures that are not resolved yet
 * @param parts the names of the agent's bridge and datapath, and the path prefix of its state files, if known
 * @param policies Kubernetes' network policies, if the agent enforces them
 * @param names the state of the DNS server, if it is on
 * @param ipv6 the IPv6 addresses of containers
 * @param directRouting the state of direct routing, if it is on
 * @param multicast the state of multicast snooping, if it is on
 * @param guard the state of the source guard; empty on a secondary network
 * @param hang present if the agent's main loop is stuck
 */
public record AgentStatus(
        String version,
        boolean ready,
        VersionCheck versionCheck,
        RouterStatus router,
        DatapathStatus datapath,
        Optional<AllocatorStatus> ipam,
        Optional<Problem> notReadyReason,
        Optional<RulesStatus> rules,
        List<Problem> problems,
        Optional<HostResourceNames> parts,
        Optional<PolicyStatus> policies,
        Optional<DnsStatus> names,
        Ipv6 ipv6,
        Optional<DirectRoutingStatus> directRouting,
        Optional<MulticastStatus> multicast,
        Optional<GuardStatus> guard,
        Optional<Problem> hang) {

    /**
     * The IPv6 addresses of containers. Immutable.
     *
     * @param range of new containers
     * @param former networks of other prefixes that containers still use
     */
    public record Ipv6(Optional<Ipv6Range> range, List<IpPrefix> former) {
        static final Ipv6 NONE = new Ipv6(Optional.empty(), List.of());
    }

    /** Copies the lines. */
    public AgentStatus {
        problems = List.copyOf(problems);
    }

    /** A status without IPAM and the other optional parts. */
    public AgentStatus(
            String version, boolean ready, VersionCheck versionCheck, RouterStatus router, DatapathStatus datapath) {
        this(
                version,
                ready,
                versionCheck,
                router,
                datapath,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Ipv6.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** A copy in which some fields may be replaced. Confined to one thread. */
    private static final class Copy {
        private boolean ready;
        private Optional<AllocatorStatus> ipam;
        private Optional<Problem> obstacle;
        private Optional<RulesStatus> rules;
        private List<Problem> problems;
        private Optional<HostResourceNames> parts;
        private Optional<PolicyStatus> policies;
        private Optional<DnsStatus> names;
        private Ipv6 ipv6;
        private Optional<DirectRoutingStatus> directRouting;
        private Optional<MulticastStatus> multicast;
        private Optional<GuardStatus> guard;
        private Optional<Problem> hang;

        Copy(AgentStatus of) {
            ready = of.ready;
            ipam = of.ipam;
            obstacle = of.notReadyReason;
            rules = of.rules;
            problems = of.problems;
            parts = of.parts;
            policies = of.policies;
            names = of.names;
            ipv6 = of.ipv6;
            directRouting = of.directRouting;
            multicast = of.multicast;
            guard = of.guard;
            hang = of.hang;
        }
    }

    private AgentStatus with(Consumer<Copy> change) {
        Copy copy = new Copy(this);
        change.accept(copy);
        return new AgentStatus(
                version,
                copy.ready,
                versionCheck,
                router,
                datapath,
                copy.ipam,
                copy.obstacle,
                copy.rules,
                copy.problems,
                copy.parts,
                copy.policies,
                copy.names,
                copy.ipv6,
                copy.directRouting,
                copy.multicast,
                copy.guard,
                copy.hang);
    }

    /** Returns a copy with the IPAM status. */
    public AgentStatus with(AllocatorStatus status) {
        return with(copy -> copy.ipam = Optional.of(status));
    }

    /** Returns a copy that is not ready, for this reason. */
    public AgentStatus notReady(Problem why) {
        return with(copy -> {
            copy.ready = false;
            copy.obstacle = Optional.of(why);
        });
    }

    /** Returns a copy with the status of the host's firewall rules. */
    public AgentStatus with(RulesStatus kept) {
        return with(copy -> copy.rules = Optional.of(kept));
    }

    /** Returns a copy with these unresolved problems. */
    public AgentStatus withProblems(List<Problem> open) {
        return with(copy -> copy.problems = open);
    }

    /** Returns a copy with the names of the agent's devices and files. */
    public AgentStatus with(HostResourceNames onHost) {
        return with(copy -> copy.parts = Optional.of(onHost));
    }

    /** Returns a copy with the network policy status. */
    public AgentStatus with(PolicyStatus status) {
        return with(copy -> copy.policies = Optional.of(status));
    }

    /** Returns a copy with the DNS status. */
    public AgentStatus with(DnsStatus status) {
        return with(copy -> copy.names = Optional.of(status));
    }

    /** Returns a copy with the IPv6 status. */
    public AgentStatus with(Ipv6 status) {
        return with(copy -> copy.ipv6 = status);
    }

    /** Returns a copy with the status of direct routing. */
    public AgentStatus with(DirectRoutingStatus status) {
        return with(copy -> copy.directRouting = Optional.of(status));
    }

    /** Returns a copy with the status of multicast snooping. */
    public AgentStatus with(MulticastStatus status) {
        return with(copy -> copy.multicast = Optional.of(status));
    }

    /** Returns a copy with the status of the source guard. */
    public AgentStatus with(GuardStatus status) {
        return with(copy -> copy.guard = Optional.of(status));
    }

    /** Returns a copy with the result of {@link AgentControl#hang}. */
    public AgentStatus withHang(Optional<String> why) {
        return with(copy -> copy.hang = why.map(text -> new Problem(ProblemCode.AGENT_HUNG, text)));
    }

    /** What is shown before the agent has published anything. */
    public static AgentStatus starting(String version) {
        return new AgentStatus(version, false, VersionCheck.DISABLED, RouterStatus.EMPTY, DatapathStatus.NONE);
    }
}
