package io.fastdp.tests.lab.faultplan;

import static io.fastdp.tests.lab.faultplan.NotApplicableException.require;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.faultplan.cluster.Attachment;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.Containers;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The steps in which containers come, go and move. During a fault, an agent may refuse a container. */
final class ContainerSteps {
    static final String PORT_PREFIX = "vethwepl";

    private final PlanRun run;
    private final Containers containers;

    /**
     * Whether an address was attached by request while its owner may have been unreachable. The owner cannot know that
     * before the hosts meet again, so no address is allocated until then.
     */
    private boolean unconfirmedClaim;

    ContainerSteps(PlanRun run) {
        this.run = run;
        this.containers = run.cluster().containers();
    }

    void add(String slot, Host host, Attachment attachment) {
        require(containers.in(slot).isEmpty(), "a free slot");
        replace(slot, host, attachment);
    }

    void remove(String slot) {
        containers.remove(existing(slot));
    }

    /** Destroys a container without telling its agent. */
    void crash(String slot) {
        containers.kill(existing(slot));
    }

    /** Lets a container exceed its share of MAC addresses, and removes it. The others must lose nothing. */
    void misbehave(String slot) {
        Container container = existing(slot);
        require(container.host().isCurrent() && container.host().agent().answers(), "an agent that enforces shares");
        String own = container.pod().mac().replace(":", "");
        container.pod().sendFrames(1500, each -> own + "0277%08x".formatted(each) + "88b5");
        containers.remove(container);
    }

    /** Removes the slot's container, if there is one, and starts another with any address. */
    void replace(String slot, Host host, Attachment attachment) {
        requireUsable(host, attachment);
        requireConfirmedClaims();
        containers.in(slot).ifPresent(containers::remove);
        containers.start(containers.create(slot, host, attachment), Optional.empty());
    }

    /** Removes a container, and starts another with the same address. */
    void move(String slot, Host host, Attachment attachment) {
        requireUsable(host, attachment);
        Container old = existing(slot);
        containers.remove(old);
        claim(slot, host, attachment, old.address());
    }

    /** Starts a container with a chosen address. */
    void claim(String slot, Host host, Attachment attachment, String address) {
        boolean partitioned = !run.recovery().isMeshed();
        boolean started = containers.start(containers.create(slot, host, attachment), Optional.of(address));
        unconfirmedClaim |= started && partitioned;
    }

    /** Kills the agent while it attaches a container. A runtime then sends DEL, and a person just tries again. */
    void killDuringAdd(String slot, Host host, Attachment attachment, Duration delay) {
        requireConfirmedClaims();
        host.agent().start();
        containers.in(slot).ifPresent(containers::remove);
        Container container = containers.create(slot, host, attachment);
        Set<String> before = ports(host);
        var attempt = CompletableFuture.supplyAsync(() -> container.attach(Optional.empty()));
        while (!attempt.isDone() && before.containsAll(ports(host))) {
            Await.pause(Duration.ofMillis(2));
        }
        Await.pause(delay);
        host.agent().kill();
        run.cluster()
                .journal()
                .note("  the interrupted call has the status " + attempt.join().status());
        boolean mustRelease = container.attachment() == Attachment.CNI && !container.release();
        host.agent().start();
        if (mustRelease) {
            container.release();
        }
        containers.start(container, Optional.empty());
    }

    private static Set<String> ports(Host host) {
        return host.agent()
                .procFile("net/dev")
                .lines()
                .filter(line -> line.contains(PORT_PREFIX))
                .map(line -> line.substring(0, line.indexOf(':')))
                .collect(Collectors.toSet());
    }

    /** Ends all faults, and fills the free slots: a on node 1, b on node 2, and so on. No agent may refuse that. */
    void fill() {
        run.recovery().heal();
        List<Host> hosts = run.cluster().hosts();
        for (String slot : containers.freeSlots()) {
            Host host = hosts.get(FaultCluster.SLOTS.indexOf(slot) % hosts.size());
            insist(slot, host, Optional.empty());
            if (host.isolates(slot)) {
                // Any other container gives its host a gateway address, which would later count as growth.
                host.node().fastdp("expose").orFail();
            }
        }
    }

    /** Repeats a CNI call until it succeeds, as the kubelet does. */
    void insist(String slot, Host host, Optional<String> address) {
        run.checker()
                .await(found -> found.expect(
                        containers.start(containers.create(slot, host, Attachment.CNI), address),
                        Kind.ATTACH_REFUSED,
                        slot + " on " + host));
    }

    void onHealed() {
        unconfirmedClaim = false;
    }

    private Container existing(String slot) {
        return containers.in(slot).orElseThrow(() -> new NotApplicableException("a container"));
    }

    private void requireConfirmedClaims() {
        require(!unconfirmedClaim, "that all hosts have met since an address was moved");
    }

    private static void requireUsable(Host host, Attachment attachment) {
        require(host.isOn(), "a host that is on");
        require(attachment == Attachment.CNI || host.agent().answers(), "an agent that answers");
    }
}
