package io.fastdp.policy.feature;

import com.google.common.base.Splitter;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.Node;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.MulticastMode;
import io.fastdp.policy.enforcement.PolicyOptions;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.fastdp.policy.kernel.KernelTables;
import io.fastdp.policy.model.AddressParser;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Connects the enforcement of Kubernetes' network policies to the agent. The platform decides whether it is on. */
public final class PolicyFeature implements Feature<PolicyOptions, PolicyStatus> {
    private static final Flag ALLOW_MCAST =
            FeatureFlag.off("ALLOW_MCAST", FeatureFlag.Scope.COMMAND_LINE, LaunchFlag.EXPECT_NPC, """
            Exempt multicast and broadcast traffic from network policies. Without this flag, an isolated pod needs an
            annotation on its namespace for such traffic. With `--allow-mcast=false`, no pod can send it.""");
    private static final Flag STRICT =
            FeatureFlag.off("STRICT_POLICIES", FeatureFlag.Scope.COMMAND_LINE, LaunchFlag.EXPECT_NPC, """
            When a network policy changes, also close the existing connections that it no longer allows.""");
    private static final Flag DNS_SERVERS = new FeatureFlag(
            "POLICY_DNS_SERVERS",
            Flag.Kind.TEXT,
            "ADDRESS,...",
            "",
            FeatureFlag.Scope.COMMAND_LINE,
            LaunchFlag.EXPECT_NPC,
            """
            The DNS servers from whose answers cluster policies learn the addresses of `domainNames`. By default, these are
            the cluster's DNS Service and NodeLocal DNSCache.""");

    private final ConnectionHistory history;

    public PolicyFeature(ConnectionHistory history) {
        this.history = history;
    }

    @Override
    public Declaration<PolicyOptions, PolicyStatus> declaration() {
        return new Declaration<>(
                "network-policy",
                PolicyOptions.class,
                PolicyStatus.class,
                List.of(ALLOW_MCAST, STRICT, DNS_SERVERS),
                "");
    }

    @Override
    public PolicyOptions settings(FlagReader flags) throws FlagException {
        Set<InetAddress> servers = new HashSet<>();
        for (String each : Splitter.on(',').trimResults().omitEmptyStrings().split(flags.text(DNS_SERVERS))) {
            servers.add(AddressParser.address(each)
                    .orElseThrow(() -> FlagException.fatal(DNS_SERVERS.dashed() + ": \"" + each
                            + "\" is not an IP address: list addresses without ports, separated by commas")));
        }
        return new PolicyOptions(multicast(flags), flags.on(STRICT), servers);
    }

    private static MulticastMode multicast(FlagReader flags) {
        if (!flags.isGiven(ALLOW_MCAST)) {
            return MulticastMode.BY_POLICY;
        }
        return flags.on(ALLOW_MCAST) ? MulticastMode.EXEMPT : MulticastMode.FORBIDDEN;
    }

    @Override
    public Startup<PolicyStatus> startup(PolicyOptions options, FeatureContext context) {
        return new Startup<>() {
            @Override
            public Optional<Instance<PolicyStatus>> start(Node node) {
                return Optional.empty();
            }

            @Override
            public Optional<Instance<PolicyStatus>> startOnPlatform(Node node, FeatureContext.Platform platform) {
                return Optional.of(
                        platform.whyNoPolicies().isPresent()
                                ? new Unenforced(platform.whyNoPolicies().get())
                                : EnforcedPolicies.start(options, context, node, platform, history));
            }
        };
    }

    /** Shows nothing, and answers each request with the reason. */
    private record Unenforced(String reason) implements Instance<PolicyStatus> {
        @Override
        public CompletionStage<ApiResponse> answer(ApiRequest request) {
            return CompletableFuture.completedFuture(
                    ApiResponse.error(404, "this agent enforces no network policies: " + reason));
        }

        @Override
        public Optional<PolicyStatus> snapshot() {
            return Optional.empty();
        }
    }

    @Override
    public List<HttpPath> paths() {
        return PolicyHandler.SERVED;
    }

    @Override
    public FeatureDiagnostics<PolicyStatus> diagnostics() {
        return new FeatureDiagnostics<>() {
            @Override
            public Optional<Long> policyDrops() {
                try (KernelTables tables = KernelTables.open(NetlinkKernel.host())) {
                    return tables.refusals().values().stream().reduce(Long::sum);
                } catch (NetlinkException e) {
                    return Optional.empty(); // this kernel has no nftables
                }
            }

            @Override
            public Optional<ExternalCheck> clusterCheck(AgentClient agent) {
                return Optional.of(new DnsOutageCheck(agent));
            }
        };
    }

    @Override
    public FeatureCommands commands() {
        return new FeatureCommands() {
            @Override
            public List<Listed> help() {
                return List.of(Listed.before(Command.SETUP_CNI, PolicySyntax.help(history)));
            }

            @Override
            public OptionalInt run(String command, List<String> arguments, Context context) {
                return command.equals(PolicySyntax.NAME)
                        ? OptionalInt.of(new PolicyCommand(
                                        context::agent,
                                        context.environment(),
                                        context.standardInput(),
                                        context.console(),
                                        history)
                                .run(arguments))
                        : OptionalInt.empty();
            }
        };
    }

    @Override
    public void train() throws IOException {
        PolicyTraining.run();
    }

    @Override
    public String summary(PolicyStatus status, RouterReport router) {
        return status.summary();
    }

    @Override
    public Map<String, String> serviceLines(PolicyStatus status) {
        return Map.of("Policies", status.policies() + ", " + status.isolating() + " for pods of this node");
    }

    @Override
    public List<Problem> problems(PolicyStatus status) {
        return Problem.all(ProblemCode.NETWORK_POLICY, status.problems());
    }

    @Override
    public Optional<Problem> whyNotReady(PolicyStatus status) {
        return status.obstacle().map(text -> new Problem(ProblemCode.POLICIES_NOT_ENFORCED, text));
    }

    @Override
    public List<MetricSnapshot> metrics(PolicyStatus status) {
        return PolicyPages.metrics(status);
    }

    @Override
    public Map<String, Object> webPage(PolicyStatus status, RouterReport router) {
        return Map.of("policies", PolicyPages.webPage(status));
    }

    @Override
    public long blockedPackets(PolicyStatus status) {
        return status.counts().dropped().values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
