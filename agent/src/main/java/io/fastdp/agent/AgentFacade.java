package io.fastdp.agent;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.agent.status.AgentCounters.Durations;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.CounterCollector;
import io.fastdp.agent.status.StatusCollector;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.cni.RefusedPods;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.dns.DnsService;
import io.fastdp.dns.DnsStatus;
import io.fastdp.docker.DockerIntegration;
import io.fastdp.mesh.Mesh;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.enforcement.PolicyStatus;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Implements {@link AgentControl}, the interface through which the HTTP API and the extensions query and control the
 * agent. It exists before the agent has started, and reports the status "starting" until then. Afterwards it delegates
 * to the {@link Backend}. Thread-safe.
 */
final class AgentFacade implements AgentControl {
    private final String version = ProgramVersion.text();
    private final HostResourceNames parts;
    private final AgentExtension extension;
    private final Supplier<CompletionStage<String>> handBack;
    private final AtomicReference<Durations> cniAdds = new AtomicReference<>(Durations.NONE);

    private volatile Optional<Backend> agent = Optional.empty();
    private volatile Optional<PolicyControl> policies = Optional.empty();
    private volatile Optional<DockerIntegration> docker = Optional.empty();
    private volatile Optional<RefusedPods> refused = Optional.empty();

    /**
     * The parts of a started agent that serve the calls.
     *
     * @param hang tells why the agent's main loop is stuck; empty while it is not
     * @param leave transfers this node's address ranges to a peer, announces that the node leaves for good, and stops
     *     the agent
     */
    record Backend(
            Mesh mesh,
            PeerRpc rpc,
            ContainerServices containers,
            StatusCollector status,
            CounterCollector counters,
            Supplier<Optional<String>> hang,
            Runnable leave) {}

    /**
     * Creates the interface for an agent that has not started yet.
     *
     * @param parts the names of the agent's devices and files
     * @param extension contributes further reasons why the agent is not ready
     * @param handBack stops the agent and hands the node back to Weave Net's router
     */
    AgentFacade(HostResourceNames parts, AgentExtension extension, Supplier<CompletionStage<String>> handBack) {
        this.parts = parts;
        this.extension = extension;
        this.handBack = handBack;
    }

    /** Publishes the started agent, which serves all further calls. */
    void setRunning(Backend running) {
        agent = Optional.of(running);
    }

    /** Publishes the network policy enforcement. */
    void setPolicies(PolicyControl enforced) {
        policies = Optional.of(enforced);
    }

    void setRefusedPods(RefusedPods pods) {
        refused = Optional.of(pods);
    }

    /** Adds the Docker integration's problems and networks to the status. */
    void setDocker(DockerIntegration integration) {
        docker = Optional.of(integration);
    }

    @Override
    public AgentStatus status() {
        return agent.map(running -> status(running.status())).orElseGet(() -> AgentStatus.starting(version, parts));
    }

    private AgentStatus status(StatusCollector collector) {
        RouterReport router = collector.router().report();
        AgentStatus.Host host = collector.host().status();
        Optional<PolicyStatus> enforced = policies().map(PolicyControl::status);
        Optional<DnsStatus> names = names().map(DnsService::status);
        List<Problem> problems = new ArrayList<>(collector.problems());
        problems.addAll(extension.problems(router));
        names.ifPresent(dns -> problems.addAll(Problem.all(ProblemCode.DNS, dns.problems())));
        docker.ifPresent(it -> problems.addAll(Problem.all(ProblemCode.DOCKER, it.problems())));
        refused.flatMap(RefusedPods::problem).ifPresent(problems::add);
        Optional<Problem> notReady = collector
                .host()
                .notReadyReason()
                .or(() -> extension.whyNotReady(router, host.ipam()))
                .or(() -> enforced.flatMap(PolicyStatus::obstacle)
                        .map(text -> new Problem(ProblemCode.POLICIES_NOT_ENFORCED, text)));
        return new AgentStatus(
                version,
                parts,
                new AgentStatus.Health(true, notReady, List.copyOf(problems), hang()),
                router,
                collector.router().dataPathReport(),
                host,
                collector.features().get().with(docker.flatMap(DockerIntegration::status)),
                names,
                enforced);
    }

    @Override
    public Optional<AttachmentService> attachments() {
        return agent.map(running -> running.containers().attachments());
    }

    @Override
    public List<Attachment> containers() {
        return agent.map(running -> running.containers().executor().attached().lastPublished())
                .orElse(List.of());
    }

    @Override
    public Optional<PeerRpc> peerRpc() {
        return agent.map(Backend::rpc);
    }

    @Override
    public Optional<PolicyControl> policies() {
        return policies;
    }

    @Override
    public Optional<DnsService> names() {
        return agent.flatMap(running -> running.containers().names());
    }

    @Override
    public boolean isServiceAddress(InetAddress address) {
        return extension.isServiceAddress(address);
    }

    @Override
    public String whyUnenforced() {
        return extension.whyUnenforced();
    }

    @Override
    public AgentCounters counters() {
        Durations adds = Objects.requireNonNull(cniAdds.get());
        int refusedPods = refused.map(pods -> pods.reasons().size()).orElse(0);
        return agent.map(running -> running.counters().counters(adds, refusedPods))
                .orElse(AgentCounters.ZERO);
    }

    @Override
    public CompletionStage<List<String>> connect(List<String> peers, boolean replace) {
        return ask(running -> running.mesh().connect(peers, replace));
    }

    @Override
    public void forget(List<String> peers) {
        agent.ifPresent(running -> running.mesh().forget(peers));
    }

    @Override
    public Optional<String> hang() {
        return agent.flatMap(running -> running.hang().get());
    }

    @Override
    public void leave() {
        agent.ifPresent(running -> running.leave().run());
    }

    @Override
    public CompletionStage<String> handBack() {
        return ask(running -> handBack.get());
    }

    @Override
    public CompletionStage<Boolean> attachBridge(String otherBridge) {
        return ask(running -> running.containers().executor().join(otherBridge));
    }

    @Override
    public CompletionStage<Boolean> detachBridge(String otherBridge) {
        return ask(running -> running.containers().executor().part(otherBridge));
    }

    /** Records the time that a container runtime waited for an interface. */
    void recordCniAdd(Duration took) {
        cniAdds.updateAndGet(adds -> adds.with(took));
    }

    private <T> CompletionStage<T> ask(Function<Backend, CompletionStage<T>> what) {
        return agent.map(what)
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new IllegalStateException("the agent is still starting; try again")));
    }
}
