package io.fastdp.fixed;

import com.google.common.base.Stopwatch;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.retry.Backoff;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.FixedAddressSource;
import io.fastdp.controller.attach.GuestPort;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.fixed.gossip.AddressUse;
import io.fastdp.fixed.pod.AddressRequest;
import io.fastdp.fixed.pod.Arbiter;
import io.fastdp.fixed.pod.Grant;
import io.fastdp.fixed.pod.KubernetesPodApi;
import io.fastdp.fixed.pod.PodApi;
import io.fastdp.fixed.pod.Refusal;
import io.fastdp.fixed.reserved.GatewaySource;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.model.NamespacedName;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives pods their fixed addresses, and keeps other containers off them. The requests to the API server run on the threads
 * {@code fastdp-fixed-api}, and a pod that waits holds none of them. Thread-safe.
 */
final class PodAddresses implements FixedAddressSource, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(PodAddresses.class);

    private static final int THREADS = 8;
    private static final Backoff RETRY = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(4));
    /** The CNI call must return the reason before it times out. The kubelet then repeats it. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(12);

    private static final int MAX_REMEMBERED = 4096;

    private final FixedAddresses fixed;
    private final FixedAddresses.Node node;
    private final KubernetesPodApi cluster;
    private final Arbiter arbiter;
    private final VacantAddressGuard guard;
    private final StaleContainers stale;
    private final StaticPods staticPods;
    private final Optional<PolicyControl> policies;
    private final GrantConfirmations confirmations;
    private final GatewaySource gateways;
    private final ExecutorService threads = Threads.pool("fastdp-fixed-api", THREADS, Integer.MAX_VALUE);
    /** The uids of pods without the annotation, which may restart while the API server is unreachable. */
    private final Cache<String, Boolean> ordinary =
            CacheBuilder.newBuilder().maximumSize(MAX_REMEMBERED).build();

    private Map<Inet4Address, Set<String>> toldPolicies = Map.of();

    PodAddresses(
            FixedAddresses fixed,
            FixedAddresses.Node node,
            ApiServerClient api,
            StateFile allowed,
            Optional<PolicyControl> policies,
            GrantConfirmations confirmations,
            GatewaySource gateways) {
        this.gateways = gateways;
        this.confirmations = confirmations;
        this.fixed = fixed;
        this.node = node;
        this.policies = policies;
        this.cluster = new KubernetesPodApi(api);
        this.arbiter = new Arbiter(cluster, () -> fixed.status().holdersWithReserved());
        this.guard = new VacantAddressGuard(
                fixed.network(), api, allowed, node.problems(), node.attached().ownership(), fixed::changed);
        this.staticPods = new StaticPods(cluster, node.problems(), Stopwatch.createStarted()::elapsed);
        this.stale = new StaleContainers(cluster, node.ports(), threads);
    }

    /**
     * Follows a change of the holders or of this node's containers. Calls must not overlap.
     *
     * @param uids the pods that have each address, on all nodes
     */
    void update(Map<Inet4Address, Set<String>> uids, List<Attachment> containers) {
        if (!uids.equals(toldPolicies)) {
            toldPolicies = uids;
            Map<InetAddress, Set<String>> all = new HashMap<>(uids);
            node.ipv6().ifPresent(ipv6 -> uids.forEach((address, pods) -> all.put(ipv6.derive(address), pods)));
            policies.ifPresent(it -> it.setFixedAddresses(all));
        }
        guard.update(containers);
        stale.examine(containers, fixed::addressesOf, uids);
        Set<PodRef> withoutFixed = new HashSet<>();
        containers.forEach(each -> each.pod().ifPresent(withoutFixed::add));
        containers.stream()
                .filter(each -> !fixed.addressesOf(each).isEmpty())
                .forEach(each -> each.pod().ifPresent(withoutFixed::remove));
        staticPods.examine(withoutFixed, threads);
    }

    /** Has network policies treat these pods as deleted. The stage completes when the kernel enforces all changes so far. */
    CompletionStage<Void> forget(Set<PodRef> gone) {
        if (policies.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        gone.forEach(pod -> policies.get().forgetPod(new NamespacedName(pod.namespace(), pod.name()), pod.uid()));
        return policies.get().sync();
    }

    @Override
    public boolean covers(Inet4Address address) {
        return fixed.network().contains(address);
    }

    @Override
    public CompletionStage<RequestedAddress> resolve(
            PodRef pod, String interfaceName, RequestedAddress wanted, BooleanSupplier awaited) {
        if (!interfaceName.equals(AddressRequest.PRIMARY_INTERFACE) && !namesFixedAddress(wanted)) {
            return CompletableFuture.completedFuture(wanted);
        }
        Request request = new Request(pod, interfaceName, wanted, awaited);
        threads.execute(request);
        return request.result;
    }

    private boolean namesFixedAddress(RequestedAddress wanted) {
        return named(wanted).filter(it -> covers(it.address())).isPresent();
    }

    private static Optional<Cidr> named(RequestedAddress wanted) {
        return switch (wanted) {
            case RequestedAddress.Given given -> Optional.of(given.address());
            case RequestedAddress.Fixed one -> Optional.of(one.address());
            default -> Optional.empty();
        };
    }

    /** One CNI call. Each run is an attempt. */
    private final class Request implements Runnable {
        private final PodRef ref;
        private final String interfaceName;
        private final RequestedAddress wanted;
        private final BooleanSupplier awaited;
        private final CompletableFuture<RequestedAddress> result = new CompletableFuture<>();
        private final Stopwatch waited = Stopwatch.createStarted();
        private int failures;

        Request(PodRef ref, String interfaceName, RequestedAddress wanted, BooleanSupplier awaited) {
            this.ref = ref;
            this.interfaceName = interfaceName;
            this.wanted = wanted;
            this.awaited = awaited;
        }

        @Override
        public void run() {
            try {
                if (!awaited.getAsBoolean()) {
                    throw new CancellationException("the caller has cancelled the request");
                }
                var _ = attempt().whenComplete((address, failure) -> {
                    if (failure == null) {
                        result.complete(address);
                    } else {
                        failed(Futures.cause(failure));
                    }
                });
            } catch (IOException | RuntimeException e) {
                failed(e);
            }
        }

        private void failed(Throwable failure) {
            boolean mayPass = failure instanceof Refusal refusal
                    ? refusal.reason() == Refusal.Reason.TAKEN
                    : failure instanceof IOException;
            Duration delay = RETRY.delay(failures++);
            if (mayPass && waited.elapsed().plus(delay).compareTo(MAX_WAIT) < 0) {
                CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, threads)
                        .execute(this);
                return;
            }
            if (failure instanceof IOException) {
                LOG.warn(
                        "No address for pod {}: {}",
                        ref,
                        LogMessageFormatter.singleLine(String.valueOf(failure.getMessage())));
            }
            result.completeExceptionally(failure);
        }

        private CompletionStage<RequestedAddress> attempt() throws IOException {
            Optional<PodApi.Pod> found;
            try {
                found = staticPods.read(ref).filter(pod -> pod.ref().isSame(ref));
            } catch (IOException e) {
                if (ordinary.getIfPresent(ref.uid()) != null && !namesFixedAddress(wanted)) {
                    return CompletableFuture.completedFuture(wanted);
                }
                throw new IOException("it is unknown whether the pod has a fixed address: " + e.getMessage(), e);
            }
            if (staticPods.lacksMirror(ref) && !namesFixedAddress(wanted)) {
                LOG.info("The static pod {} has no mirror pod, so it gets an ordinary address", ref);
                return CompletableFuture.completedFuture(wanted);
            }
            PodApi.Pod pod = found.orElseThrow(() -> new IOException("the API server does not have the pod " + ref));
            ordinary.invalidate(pod.ref().uid());
            try {
                Optional<AddressRequest> request =
                        AddressRequest.of(pod, interfaceName, named(wanted).map(Cidr::address), fixed.network());
                if (request.isEmpty()) {
                    ordinary.put(pod.ref().uid(), true);
                    return CompletableFuture.completedFuture(wanted);
                }
                return claim(request.get());
            } catch (Refusal refusal) {
                report(pod, refusal);
                throw refusal;
            }
        }

        private CompletionStage<RequestedAddress> claim(AddressRequest request) throws IOException {
            request.requireAllowed(cluster.allowed(ref.namespace()));
            fixed.requireComplete();
            AllocatorStatus ipam = node.allocator().status();
            Cidr subnet = named(wanted)
                    .or(() -> wanted instanceof RequestedAddress.Free free ? free.subnet() : Optional.empty())
                    .orElse(ipam.defaultSubnet());
            Grant grant = arbiter.claim(request.without(fixed.unusable(subnet)));
            Inet4Address address = grant.address();
            Map<String, String> everUsed =
                    request.guest().isPresent() ? cluster.table().entries() : Map.of();
            LongPredicate isWanted = each -> request.contains(each) || everUsed.containsKey(Ipv4.format(each));
            return confirmations
                    .await(grant)
                    .thenComposeAsync(
                            claimant -> {
                                if (claimant.isPresent()) {
                                    return CompletableFuture.failedFuture(
                                            Refusal.taken(address.getHostAddress() + " is held by " + claimant.get()));
                                }
                                fixed.granted(AddressUse.of(address, request.pod()));
                                int length = (subnet.contains(address) ? subnet : ipam.range()).prefixLength();
                                var launcher = request.guest().map(_ -> launcher(grant, isWanted));
                                return CompletableFuture.completedFuture(
                                        new RequestedAddress.Given(new Cidr(address, length), launcher));
                            },
                            threads);
        }

        private RequestedAddress.Launcher launcher(Grant grant, LongPredicate isWanted) {
            var role = grant.isShared() ? GuestPort.Role.SECOND_LAUNCHER : GuestPort.Role.FIRST_LAUNCHER;
            try {
                return new RequestedAddress.Launcher(role, Optional.of(gateways.gateway(isWanted)));
            } catch (IOException e) {
                LOG.warn("The guest of pod {} gets a gateway that ends with this node: {}", ref, e.getMessage());
                return new RequestedAddress.Launcher(role, Optional.empty());
            }
        }

        private void report(PodApi.Pod pod, Refusal refusal) {
            try {
                cluster.report(
                        pod,
                        refusal,
                        node.mesh().view().topology().self().summary().nickName());
            } catch (IOException e) {
                // The kubelet's own event has the same text.
                LOG.debug("Cannot create an event on pod {}: {}", ref, e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        guard.close();
        threads.shutdownNow();
    }
}
