package io.fastdp.tests.lab.faultplan.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.traffic.FrameCensus;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a {@link Conversation} going between each pair of containers, on one thread. Its TCP connection must survive
 * every fault. Its datagrams must all arrive, unless a step has allowed loss on one of the two hosts. Thread-safe.
 */
public final class BackgroundTraffic {
    /** System calls are expensive on the kernels that the lab boots itself. */
    private static final long TICK_MILLIS = Environment.kernel().equals("host") ? 100 : 300;

    /** Peers keep sending to a host without an agent for five minutes (ADR 7). */
    private static final Duration HOLD = Duration.ofMinutes(5).minusSeconds(1);

    private final FaultCluster cluster;
    private final Map<Set<Container>, Conversation> conversations = new LinkedHashMap<>();
    private final Set<Host> lossy = new HashSet<>();
    private final Map<Host, Long> heldSince = new HashMap<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> ticking;
    private final FrameCensus census = new FrameCensus();
    private boolean wereRulesFlushed;

    BackgroundTraffic(FaultCluster cluster) {
        this.cluster = cluster;
        ticking = thread.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void tick() {
        cluster.wire().read();
        census.send();
        census.within().clear();
        heldSince.forEach((host, since) -> {
            if (System.nanoTime() - since > HOLD.toNanos()) {
                allowLoss(host);
            }
        });
        conversations.values().forEach(each -> each.tick(!each.involves(end -> lossy.contains(end.host()))));
    }

    /** Lets the containers of a host lose datagrams until {@link #forbidLoss}. Call it before the fault begins. */
    public synchronized void allowLoss(Host host) {
        lossy.add(host);
        conversations.values().stream()
                .filter(each -> each.involves(end -> end.host() == host))
                .forEach(Conversation::excuseLatest);
    }

    /** Notes that a host loses its mesh connections while its kernel still forwards. */
    public synchronized void onHeld(Host host) {
        heldSince.putIfAbsent(host, System.nanoTime());
    }

    /**
     * Demands every datagram from now on. Two kinds of host are exempt: sleeve stops with its agent, and a host with two
     * addresses may reconnect from the other one.
     */
    public synchronized void forbidLoss() {
        heldSince.clear();
        lossy.clear();
        cluster.hosts().stream()
                .filter(host -> host.hasOnlySleeve() || host.hasSecondAddress())
                .forEach(lossy::add);
    }

    /** Starts the missing conversations, alternately over IPv4 and IPv6. */
    public synchronized void connectAll() throws IOException {
        List<Container> all = cluster.containers().all();
        for (int i = 0; i < all.size(); i++) {
            for (int k = 0; k < i; k++) {
                Set<Container> pair = Set.of(all.get(i), all.get(k));
                if (!conversations.containsKey(pair)
                        && all.get(i).isIsolated() == all.get(k).isIsolated()) {
                    Family family = (i + k) % 2 == 0 ? Family.IPV6 : Family.IPV4;
                    conversations.put(pair, new Conversation(all.get(k), all.get(i), family));
                }
            }
        }
    }

    /** Ends the conversations of a container, and records what they have lost. */
    synchronized void disconnect(Container container) {
        census.remove(container.name());
        for (Set<Container> pair : List.copyOf(conversations.keySet())) {
            if (pair.contains(container)) {
                Conversation ended = conversations.remove(pair);
                ended.checkLoss(cluster.violations());
                ended.close();
            }
        }
    }

    public synchronized void checkProgress(Violations found) {
        assertThat(ticking).as("the background traffic").isNotDone();
        conversations.values().forEach(each -> each.checkProgress(found));
    }

    /** Reports each lost datagram once. */
    public synchronized void checkLoss(Violations found) {
        checkIsolation(found);
        wereRulesFlushed = false;
        conversations.values().forEach(each -> each.checkLoss(found));
    }

    /** With isolation, has the container try to reach all others from now on. */
    synchronized void watch(Container container) {
        if (container.host().has(Feature.ISOLATE_SUBNETS)) {
            census.add(
                    cluster.lab(),
                    container.name(),
                    container.pod().device(),
                    container.isIsolated() ? "isolated" : "default");
        }
    }

    /** Lets frames cross between the networks until the next check. */
    public synchronized void beforeFlush() {
        checkIsolation(cluster.violations());
        wereRulesFlushed = true;
    }

    private void checkIsolation(Violations found) {
        found.expect(
                wereRulesFlushed || census.across().isEmpty(),
                Violation.Kind.ISOLATION,
                census.across().toString());
        census.clear();
    }

    synchronized void close() {
        census.close();
        thread.shutdown();
        conversations.values().forEach(Conversation::close);
        conversations.clear();
    }
}
