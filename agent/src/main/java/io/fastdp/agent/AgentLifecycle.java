package io.fastdp.agent;

import io.fastdp.agent.feature.Features;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.file.PrivateFiles;
import io.fastdp.base.log.LogOutput;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.controller.device.CaptureOffloads;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.events.FlightRecorder;
import io.fastdp.netlink.NetlinkKernel;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the agent's process from start to exit, including restarts within the process and shutdown on a signal.
 * {@link AgentStartup} starts the components, and {@link Succession} prepares the host for the program that follows.
 */
public final class AgentLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(AgentLifecycle.class);

    private final LaunchConfig config;
    private final NetlinkKernel kernel;
    private final AgentExtension extension;
    private final Runnable onReady;
    private final Closer parts = new Closer();
    private final CompletableFuture<Outcome> ending = new CompletableFuture<>();
    private final AtomicReference<@Nullable RunningAgent> running = new AtomicReference<>();
    private final Succession succession;
    private volatile boolean isSignalled;

    /**
     * The outcome of a run that ends without a signal.
     *
     * @param failure the error message for the operator; empty for a normal exit
     * @param next present if the agent restarts in this process: the peers to connect to besides the configured ones
     */
    record Outcome(String failure, Optional<List<String>> next) {
        /** A normal exit that the operator requested. */
        static final Outcome REQUESTED = new Outcome("", Optional.empty());

        static Outcome failed(String why) {
            return new Outcome(why, Optional.empty());
        }

        /** An in-process restart, for example to select another data path or to recreate devices. */
        static Outcome restart(List<String> peers) {
            return new Outcome("", Optional.of(peers));
        }
    }

    private AgentLifecycle(LaunchConfig config, NetlinkKernel kernel, AgentExtension extension, Runnable onReady) {
        this.onReady = onReady;
        this.config = config;
        this.kernel = kernel;
        this.extension = extension;
        this.succession = new Succession(
                config,
                kernel,
                extension,
                () -> Optional.ofNullable(running.get()),
                () -> ending.complete(Outcome.REQUESTED));
    }

    /**
     * Runs the agent and an extension in the foreground.
     *
     * @return the exit status; on SIGTERM or SIGINT the process exits with status 0 instead
     */
    public static int run(LaunchConfig config, AgentExtension extension) {
        return new AgentLifecycle(config, NetlinkKernel.host(), extension, () -> {}).run();
    }

    /**
     * Runs the agent in the foreground on a host without Kubernetes.
     *
     * @param onReady runs when the plugins' sockets listen and the saved state is loaded, which needs no peer, no
     *     quorum and no Docker
     */
    public static int runOnHost(LaunchConfig config, Runnable onReady) {
        Runnable ready = () -> {
            Features.dismissUnneededStandby(config.features());
            onReady.run();
        };
        return new AgentLifecycle(config, NetlinkKernel.host(), AgentExtension.NONE, ready).run();
    }

    /**
     * Runs an agent embedded in the caller's process, on the given kernel.
     *
     * @return a handle that stops the agent
     * @throws IOException if the agent cannot start; everything that it opened is closed again
     */
    public static Closeable start(LaunchConfig config, NetlinkKernel kernel) throws IOException {
        AgentLifecycle lifecycle = new AgentLifecycle(config, kernel, AgentExtension.NONE, () -> {});
        try {
            lifecycle.start();
            return lifecycle.parts::close;
        } catch (IOException | RuntimeException e) {
            lifecycle.parts.close();
            throw e;
        }
    }

    private int run() {
        restrictFiles();
        // Added first, so that it is closed last.
        FlightRecorder recorder =
                parts.add(FlightRecorder.start(EventFile.of(config.identity().dbPrefix()), LogOutput.standardError()));
        LOG.debug("{}, version {}", config.optionLine(), ProgramVersion.text());
        Thread onSignal = new Thread(this::onSignal, "fastdp-stop");
        Runtime.getRuntime().addShutdownHook(onSignal);
        Outcome end = startAndAwait();
        if (succession.isHandBackRequested() && Threads.removeShutdownHook(onSignal)) {
            endProcess();
        }
        if (!end.failure().isEmpty()) {
            LogOutput.standardError().fatal(end.failure());
        }
        parts.close();
        if (running.get() == null) {
            recorder.deleteIfCreated();
        }
        if (!Threads.removeShutdownHook(onSignal)) {
            return 0; // A signal has already started the hook, which ends the process.
        }
        // This object stays reachable during a restart, and must not keep the state of the stopped agent in memory.
        running.set(null);
        return end.next()
                .map(peers -> new AgentLifecycle(config.withMorePeers(peers), kernel, extension, onReady).run())
                .orElse(end.failure().isEmpty() ? 0 : 1);
    }

    /** Releases up to 0.7.0 leave these files readable by all users. */
    private void restrictFiles() {
        for (AgentFile each : List.of(AgentFile.EVENTS, AgentFile.PASSWORD_USE, AgentFile.BUNDLE)) {
            Path file = each.path(config.identity().dbPrefix());
            try {
                PrivateFiles.restrict(file);
            } catch (IOException e) {
                LOG.warn("Cannot keep other users from reading {}: {}", file, IoReason.of(e));
            }
        }
    }

    private RunningAgent start() throws IOException {
        return AgentStartup.start(new AgentContext(config, kernel, extension, parts, this::end), succession, running);
    }

    private Outcome startAndAwait() {
        try {
            NetAdminCapability.require("set up the network's devices");
            RunningAgent agent = start();
            CaptureOffloads.leaveToAgent();
            agent.whenLoaded(onReady);
            return HeapTrimmer.ofProcess().trimUntil(ending);
        } catch (IOException | RuntimeException e) {
            LOG.debug("Start failed", e);
            return Outcome.failed(e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString());
        } catch (ExecutionException e) {
            return Outcome.failed(String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            return Outcome.failed("interrupted");
        }
    }

    /**
     * Ends this run. After a signal only the shutdown hook closes the components, since it needs them to prepare for
     * the successor.
     */
    private void end(Outcome how) {
        if (!isSignalled) {
            ending.complete(how);
        }
    }

    private void onSignal() {
        isSignalled = true;
        LOG.info("=== received SIGINT/SIGTERM ===");
        LOG.info("*** exiting");
        endProcess();
    }

    /**
     * Exits with status 0. Devices and flows stay, so that traffic continues. Connections stay open until the end,
     * since a Weave Net peer stops sending without one.
     */
    private void endProcess() {
        succession.beforeExit();
        parts.close();
        Runtime.getRuntime().halt(0);
    }
}
