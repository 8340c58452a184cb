package io.fastdp.agent;

import io.fastdp.agent.diagnostics.DockerRuntime;
import io.fastdp.agent.feature.RunningFeatures;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.config.DockerOptions;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.kernel.IpsecSetup;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.loop.EventQueue;
import io.fastdp.controller.shares.ExceededShares;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.feature.FeatureContext;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/** What all stages of one agent's start share. Creating it opens and starts nothing. */
final class AgentContext {
    final LaunchConfig config;
    final NetlinkKernel kernel;
    final AgentExtension extension;

    /** Closes what has been started in the reverse order, also after a failure. */
    final Closer parts;

    final Consumer<AgentLifecycle.Outcome> onEnd;
    final PeerName self;
    final StateFile stateFile;
    final IpsecSetup encryption;

    final RunningFeatures features;
    final ContainerRuntime docker;
    final ExceededShares shares;
    final AlignedClock clock = AlignedClock.start();
    final EventQueue queue = new EventQueue();
    final ProgrammerCounters kernelCounters = new ProgrammerCounters();
    final OpenProblems problems = new OpenProblems();

    /** Write lock: changing all containers. Read lock: changing one. */
    final ReadWriteLock containers = new ReentrantReadWriteLock();

    AgentContext(
            LaunchConfig config,
            NetlinkKernel kernel,
            AgentExtension extension,
            Closer parts,
            Consumer<AgentLifecycle.Outcome> onEnd) {
        this.config = config;
        this.kernel = kernel;
        this.extension = extension;
        this.parts = parts;
        this.onEnd = onEnd;
        this.self = PeerName.parse(config.identity().name().orElseThrow());
        this.stateFile = new StateFile(AgentFile.STATE.path(config.identity().dbPrefix()));
        this.encryption = new IpsecSetup(kernel, config.mesh());

        this.docker = DockerRuntime.at(config.docker().map(DockerOptions::api));
        this.shares = new ExceededShares(clock, container -> DockerContainers.nameOf(docker, container));
        problems.watch(shares::problems);
        this.features =
                new RunningFeatures(new FeatureContext(config, self, kernel, clock, problems, shares, docker, parts));
    }

    /** Returns an action that restarts the agent in this process, with the peers that it now dials. */
    Runnable restart(Mesh mesh) {
        return new AgentRestart(() -> mesh.status().targets(), onEnd);
    }
}
