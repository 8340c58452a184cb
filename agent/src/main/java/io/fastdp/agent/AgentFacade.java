package io.fastdp.agent;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.StatusCollector;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.controller.membership.Members;
import io.fastdp.controller.shares.ExceededShares;
import io.fastdp.controller.shares.SharedResource;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.docker.DockerIntegration;
import io.fastdp.feature.ContainerNames;
import io.fastdp.feature.Feature;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Implements {@link AgentControl}, the interface through which the HTTP API and the extensions query and control the
 * agent. It exists before the agent has started, and reports the status "starting" until then. Afterwards it delegates
 * to the {@link RunningAgent}. Thread-safe.
 *
 * @param parts the names of the agent's devices and files
 * @param extension contributes further reasons why the agent is not ready
 * @param onHandBack stops the agent and hands the node back to Weave Net's router
 * @param agent supplies nothing until the agent has started
 */
record AgentFacade(
        HostResourceNames parts,
        AgentExtension extension,
        ExceededShares shares,
        Supplier<CompletionStage<String>> onHandBack,
        Supplier<Optional<RunningAgent>> agent)
        implements AgentControl {
    @Override
    public AgentStatus status() {
        return agent.get().map(this::status).orElseGet(() -> AgentStatus.starting(ProgramVersion.text(), parts));
    }

    private AgentStatus status(RunningAgent running) {
        StatusCollector collector = running.status();
        Optional<DockerIntegration> docker = running.docker();
        RouterReport router = collector.router().report();
        AgentStatus.Host host = collector.host().status();
        List<Problem> problems = new ArrayList<>(collector.problems());
        problems.addAll(extension.problems(router));
        docker.ifPresent(it -> problems.addAll(Problem.all(ProblemCode.DOCKER, it.problems())));
        running.cni().flatMap(cni -> cni.refused().problem()).ifPresent(problems::add);
        Optional<Problem> notReady =
                collector.host().notReadyReason().or(() -> extension.whyNotReady(router, host.ipam()));
        return FeatureSnapshot.withHealthOfFeatures(new AgentStatus(
                ProgramVersion.text(),
                parts,
                new AgentStatus.Health(true, notReady, List.copyOf(problems), hang()),
                router,
                collector.router().dataPathReport(),
                host,
                collector.features().get().with(docker.flatMap(DockerIntegration::status))));
    }

    @Override
    public Optional<AttachmentService> attachments() {
        return agent.get().map(RunningAgent::attachments);
    }

    @Override
    public List<Attachment> containers() {
        return agent.get()
                .map(running -> running.core().attached().lastPublished())
                .orElse(List.of());
    }

    @Override
    public Optional<PeerRpc> peerRpc() {
        return agent.get().map(running -> running.core().host().rpc());
    }

    @Override
    public <S> Optional<Feature.Instance<S>> instance(Feature<?, S> feature) {
        return agent.get().flatMap(running -> running.features().instance(feature));
    }

    @Override
    public Optional<ContainerNames> names() {
        return agent.get().flatMap(running -> running.features().names());
    }

    @Override
    public void onTooManyConnections(InetAddress client) {
        shares.record(client, SharedResource.HTTP_CONNECTIONS);
    }

    @Override
    public AgentCounters counters() {
        return agent.get().map(RunningAgent::counters).orElse(AgentCounters.ZERO);
    }

    @Override
    public CompletionStage<List<String>> connect(List<String> peers, boolean replace) {
        return ask(running -> running.core().mesh().connect(peers, replace));
    }

    @Override
    public CompletionStage<List<String>> forget(List<String> peers) {
        return ask(running -> running.core().mesh().forget(peers));
    }

    @Override
    public Optional<Members> members() {
        return agent.get().map(running -> running.core().forwarding().members());
    }

    @Override
    public Optional<InetAddress> sourceFor(InetAddress destination) {
        return agent.get().flatMap(running -> running.core().mesh().sourceFor(destination));
    }

    @Override
    public Optional<String> hang() {
        return agent.get().flatMap(running -> running.core().forwarding().loop().hang());
    }

    @Override
    public void leave() {
        agent.get().ifPresent(running -> running.leave().run());
    }

    @Override
    public CompletionStage<String> handBack() {
        return ask(running -> onHandBack.get());
    }

    @Override
    public CompletionStage<Boolean> attachBridge(String otherBridge) {
        return ask(running -> running.core().host().executor().join(otherBridge));
    }

    @Override
    public CompletionStage<Boolean> detachBridge(String otherBridge) {
        return ask(running -> running.core().host().executor().part(otherBridge));
    }

    private <T> CompletionStage<T> ask(Function<RunningAgent, CompletionStage<T>> what) {
        return agent.get()
                .map(what)
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new IllegalStateException("the agent is still starting; try again")));
    }
}
