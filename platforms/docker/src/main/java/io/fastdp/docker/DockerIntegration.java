package io.fastdp.docker;

import com.google.common.collect.Streams;
import com.google.common.primitives.Bytes;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.json.Json;
import io.fastdp.base.socket.LocalSocket;
import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.config.DockerOptions;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.dns.DnsService;
import io.fastdp.feature.FeatureContext;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.peer.PeerName;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the agent to the Docker daemon, and owns the threads and sockets for that. It passes Docker's container
 * events to {@link ContainerLifecycle}, and Docker's calls to the network plugin to {@link NetworkPlugin}. {@link
 * ContainerLifecycle} describes what happens when a container starts.
 *
 * <p>The thread {@code fastdp-docker-events} reads Docker's event stream and reconnects when it breaks. The thread
 * {@code fastdp-docker} handles the events.
 *
 * <p>Plugin calls arrive through a helper program in C, which is also named {@code fastdp-docker}. It forwards each
 * call as a line {@code DRIVER METHOD}, followed by Docker's JSON. The thread pool {@code fastdp-docker-call} serves
 * these calls. It never queries Docker during a call, because Docker may hold a lock until the call returns.
 */
public final class DockerIntegration implements Closeable {
    /** The network driver names that the plugin serves: fastdp's own and those of Weave Net. */
    public static final List<String> DRIVERS = List.of("fastdp", "weavemesh", "weave");

    /** The socket to which {@code fastdp-docker} forwards plugin calls. */
    public static final Path CALLS = Path.of("/run/fastdp/docker.sock");

    private static final int THREADS = 32;
    private static final int MAX_REQUEST_BYTES = 1 << 20;
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(500);
    /** Longer than systemd's timeout for stopping Docker. */
    private static final Duration DAEMON_STOP_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SHARE_RETRY_DELAY = Duration.ofMinutes(5);
    private static final Duration START_RETRY_DELAY = Duration.ofSeconds(3);
    private static final Logger LOG = LoggerFactory.getLogger(DockerIntegration.class);

    private final DockerOptions options;
    private final DockerApi docker;
    private final PeerName self;
    private final IsolatedSubnets isolation;
    private final NetworkSubnets subnets = new NetworkSubnets();
    private final NetworkOptions networks;
    private final Runnable onDockerChange;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("fastdp-docker"));
    private final ExecutorService calls = Threads.pool("fastdp-docker-call", THREADS, Integer.MAX_VALUE);
    private final ContainerLifecycle containers;
    private final PluginEndpoints endpoints;
    private final NetworkPlugin plugin;
    private final Thread events = Threads.of("fastdp-docker-events", this::watchEvents);
    private final AtomicBoolean isStartRetryScheduled = new AtomicBoolean();
    private Optional<ServerSocketChannel> socket = Optional.empty();
    private volatile Optional<String> connectionProblem = Optional.empty();
    private volatile Optional<DockerStatus> status = Optional.empty();

    private DockerIntegration(
            LaunchConfig config,
            AttachmentService attachments,
            AttachExecutor attachExecutor,
            Optional<DnsService> names,
            Runnable onDockerChange) {
        this.options = config.docker().orElseThrow();
        this.self = PeerName.parse(config.identity().name().orElseThrow());
        this.onDockerChange = onDockerChange;
        this.isolation = config.ipam().isolation();
        this.docker = new DockerApi(options.api());
        this.networks = new NetworkOptions(
                AgentFile.DOCKER_NETWORKS.path(config.identity().dbPrefix()),
                options.multicast(),
                config.mesh().password().isPresent());
        this.containers = new ContainerLifecycle(
                docker, attachments, names, options.multicast(), networks::hasMulticastRoute, thread);
        this.endpoints = new PluginEndpoints(attachments, attachExecutor);
        this.plugin = new NetworkPlugin(endpoints, subnets, isolation, networks);
    }

    /**
     * Starts the integration, whether or not Docker is running.
     *
     * @param onDockerChange runs when Docker has started or its networks have changed, so that the packet filter may need repair
     * @throws IOException if the socket for plugin calls cannot be opened
     */
    public static DockerIntegration start(
            LaunchConfig config,
            AttachmentService attachments,
            AttachExecutor attachExecutor,
            FeatureContext.Platform platform,
            Runnable onDockerChange)
            throws IOException {
        Optional<DnsService> names = platform.service(DnsService.class);
        DockerIntegration host = new DockerIntegration(config, attachments, attachExecutor, names, onDockerChange);
        if (host.options.plugin()) {
            ServerSocketChannel server = LocalSocket.open(CALLS, "--plugin");
            host.socket = Optional.of(server);
            Threads.start(
                    "fastdp-docker-plugin",
                    () -> LocalSocket.accept(server::accept, call -> host.calls.execute(() -> host.serve(call))));
            host.every(SWEEP_INTERVAL, () -> host.runInPool(host.endpoints::sweep));
            host.every(Duration.ofSeconds(1), () -> runBestEffort(host::acquireShares));
            LOG.info("Listening for Docker network plugin calls on {}", CALLS);
        }
        host.every(AllocatorService.TICK, host.containers::sweep);
        host.events.start();
        return host;
    }

    /** Returns empty until Docker has listed its networks. */
    public Optional<DockerStatus> status() {
        return status;
    }

    /** Returns the current problems, one line each. */
    public List<String> problems() {
        return Streams.concat(
                        connectionProblem.stream(),
                        networks.problems().stream(),
                        containers.problems().stream().sorted())
                .toList();
    }

    private void serve(SocketChannel call) {
        try (call) {
            byte[] message = Channels.newInputStream(call).readNBytes(MAX_REQUEST_BYTES);
            int end = Math.max(0, Bytes.indexOf(message, (byte) '\n'));
            String[] head = (new String(message, 0, end, StandardCharsets.UTF_8) + " ").split(" ", -1);
            PluginResponse response = plugin.handle(head[0], head[1], Arrays.copyOfRange(message, end, message.length));
            String failure = response instanceof PluginResponse.Failure failed ? failed.message() : "";
            if (!failure.isEmpty()) {
                LOG.warn("Docker plugin call {} failed: {}", head[1], failure);
            }
            if (failure.contains(NetworkPlugin.NOT_READY)) {
                scheduleStartRetry();
            }
            Channels.newOutputStream(call).write(Json.write(response));
        } catch (IOException e) {
            scheduleStartRetry(); // fastdp-docker has reported to Docker that the agent does not respond
        }
    }

    /** Reads Docker's event stream. After a failure it reconnects, and resynchronizes all containers and networks. */
    private void watchEvents() {
        while (!thread.isShutdown()) {
            Optional<FileTime> daemon = Optional.empty();
            try (DockerApi.EventStream stream = docker.events()) {
                onDockerChange.run();
                daemon = daemonStart();
                await(containers::resync);
                await(this::readNetworks);
                LOG.info("Watching Docker events at {}", options.api());
                connectionProblem = Optional.empty();
                runInPool(this::retryFailedStarts);
                scheduleStartRetry(); // Docker may not have recorded a failure yet
                while (true) {
                    DockerApi.Event event = stream.next();
                    await(() -> handle(event));
                }
            } catch (IOException | RejectedExecutionException e) {
                containers.connectionLost();
                String line = "Docker does not answer at " + options.api() + " (" + e.getMessage()
                        + "), so its containers' DNS names are not updated";
                if (connectionProblem.isEmpty() && !thread.isShutdown()) {
                    LOG.warn("{}", line);
                }
                connectionProblem = Optional.of(line);
                LockSupport.parkNanos(RECONNECT_DELAY.toNanos());
                if (e instanceof EOFException) {
                    daemon.ifPresent(this::awaitNextDaemon);
                }
            }
        }
    }

    /** Waits for a new daemon. With socket activation, connecting would start a Docker that the operator stopped. */
    private void awaitNextDaemon(FileTime last) {
        long end = System.nanoTime() + DAEMON_STOP_TIMEOUT.toNanos();
        while (!thread.isShutdown()
                && daemonStart()
                        .filter(now -> !now.equals(last) || System.nanoTime() - end > 0)
                        .isEmpty()) {
            LockSupport.parkNanos(RECONNECT_DELAY.toNanos());
        }
    }

    /** Returns the modification time of Docker's PID file; empty if that file is not in its usual place. */
    private Optional<FileTime> daemonStart() {
        try {
            return Optional.of(Files.getLastModifiedTime(options.api().resolveSibling("docker.pid")));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void acquireShares() throws IOException {
        for (Cidr pool : subnets.takeUnshared(endpoints.allocator().status(), self)) {
            runInPool(() -> acquireShare(pool));
        }
    }

    private void acquireShare(Cidr pool) throws IOException {
        try {
            endpoints.acquireShare(pool);
        } catch (IOException e) {
            Threads.scheduleOrDrop(thread, SHARE_RETRY_DELAY, () -> subnets.retry(pool));
            throw e;
        }
    }

    private void readNetworks() {
        runBestEffort(() -> endpoints.readNetworks(docker, subnets));
        runBestEffort(() -> {
            List<DockerNetwork> all = docker.networks();
            status = Optional.of(DockerStatus.of(all, isolation));
            networks.listed(all);
        });
    }

    private void handle(DockerApi.Event event) throws IOException {
        DockerApi.Actor actor = event.actor();
        boolean ofNetwork = event.type().equals("network");
        String id = ofNetwork ? actor.attributes().getOrDefault("container", "") : actor.id();
        String action = event.action();
        if (ofNetwork && (action.equals("create") || action.equals("destroy"))) {
            onDockerChange.run();
            readNetworks();
        }
        if (action.equals("create") || !id.matches("[0-9a-f]+")) {
            return;
        }
        if (action.equals("disconnect")) {
            containers.disconnected(id, actor.id());
        } else {
            containers.handle(action, id);
        }
    }

    /** A task that may throw an {@link IOException}. */
    private interface Task {
        void run() throws IOException;
    }

    private void await(Task task) throws IOException {
        Future<Boolean> done = thread.submit(() -> {
            try {
                task.run();
            } catch (IOException | RuntimeException e) {
                containers.connectionLost(); // before a sweep that is queued behind this task
                throw e;
            }
            return true;
        });
        Futures.await(done, failure -> {
            Throwable cause = failure.cause();
            String reason = cause instanceof IOException ? cause.getMessage() : cause.toString();
            return new IOException(
                    failure.reason() == Futures.Reason.INTERRUPTED ? "the agent is shutting down" : reason, cause);
        });
    }

    private void every(Duration delay, Runnable task) {
        var _ = thread.scheduleWithFixedDelay(task, 0, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void runInPool(Task task) {
        calls.execute(() -> runBestEffort(task));
    }

    private static void runBestEffort(Task task) {
        try {
            task.run();
        } catch (IOException | RejectedExecutionException e) {
            LOG.debug("A Docker task failed and will be retried: {}", e.getMessage());
        }
    }

    private void scheduleStartRetry() {
        if (!isStartRetryScheduled.getAndSet(true)) {
            Threads.scheduleOrDrop(thread, START_RETRY_DELAY, () -> {
                isStartRetryScheduled.set(false);
                runInPool(this::retryFailedStarts);
            });
        }
    }

    private void retryFailedStarts() throws IOException {
        if (options.plugin()) {
            new FailedStartRetrier(docker).retry();
        }
    }

    @Override
    public void close() throws IOException {
        thread.shutdownNow();
        events.interrupt();
        if (socket.isPresent()) {
            socket.get().close();
            Files.deleteIfExists(CALLS);
        }
        calls.shutdownNow();
    }
}
