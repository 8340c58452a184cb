package io.fastdp.cni;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches the CNI commands ADD, DEL, CHECK, STATUS, GC and VERSION, as defined by the CNI specification 1.1.0.
 * Thread-safe.
 *
 * <p>Calls for the same container are serialized: when an ADD times out, the runtime sends a DEL at once, and that DEL
 * must find everything that the ADD created. Calls for the same network namespace are serialized too, because a
 * namespace may be reused while its previous container is still being removed.
 */
final class CniPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(CniPlugin.class);

    private final AttachmentService attachments;
    private final RuntimeIdentifiers identifiers;
    private final Consumer<Duration> addLatency;
    private final DeferredDeletes deferredDeletes;
    private final Executor threads;
    private final KeyedSerializer serializer;
    private final RefusedPods refusedPods = new RefusedPods(Ticker.systemTicker());

    /** The recent warnings about configurations, which each call would otherwise repeat. */
    private final Cache<String, Boolean> warned = CacheBuilder.newBuilder()
            .maximumSize(100)
            .expireAfterWrite(Duration.ofHours(1))
            .build();

    /**
     * Creates the plugin.
     *
     * @param addLatency records how long each ADD took, also if it failed
     * @param threads the executor for blocking work
     */
    CniPlugin(
            AttachmentService attachments,
            RuntimeIdentifiers identifiers,
            Consumer<Duration> addLatency,
            DeferredDeletes deferredDeletes,
            Executor threads) {
        this.attachments = attachments;
        this.identifiers = identifiers;
        this.addLatency = addLatency;
        this.deferredDeletes = deferredDeletes;
        this.threads = threads;
        this.serializer = new KeyedSerializer(threads);
    }

    RefusedPods refusedPods() {
        return refusedPods;
    }

    /** Loads the classes for configurations and results in advance, so that the first pods start faster. */
    void warmUp() {
        try {
            CniResult result = NetworkConfig.result("{\"ips\":[{\"address\":\"10.32.0.1/12\"}]}");
            NetworkConfig config = NetworkConfig.parse("{\"name\":\"weave\",\"type\":\"weave-net\"}", false);
            LOG.debug("Warmed up CNI with {}: {}", config, CniResponse.of(result.toJson(config.version())));
        } catch (CniException e) {
            throw new AssertionError("the warm-up sample is invalid", e);
        }
    }

    /** The {@code fastdp-cni} process that sent a call. */
    interface Caller {
        /** Sends the response. Throws if the caller has disconnected. */
        void respond(CniResponse answer) throws IOException;
    }

    /**
     * Handles a call and sends the response, which also reports failures. ADD, DEL and CHECK run asynchronously; the
     * other commands block.
     *
     * @param startNanos {@link System#nanoTime} when the call arrived
     * @return a stage that completes when the call is finished. It fails if the caller has disconnected, in which case
     *     an ADD is rolled back
     */
    CompletionStage<Void> handle(long startNanos, byte[] message, Caller process) {
        CniVersion version = CniVersion.newest();
        Caller caller = process;
        try {
            CniRequest request = normalized(CniRequest.parse(message));
            if (request.is(CniCommand.VERSION)) {
                return send(caller, versions());
            }
            if (request.is(CniCommand.ADD)) {
                caller = answer -> {
                    refusedPods.onAdd(request, answer);
                    process.respond(answer);
                };
            }
            NetworkConfig config = config(request);
            version = config.version();
            if (version.isBefore(request.command().since())) {
                throw new CniException(
                        Code.INCOMPATIBLE_VERSION,
                        "config version " + version + " does not allow " + request.command() + ", which requires "
                                + request.command().since());
            }
            return handle(startNanos, request, config, caller);
        } catch (CniException e) {
            LOG.debug("CNI call failed", e);
            return send(caller, CniResponse.failed(version, e));
        } catch (RuntimeException e) {
            return send(caller, unexpectedFailure(version, e));
        }
    }

    private static CompletionStage<Void> send(Caller caller, CniResponse answer) {
        try {
            caller.respond(answer);
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CniResponse unexpectedFailure(CniVersion version, Throwable failure) {
        if (Futures.cause(failure) instanceof RejectedExecutionException) {
            return CniResponse.failed(version, CniFutures.toCniException(failure));
        }
        LOG.error("Internal error in a CNI call", failure);
        return CniResponse.failed(version, new CniException(Code.OTHER, "internal error: " + failure, failure));
    }

    private CniRequest normalized(CniRequest request) {
        Optional<Cidr> range =
                attachments.addresses().map(allocator -> allocator.status().range());
        ConfigNormalizer normalizer = new ConfigNormalizer(request.isIpamOnly(), range, warning -> {
            if (warned.asMap().putIfAbsent(warning, true) == null) {
                LOG.warn("CNI: {}", warning);
            }
        });
        return new CniRequest(request.variables(), normalizer.normalize(request.input()));
    }

    private static NetworkConfig config(CniRequest request) throws CniException {
        try {
            return NetworkConfig.parse(request.input(), request.isIpamOnly());
        } catch (CniException e) {
            if (!request.is(CniCommand.DEL)) {
                throw e;
            }
            LOG.warn("CNI: continuing DEL despite an invalid network configuration: {}", e.text());
            return NetworkConfig.UNREADABLE;
        }
    }

    private CompletionStage<Void> handle(long startNanos, CniRequest request, NetworkConfig config, Caller caller)
            throws CniException {
        CniCommand command = request.command();
        return switch (command) {
            case ADD, DEL, CHECK -> {
                if (command == CniCommand.ADD) {
                    deferredDeletes.discard(request);
                }
                ContainerOperation call = new ContainerOperation(attachments, identifiers, request, config);
                Set<String> keys = new HashSet<>(Set.of("container " + request.container()));
                Optional.ofNullable(request.variables().get("CNI_NETNS")).ifPresent(keys::add);
                yield serializer.submit(keys, () -> handle(startNanos, call, config.version(), command, caller));
            }
            case STATUS -> {
                requireReady(config);
                yield send(caller, delegateToIpam(request, config));
            }
            case GC -> {
                collectGarbage(config, request.isIpamOnly());
                yield send(caller, delegateToIpam(request, config));
            }
            case VERSION -> send(caller, versions());
        };
    }

    /** Passes STATUS or GC on to the delegated IPAM plugin, if there is one, and reports its failure. */
    private static CniResponse delegateToIpam(CniRequest request, NetworkConfig config) throws CniException {
        Optional<String> delegate = config.ipam().delegate();
        return delegate.isPresent() && request.ipamResult().isEmpty()
                ? CniResponse.execute(delegate.get(), request.input())
                : CniResponse.EMPTY;
    }

    /** Handles an ADD, DEL or CHECK. The ADD of a killed caller may be handled after the DEL that followed it. */
    private CompletionStage<Void> handle(
            long startNanos, ContainerOperation call, CniVersion version, CniCommand command, Caller caller) {
        boolean isAdd = command == CniCommand.ADD;
        return call.run(command)
                .handleAsync(
                        (answer, failure) -> {
                            CompletionStage<Void> sent =
                                    send(caller, failure == null ? answer : unexpectedFailure(version, failure));
                            if (isAdd) {
                                // Failed and abandoned calls are recorded too, because they are the slow ones.
                                addLatency.accept(Duration.ofNanos(System.nanoTime() - startNanos));
                            }
                            boolean isAbandoned = sent.toCompletableFuture().isCompletedExceptionally();
                            return (isAdd && isAbandoned
                                            ? call.finished().thenRunAsync(call::rollBack, threads)
                                            : call.finished())
                                    .thenCompose(ended -> sent);
                        },
                        threads)
                .thenCompose(Function.identity());
    }

    private void requireReady(NetworkConfig config) throws CniException {
        config.requireBridge(attachments.bridge());
        if (config.ipam().delegate().isEmpty()
                && !config.ipam().isOff()
                && attachments
                        .addresses()
                        .filter(allocator ->
                                allocator.status().unavailableReason().isEmpty())
                        .isEmpty()) {
            throw new CniException(Code.NOT_AVAILABLE, "IPAM cannot allocate addresses; see 'fastdp status ipam'");
        }
    }

    /** Removes interfaces and addresses of containers that no longer exist; continues after failures. */
    private void collectGarbage(NetworkConfig config, boolean ipamOnly) throws CniException {
        Set<String> valid = config.validAttachments()
                .orElseThrow(
                        () -> new CniException(Code.INVALID_CONFIGURATION, "GC requires cni.dev/valid-attachments"));
        List<CniException> failures = new ArrayList<>();
        if (ipamOnly) {
            releaseStale(valid, CniRequest.identifier("", config), failures);
        } else {
            releaseStale(detachStale(config.name(), valid, failures), "", failures);
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    /**
     * Removes this network's stale interfaces. Returns the identifiers whose addresses must be kept: the valid ones,
     * and those of the remaining interfaces.
     */
    private Set<String> detachStale(String networkName, Set<String> valid, List<CniException> failures)
            throws CniException {
        Set<String> kept = new HashSet<>(valid);
        for (Attachment each : CniFutures.await(attachments.ports().list())) {
            String identifier = each.identifier().orElse("");
            boolean ofThisNetwork = each.network().filter(networkName::equals).isPresent();
            if (!ofThisNetwork || valid.contains(identifier)) {
                kept.add(identifier);
                continue;
            }
            LOG.info("CNI: removing {} of container {}, which no longer exists", each.hostLink(), identifier);
            try {
                CniFutures.await(attachments.ports().removeInterface(each.hostLink()));
            } catch (CniException e) {
                kept.add(identifier);
                failures.add(e);
            }
        }
        return kept;
    }

    /** Releases the addresses of runtime containers that are not kept, among the identifiers with this suffix. */
    private void releaseStale(Set<String> kept, String suffix, List<CniException> failures) throws CniException {
        if (attachments.addresses().isEmpty()) {
            return;
        }
        IpamClient addresses = IpamClient.of(attachments);
        for (String owner : addresses.owners()) {
            String identifier = owner.endsWith(suffix) ? owner.substring(0, owner.length() - suffix.length()) : "";
            if (kept.contains(identifier) || !identifiers.contains(identifier)) {
                continue;
            }
            LOG.info("CNI: releasing the addresses of container {}, which no longer exists", owner);
            try {
                addresses.release(owner);
                identifiers.remove(identifier);
            } catch (CniException e) {
                failures.add(e);
            }
        }
    }

    private record Versions(CniVersion cniVersion, List<String> supportedVersions) implements JsonRecord {}

    private static CniResponse versions() {
        return CniResponse.of(new Versions(CniVersion.newest(), CniVersion.texts()));
    }

    /** Runs tasks that share a key one at a time, in order. A queued task occupies no thread. Thread-safe. */
    private static final class KeyedSerializer {
        private final Executor threads;
        private final Map<String, CompletableFuture<Void>> last = new HashMap<>();

        KeyedSerializer(Executor threads) {
            this.threads = threads;
        }

        /**
         * Runs the task after all earlier tasks that share one of its keys have finished.
         *
         * @param task returns a stage that completes when the next task may start
         */
        CompletionStage<Void> submit(Set<String> keys, Supplier<CompletionStage<Void>> task) {
            CompletableFuture<Void> end = new CompletableFuture<>();
            CompletableFuture<?>[] earlier;
            synchronized (last) {
                earlier = keys.stream()
                        .map(name -> last.put(name, end))
                        .filter(Objects::nonNull)
                        .toArray(CompletableFuture<?>[]::new);
            }
            CompletionStage<Void> done = CompletableFuture.allOf(earlier)
                    .thenApplyAsync(free -> task.get(), threads)
                    .thenCompose(Function.identity());
            return done.whenComplete((result, failure) -> {
                synchronized (last) {
                    keys.forEach(name -> last.remove(name, end));
                }
                end.complete(null);
            });
        }
    }
}
