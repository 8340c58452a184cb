package io.fastdp.controller.shares;

import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The containers and other clients that have recently exceeded their share of a resource. Each is logged once, and is
 * a problem of the agent until it has behaved for a while or has been detached. Thread-safe; never blocks.
 */
public final class ExceededShares {
    static final Duration RETENTION = Duration.ofMinutes(5);

    /** Further offenders are only logged until one of these has expired, so that the status stays short. */
    static final int MAX_NAMED = 5;

    /** Bounds the memory for clients outside the node. */
    private static final int MAX_TRACKED = 256;

    private static final Logger LOG = LoggerFactory.getLogger(ExceededShares.class);

    private final Supplier<Duration> clock;
    private final Function<Attachment, Optional<String>> runtimeNames;
    private final Executor lookups = Threads.pool("fastdp-offender", 1, Integer.MAX_VALUE);
    private final Map<Key, Excess> excesses = new LinkedHashMap<>();
    private Supplier<List<Attachment>> containers = List::of;

    /** @param client an IP address, a MAC address or a bridge port */
    private record Key(Object client, SharedResource resource) {}

    /** @param name completes when the container runtime has answered */
    private record Excess(
            Optional<LinkIndex> port, String nameMeanwhile, CompletableFuture<String> name, Duration until) {}

    /** The function asks the container runtime for a container's name, and may block. */
    public ExceededShares(Supplier<Duration> clock, Function<Attachment, Optional<String>> runtimeNames) {
        this.clock = clock;
        this.runtimeNames = runtimeNames;
    }

    /** Sets the source of the attached containers, which must not block. Until then, clients have no names. */
    public synchronized void follow(Supplier<List<Attachment>> attached) {
        containers = attached;
    }

    /** Notes that the client with this address has been refused. */
    public void record(InetAddress client, SharedResource resource) {
        record(
                new Key(client, resource),
                each -> each.addressesWithGuest().contains(client),
                () -> client.isLoopbackAddress()
                        ? "a program on this node"
                        : "the client " + InetAddresses.toAddrString(client));
    }

    /** Notes that the container behind this bridge port has been refused. */
    public void record(LinkIndex port, SharedResource resource) {
        record(
                new Key(port, resource),
                each -> each.hostIndex().equals(port),
                () -> "the device with index " + port.value());
    }

    /** Notes that frames from this MAC address have been refused. */
    public void record(MacAddress sender, SharedResource resource) {
        record(new Key(sender, resource), each -> each.mac().equals(sender), () -> "the sender " + sender);
    }

    private synchronized void record(Key key, Predicate<Attachment> isOffender, Supplier<String> otherName) {
        Duration until = clock.get().plus(RETENTION);
        Excess known = excesses.get(key);
        if (known != null) {
            excesses.put(key, new Excess(known.port(), known.nameMeanwhile(), known.name(), until));
        } else if (excesses.size() < MAX_TRACKED) {
            Optional<Attachment> container =
                    containers.get().stream().filter(isOffender).findFirst();
            String plain = container.map(it -> it.describe(Optional.empty())).orElseGet(otherName);
            CompletableFuture<String> name = CompletableFuture.supplyAsync(
                            () -> container
                                    .map(it -> it.describe(runtimeNames.apply(it)))
                                    .orElse(plain),
                            lookups)
                    .exceptionally(failure -> plain)
                    .whenComplete((found, failure) -> LOG.warn(
                            "Share exceeded: {} {}", found, key.resource().excess()));
            excesses.put(key, new Excess(container.map(Attachment::hostIndex), plain, name, until));
        }
    }

    public synchronized List<Problem> problems() {
        expire();
        return excesses.entrySet().stream()
                .limit(MAX_NAMED)
                .map(each -> new Problem(
                                ProblemCode.SHARE_EXCEEDED,
                                each.getValue().name().getNow(each.getValue().nameMeanwhile()) + " "
                                        + each.getKey().resource().excess())
                        .about(each.getKey().toString()))
                .toList();
    }

    synchronized List<Attachment> containers() {
        return containers.get();
    }

    /** The attached containers that have recently exceeded their share of a resource. */
    synchronized List<Attachment> offenders(SharedResource resource) {
        expire();
        return excesses.entrySet().stream()
                .filter(each -> each.getKey().resource() == resource)
                .flatMap(each -> each.getValue().port().stream())
                .flatMap(port ->
                        containers().stream().filter(each -> each.hostIndex().equals(port)))
                .toList();
    }

    private void expire() {
        Duration now = clock.get();
        excesses.values()
                .removeIf(each -> each.until().compareTo(now) <= 0
                        || each.port().filter(this::isDetached).isPresent());
    }

    private boolean isDetached(LinkIndex port) {
        return containers.get().stream().noneMatch(each -> each.hostIndex().equals(port));
    }
}
